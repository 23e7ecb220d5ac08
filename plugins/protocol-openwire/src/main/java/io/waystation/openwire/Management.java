package io.waystation.openwire;

import io.waystation.openwire.message.Messages;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueSender;

import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletionStage;

/**
 * Answers the sends to management destinations, which are requests to the broker and are not
 * stored. A client's requests run one at a time, so that their replies do not mix.
 */
final class Management {
    private static final int WAITING_BYTES_MAX = 4 << 20;

    private final QueueConnection queues;

    /** Replies have their own sender, so that a full reply queue holds back no session. */
    private final QueueSender sender;

    private CompletionStage<Void> idle = Client.DONE;
    private long waitingBytes;

    /** What a management destination does. The master checks the user's rights in its calls. */
    private interface Service {
        CompletionStage<Void> answer(QueueConnection queues, QueueMessage request, Replies replies);
    }

    Management(QueueConnection queues) {
        this.queues = queues;
        sender = queues.sender(0);
    }

    private static @Nullable Service serviceOf(String name) {
        if (Scheduler.isDestination(name)) {
            return Scheduler::answer;
        }
        return Statistics.isDestination(name) ? Statistics::answer : null;
    }

    static boolean isDestination(@Nullable ActiveMQDestination destination) {
        return destination != null
                && destination.getPhysicalName() != null
                && serviceOf(destination.getPhysicalName()) != null;
    }

    /** Completes when the replies are stored. As in ActiveMQ, that waits for no commit. */
    CompletionStage<Void> answer(Message message) {
        int bytes = message.getSize();
        if (waitingBytes + bytes > WAITING_BYTES_MAX) {
            throw new ProtocolException(
                    ProtocolException.Reason.LIMIT_EXCEEDED,
                    "The unanswered management requests of a connection may have "
                            + WAITING_BYTES_MAX
                            + " bytes");
        }
        QueueMessage request = Messages.decodeRequest(message);
        Service service = Objects.requireNonNull(serviceOf(request.destination().name()));
        waitingBytes += bytes;
        CompletionStage<Void> answered =
                idle.thenCompose(_ -> service.answer(queues, request, new Replies(sender, request)))
                        .whenComplete((_, _) -> waitingBytes -= bytes);
        idle = answered.exceptionally(_ -> null);
        return answered;
    }

    /** Completes when all earlier requests have been answered or refused. */
    CompletionStage<Void> whenIdle() {
        return idle;
    }
}
