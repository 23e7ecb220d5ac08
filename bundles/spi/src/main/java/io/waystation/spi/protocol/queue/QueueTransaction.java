package io.waystation.spi.protocol.queue;

import io.waystation.spi.protocol.ProtocolException;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** Collects sends and acknowledgements that take effect together. Exactly one call must end it. */
@ProviderType
public interface QueueTransaction {
    /**
     * Adds messages. If the stage fails, so does the commit. Its success says only that the node
     * has room for more.
     */
    CompletionStage<Void> send(List<QueueMessage> messages);

    /** Adds the acknowledgement of deliveries. */
    void acknowledge(long... deliveryIds);

    /** Makes the commit fail, for the given cause. */
    void fail(ProtocolException cause);

    /** Commits the transaction. If the stage fails, it has been rolled back. */
    CompletionStage<Void> commit();

    /**
     * Discards the sends. The acknowledged deliveries fail, unless the client {@linkplain
     * QueueLogin#redelivers redelivers} them.
     */
    CompletionStage<Void> rollBack();

    /**
     * Hands the work to a {@linkplain QueueBranches#start started} XA branch. If the stage fails
     * with the reason {@code ROLLED_BACK}, both have been rolled back. After another failure, the
     * branch must not be committed.
     */
    CompletionStage<Void> addTo(QueueBranches.Id branch);
}
