package io.waystation.spi.protocol.queue;

import io.waystation.spi.protocol.ProtocolException;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Sends messages outside transactions, and orders other calls after them. The sends and calls of
 * all senders of a connection take effect in the order in which they were made. A send that waits
 * for room in a destination holds back only what follows on its own sender. The node pauses the
 * client while too many of its bytes are unconfirmed.
 */
@ProviderType
public interface QueueSender {
    /**
     * Stores all of the messages, or none, for a client that awaits the outcome.
     *
     * @param token identifies a send that the client may repeat after a takeover; up to 255
     *     characters, or null. If the last send of this sender's number that had a token had the
     *     same, this one succeeds and stores nothing. So does an earlier token that ends with a
     *     colon and a number, such as {@code 7:42}, while the connection remembers its run of
     *     consecutive numbers, of which it keeps about 4,000
     */
    CompletionStage<Void> send(List<QueueMessage> messages, @Nullable String token);

    /**
     * Stores all of the messages, or none, for a client that may not learn of a refusal.
     *
     * @param mustWait is asked whenever a destination or the disk is full. While it is true, the
     *     send waits, whatever the destination's policy says
     */
    CompletionStage<Void> sendOrWait(List<QueueMessage> messages, BooleanSupplier mustWait);

    /**
     * Makes a call once this sender's earlier sends have completed. The call may throw a {@link
     * ProtocolException}, which fails the stage.
     *
     * @param source the destination that the call consumes from, if any. A send that waits for room
     *     in that destination would wait for ever, so it may exceed the limit by a bounded amount.
     *     Beyond that, a {@linkplain QueueConnection#strictSender strict} sender refuses it
     * @param bytes the size of the message that the call holds, if any
     */
    <T> CompletionStage<T> call(
            @Nullable QueueAddress source, long bytes, Supplier<CompletionStage<T>> call);

    /**
     * Like {@link #call}, for a call that later sends may pass. A client that alternates sends and
     * acknowledgements then needs no commit for each message.
     */
    CompletionStage<Void> acknowledge(
            @Nullable QueueAddress source, Supplier<CompletionStage<Void>> call);
}
