package io.waystation.store.lmdb;

import io.waystation.internal.store.GroupStore;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.PowerCutScript.Entry;
import io.waystation.store.lmdb.PowerCutScript.Message;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Verifies a store that was opened after a power failure. The store must contain every frame that
 * was reported as durable and none that was never written, and its state, queues and keys must
 * equal a replay of the log.
 */
final class PowerCutVerifier {
    private final GroupStore store;
    private final PowerCutOracle oracle;
    private final PowerCutScript script;
    private final LogBounds bounds;

    private PowerCutVerifier(GroupStore store, PowerCutOracle oracle) {
        this.store = store;
        this.oracle = oracle;
        this.bounds = store.log().bounds();
        if (oracle.isResetTo(bounds.endPosition())) {
            oracle.reset();
        }
        this.script = oracle.script();
    }

    /**
     * Verifies disk images. The arguments are the seed and then, for each image, the store's
     * directory and its event file.
     */
    public static void main(String[] arguments) throws IOException {
        for (int i = 1; i < arguments.length; i += 2) {
            List<String> events = Files.readAllLines(Path.of(arguments[i + 1]));
            PowerCutOracle oracle = PowerCutOracle.of(Long.parseLong(arguments[0]), events);
            oracle.onEvent(PowerCutRecording.POWER_CUT);
            verifyImage(Path.of(arguments[i]), oracle, OmittedSafeguard.NONE);
        }
    }

    /**
     * Opens the store in a disk image, verifies it, appends more frames, and then reopens and
     * verifies it again.
     */
    static void verifyImage(Path directory, PowerCutOracle oracle, OmittedSafeguard fault) {
        try (LmdbGroupStore store = PowerCutWriter.open(directory, "sync", fault.journalOpener())) {
            verifyRecovery(store, oracle);
            for (int i = 0; i < 3; i++) {
                oracle.onEvent("append 2");
                List<LogFrame> frames = oracle.script().last(2).stream().map(Entry::frame).toList();
                long last = oracle.script().lastIndex();
                PowerCutWriter.append(store, frames, () -> oracle.onEvent("durable " + last));
                apply(store, oracle.script(), last);
            }
            verifyContent(store, oracle);
            checkEqual("damage", Optional.empty(), store.damage());
        }
        try (LmdbGroupStore store = PowerCutWriter.open(directory, "sync", fault.journalOpener())) {
            verifyRecovery(store, oracle);
        }
    }

    /**
     * Verifies a store that was just opened, and applies its unapplied frames.
     *
     * @param oracle the expected state, which is updated with the recovered end of the log
     * @throws AssertionError if the store differs from the expected state
     */
    static void verifyRecovery(GroupStore store, PowerCutOracle oracle) {
        PowerCutVerifier check = new PowerCutVerifier(store, oracle);
        check.checkBounds();
        check.checkFrames();
        check.checkState(store.appliedIndex());
        apply(store, check.script, check.bounds.lastIndex());
        oracle.onEvent("open " + check.bounds.lastIndex());
        check.checkContent();
    }

    /** Verifies the frames, queues, keys and state of a fully applied store. */
    static void verifyContent(GroupStore store, PowerCutOracle oracle) {
        PowerCutVerifier check = new PowerCutVerifier(store, oracle);
        check.checkFrames();
        check.checkContent();
    }

    /** Applies the frames after the applied index up to the given index, as the broker would. */
    static void apply(GroupStore store, PowerCutScript script, long lastIndex) {
        for (long index = store.appliedIndex() + 1; index <= lastIndex; index++) {
            Entry entry = script.entry(index);
            if (entry.trim() >= 0) {
                store.trim(entry.trim());
            }
            store.reclaim(entry.reclaim().position(), entry.reclaim().firstOffsets());
            boolean isRecord = entry.frame().kind() == FrameKind.RECORD;
            store.apply(
                    index,
                    isRecord ? BatchRecord.of(entry.frame().payload()) : null,
                    entry.stateChanges());
        }
    }

