package io.waystation.broker.group.pop;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.PopHolder;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** A POP request for topic T that records the messages and the outcome it receives. */
public final class PopProbe extends PopCommand {
    public final List<String> bodies = new ArrayList<>();
    final List<Location> locations = new ArrayList<>();

    /** The outcome of the request, or an empty string while it is waiting. */
    String outcome = "";

    /** If true, a disk read is saved in {@link #deferred} instead of being run. */
    boolean defers;

    Runnable deferred = () -> {};
    boolean isCancelled;
    String attemptId = "";
    @Nullable PopHolder holder;
    IntPredicate tags = hash -> true;

    private final List<String> events;

    PopProbe(Parameters parameters, List<String> events) {
        super(parameters);
        this.events = events;
    }

    public static Parameters unordered(int messages, long invisibleMs, long waitMs) {
        return new Parameters(
                "g",
                "T",
                "%RETRY%g_T",
                ANY_QUEUE,
                messages,
                1 << 24,
                invisibleMs,
                true,
                false,
                waitMs);
    }

    public static Parameters ordered(int messages, long invisibleMs) {
        return new Parameters(
                "g", "T", "%RETRY%g_T", ANY_QUEUE, messages, 1 << 24, invisibleMs, true, true, 0);
    }

    public List<PopReceipt> receipts() {
        return locations.stream().map(this::receipt).toList();
    }

    PopReceipt receipt(Location location) {
        return new PopReceipt(
                parameters().group(),
                location.topic().queue(location.queueId()),
                location.offset(),
                popTimeMs());
    }

    @Override
    protected @Nullable PopHolder holder() {
        return holder;
    }

    @Override
    protected String attemptId() {
        return attemptId;
    }

    @Override
    protected QueueRead read(QueueIndex queue, long from, Limits limits, MessageSink sink) {
        return queue.read(from, limits, tags, sink);
    }

    @Override
    protected void addMessage(Location location, int attempts, ByteBuffer message) {
        locations.add(location);
        String body =
                StandardCharsets.UTF_8
                        .decode(new StoredMessage().wrap(message, message.position()).body())
                        .toString();
        bodies.add(attempts == 0 ? body : body + " again " + attempts);
    }

    @Override
    protected boolean submitRead(Runnable task) {
        if (defers) {
            deferred = task;
        } else {
            task.run();
        }
        return true;
    }

    @Override
    protected boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public void committed() {
        recordOutcome("got " + String.join(" ", bodies));
    }

    @Override
    protected void completeEmpty(boolean isFull) {
        recordOutcome(isFull ? "full" : "nothing");
    }

    @Override
    public void refused(Refusal refusal) {
        recordOutcome("refused " + refusal.reason());
    }

    private void recordOutcome(String result) {
        outcome = outcome.isEmpty() ? result : outcome + " and then " + result;
        events.add(result);
    }
}
