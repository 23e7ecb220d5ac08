package io.waystation.openwire;

import io.waystation.spi.protocol.queue.QueueAddress;

import org.apache.activemq.command.MessageAck;
import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;

/** A consumer, a browser or a watch of destinations. */
interface Reader {
    CompletionStage<Void> opened();

    /** Returns the destination that the reader takes messages from; null if it takes none. */
    @Nullable QueueAddress consumed();

    /** Handles an acknowledgement, which may belong to a transaction. */
    CompletionStage<Void> acknowledge(MessageAck ack, @Nullable Work work);

    /**
     * Handles a receive call of a client without prefetch: -1 does not wait, and 0 waits for ever.
     */
    void pull(long timeoutMs);

    void setPrefetch(int messages);

    /** Closes the reader, given the id of the last delivery that its application has seen. */
    CompletionStage<Void> close(long lastSeenId);
}
