package io.waystation.openwire;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueDelivery;

import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What the consumers, producers and transactions of a client share after its login. */
record Client(
        QueueConnection queues,
        Outgoing outgoing,
        Announcements announcements,
        Negotiation format,
        boolean hasReconnected) {
    static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    /** Throws if there are already as many objects of a kind as a connection may have. */
    static void checkRoom(Map<?, ?> objects, int max, String kind) {
        if (objects.size() >= max) {
            throw new ProtocolException(
                    ProtocolException.Reason.LIMIT_EXCEEDED,
                    "A connection may have " + max + " " + kind);
        }
    }

    /** Sends the converted message of a delivery. */
    void dispatch(ConsumerInfo consumer, Message message, QueueDelivery delivery) {
        announcements.noteReplyTo(delivery.message());
        outgoing.dispatch(consumer, message);
    }

    /** Reports the failure of a call that the plugin has made on its own. */
    void reportFailureOf(CompletionStage<?> call) {
        call.exceptionally(thrown -> {
            outgoing.report(Errors.forJms(Errors.refusalOf(thrown)));
            return null;
        });
    }
}
