package io.waystation.openwire;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueBody;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueSender;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Gatherers;

/** Sends the replies to a management request to its {@code JMSReplyTo}, with the user's rights. */
record Replies(QueueSender sender, QueueMessage request) {
    static final int MESSAGES_PER_SEND = 100;

    /** Returns the reply address, or throws if the request has none. */
    QueueAddress require() {
        QueueAddress address = request.replyTo();
        if (address == null) {
            throw new ProtocolException(
                    ProtocolException.Reason.INVALID,
                    "A request to " + request.destination().name() + " needs a JMSReplyTo");
        }
        return address;
    }

    /** Begins a reply that is not persistent, and has the request's correlation id. */
    QueueMessage.Builder newMessage(QueueBody body) {
        return QueueMessage.to(require(), body)
                .persistent(false)
                .timestampMs(System.currentTimeMillis())
                .correlationId(request.correlationId());
    }

    /** Stores replies in order. If some are refused, the later ones are not sent. */
    CompletionStage<Void> send(List<QueueMessage> replies) {
        CompletionStage<Void> sent = Client.DONE;
        for (List<QueueMessage> part :
                replies.stream().gather(Gatherers.windowFixed(MESSAGES_PER_SEND)).toList()) {
            sent = sent.thenCompose(_ -> sender.send(part, null));
        }
        return sent;
    }
}
