package io.waystation.stomp;

import io.waystation.spi.protocol.FrameReader;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueConnection.Outcome;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What the subscriptions of a connection share.
 *
 * @param messageIds the ids by which a client of STOMP 1.0 may still acknowledge messages
 * @param onFailure sends the ERROR frame for a failure that no frame has caused, and closes the
 *     connection
 */
record Client(
        QueueConnection queues,
        FrameReader reader,
        Outgoing outgoing,
        Destinations destinations,
        Set<String> messageIds,
        Consumer<Throwable> onFailure) {
    static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    static CompletionStage<Void> all(Stream<CompletionStage<Void>> stages) {
        return CompletableFuture.allOf(
                stages.map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture<?>[]::new));
    }

    static void checkRoom(Map<?, ?> entries, int max, String what) {
        if (entries.size() >= max) {
            throw new ProtocolException(
                    Reason.LIMIT_EXCEEDED, "The connection already has " + max + " " + what);
        }
    }

    /** Returns a name that the connection may keep. */
    static String checkName(String header, String name) {
        if (name.length() > 1_024) {
            throw new ProtocolException(
                    Reason.LIMIT_EXCEEDED, "The header " + header + " exceeds 1,024 characters");
        }
        return name;
    }

    CompletionStage<Void> settle(Outcome outcome, LongStream deliveryIds) {
        long[] ids = deliveryIds.toArray();
        return ids.length == 0 ? DONE : queues.settle(outcome, "", ids);
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    void reportFailureOf(CompletionStage<Void> stage) {
        stage.exceptionally(thrown -> {
            onFailure.accept(thrown);
            return null;
        });
    }
}