    private void checkBounds() {
        long last = bounds.lastIndex();
        check(
                last >= oracle.durableIndex() && last <= script.lastIndex(),
                "ends at frame %s, durable was %s, written %s",
                last,
                oracle.durableIndex(),
                script.lastIndex());
        checkEqual("end position", script.endOf(last), bounds.endPosition());
        long trimmed = store.status().trimmedPosition();
        check(
                bounds.startPosition() <= Math.max(trimmed, store.reclaimStatus().position())
                        && bounds.firstIndex() >= script.startIndex(),
                "starts at %s, trimmed to %s",
                bounds,
                trimmed);
        long applied = store.appliedIndex();
        check(applied <= last, "applied to %s of %s", applied, last);
        checkEqual("trimmed after frame " + applied, script.trimmed(applied), trimmed);
    }

    private void checkFrames() {
        for (long index = bounds.firstIndex(); index <= bounds.lastIndex(); index++) {
            LogFrame frame = store.log().read(index);
            // A frame disappears when its segment is dropped or rewritten, which can happen during
            // this
            // check.
            boolean isDropped = frame == null && index < store.log().bounds().firstIndex();
            check(
                    isDropped || script.entry(index).frame().equals(frame),
                    "frame %s is %s",
                    index,
                    frame);
        }
    }

    private void checkState(long index) {
        Map<String, String> state = new TreeMap<>(StoreReads.states(store, "name"));
        state.putAll(StoreReads.states(store, "last"));
        checkEqual("state after frame " + index, script.state(index), state);
        checkPins(index);
        for (int i = 0; i < PowerCutScript.QUEUES; i++) {
            long queue = MessageEntry.queue(1, i);
            checkEqual(
                    "next offset of queue " + i + " after frame " + index,
                    script.nextOffset(queue, index),
                    store.queue(queue).nextOffset());
        }
    }

    private void checkPins(long index) {
        PowerCutScript.Reclaim expected = script.reclaimed(index);
        checkEqual(
                "reclaim position after frame " + index,
                expected.position(),
                store.reclaimStatus().position());
        long trimmed = script.trimmed(index);
        for (PowerCutScript.Timer timer : expected.pinned()) {
            if (timer.position() >= trimmed) {
                checkEqual("pinned entry", timer.body(), StoreReads.timer(store, timer.position()));
            }
        }
    }

    private void checkContent() {
        long last = bounds.lastIndex();
        checkEqual("applied", last, store.appliedIndex());
        checkState(last);
        long trimmed = store.status().trimmedPosition();
        checkEqual("trimmed after frame " + last, script.trimmed(last), trimmed);
        List<Message> messages = script.messages(trimmed, last);
        for (int i = 0; i < PowerCutScript.QUEUES; i++) {
            checkQueue(MessageEntry.queue(1, i), messages);
        }
        for (long key = 1; key <= PowerCutScript.KEYS; key++) {
            checkKey(key, messages);
        }
        for (int i = 0; i < messages.size(); i += 100) {
            Message message = messages.get(i);
            checkEqual("message", message.body(), StoreReads.at(store, message.position()));
        }
    }

    private void checkQueue(long queue, List<Message> messages) {
        List<Message> expected = messages.stream().filter(m -> m.queue() == queue).toList();
        long next = script.nextOffset(queue, bounds.lastIndex());
        long min = expected.isEmpty() ? next : expected.getFirst().offset();
        checkEqual("min offset of " + queue, min, store.queue(queue).minOffset());
        checkEqual(
                "queue " + queue,
                expected.stream().map(m -> m.offset() + "=" + m.body()).toList(),
                StoreReads.queue(store, queue, 0));
    }

    private void checkKey(long key, List<Message> messages) {
        checkEqual(
                "key " + key,
                messages.stream()
                        .filter(message -> message.key() == key)
                        .map(Message::position)
                        .toList()
                        .reversed(),
                StoreReads.readableByKey(store, key, 0));
    }

    private static void checkEqual(String what, Object expected, @Nullable Object found) {
        if (!expected.equals(found)) {
            throw new AssertionError(what + ": " + difference(expected, found));
        }
    }

    private static String difference(Object expected, @Nullable Object found) {
        if (expected instanceof List<?> all && found instanceof List<?> some) {
            int at = 0;
            while (at < Math.min(all.size(), some.size()) && all.get(at).equals(some.get(at))) {
                at++;
            }
            return some.size() + " instead of " + all.size() + ", not the same at " + at;
        }
        return found + " instead of " + expected;
    }

    private static void check(boolean condition, String message, @Nullable Object... values) {
        if (!condition) {
            throw new AssertionError(message.formatted(values));
        }
    }
}
