package io.waystation.spi.protocol.queue;

import io.waystation.spi.protocol.ProtocolException;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * One client's access to the queues, with the permissions of its user. It may be used before it has
 * {@linkplain #opened opened}.
 */
@ProviderType
public interface QueueConnection {
    /** Senders whose numbers are equal modulo this one share their token. */
    int SENDERS = 2048;

    /** The memory that an unconfirmed send needs in addition to its messages. */
    int SEND_OVERHEAD_BYTES = 512;

    /** What becomes of a delivery. */
    enum Outcome {
        /** The message is consumed. */
        ACCEPTED,
        /** The message has expired at the client. */
        EXPIRED,
        /** The message returns to its place, and the delivery is not counted. */
        RELEASED,
        /**
         * The delivery is counted, and the destination's policy redelivers or dead-letters the
         * message.
         */
        FAILED,
        /**
         * The client may have seen the message. It is marked as redelivered, but does not become a
         * dead letter.
         */
        POSSIBLY_SEEN,
        /** The message becomes a dead letter at once. */
        REJECTED,
        /** Like {@link #REJECTED}, because the client has received the message before. */
        DUPLICATE,
        /** The delivery is counted, but the client keeps the message. */
        RETRIED
    }

    /**
     * Messages of a queue, which may be none even before its end.
     *
     * @param next the cursor of the next page; empty at the end
     */
    record Page(List<QueueDelivery> messages, OptionalLong next) {}

    /**
     * Completes with the name of the XA resource manager. The connection is lost instead if no
     * master is reached within three seconds.
     */
    CompletionStage<String> opened();

    /** Claims a JMS client id, which only one connection can have. */
    CompletionStage<Void> claim(String clientId);

    /** Creates a destination unless it exists. A temporary one ends with this connection. */
    CompletionStage<Void> create(QueueAddress address);

    CompletionStage<Void> deleteTemporary(QueueAddress address);

    /**
     * Deletes a permanent destination if it exists, as an operator would: the user must be an
     * administrator, and the deletion is audited and can be undone. Fails with {@code
     * ILLEGAL_STATE} while it has a consumer, a subscription or a scheduled message.
     */
    CompletionStage<Void> destroy(QueueAddress address);

    /**
     * Reports the user's temporary destinations to the listener from now on, the existing ones
     * before the stage completes.
     */
    CompletionStage<Void> watchTemporaries();

    /** Fails unless the user may send to a destination. */
    CompletionStage<Void> checkSend(QueueAddress address);

    /** Creates a sender. Its number identifies it across takeovers. */
    QueueSender sender(long number);

    /**
     * Creates a sender on which nothing takes effect after a failure. Each of its calls therefore
     * completes before the next send or call begins; acknowledgements need not.
     */
    QueueSender strictSender();

    /**
     * Returns how many bytes of unconfirmed sends the connection can have without being paused,
     * even if all wait for room. Each send counts with {@link #SEND_OVERHEAD_BYTES} added.
     */
    long sendWindowBytes();

    /**
     * Announces that the client is leaving. The sends that must wait may then exceed their
     * destinations' limits by a bounded amount. Completes when the sends and calls of all senders
     * have.
     */
    CompletionStage<Void> finishSends();

    /** Counts the refusal of a send that the client may never learn of, and raises an alarm. */
    void reportDropped(ProtocolException refusal);

    QueueTransaction begin();

    QueueBranches branches();

    QueueSchedule schedule();

    QueueConsumer consume(ConsumerRequest request, QueueConsumer.Listener listener);

    /**
     * Settles deliveries, also after their consumer was closed.
     *
     * @param reason the client's text for a dead letter, or an empty string. The first 1,024
     *     characters are kept, and an ellipsis marks the cut
     */
    CompletionStage<Void> settle(Outcome outcome, String reason, long... deliveryIds);

    /**
     * Settles deliveries as {@link Outcome#ACCEPTED} for a client that awaits no confirmation. That
     * may take a few milliseconds longer, in order to share the commit of a later call.
     */
    CompletionStage<Void> acceptUnawaited(long... deliveryIds);

    /**
     * Reads a queue without consuming it, from the start or from a page's cursor. Unsettled
     * deliveries are included.
     */
    CompletionStage<Page> browse(QueueAddress queue, String selector, OptionalLong cursor);

    /**
     * Returns the destinations that match a name with wildcards, and that the user may send to or
     * read; of the temporary ones, his own. They are not all measured at the same moment.
     *
     * @param withAge whether to find the oldest messages, which costs the master more
     */
    CompletionStage<List<QueueFigures>> measure(QueueAddress pattern, boolean withAge);

    /**
     * Returns the request that resumes a durable subscription. It fails with {@code
     * DESTINATION_INVALID} if there is none.
     *
     * @param isGlobal whether it belongs to no client id, instead of the connection's
     */
    CompletionStage<ConsumerRequest> findSubscription(String subscription, boolean isGlobal);

    /** Deletes a durable subscription that has no consumer; see {@link #findSubscription}. */
    CompletionStage<Void> unsubscribe(String subscription, boolean isGlobal);

    /**
     * Ends the connection once its sends have completed. Unsettled deliveries fail. If the socket
     * closes without this call, the sends are {@linkplain #finishSends finished} too, and a
     * takeover is possible.
     */
    CompletionStage<Void> close();
}
