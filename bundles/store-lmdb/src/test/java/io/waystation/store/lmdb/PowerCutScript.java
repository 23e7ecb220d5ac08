package io.waystation.store.lmdb;

import io.waystation.internal.store.StateChanges;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Generates the frames that a test run writes, which define the expected content of its store. Each
 * frame depends only on the seed, the preceding frames, and how often the log was opened or
 * truncated. A run can therefore be reproduced from its recorded events (see {@link
 * PowerCutOracle}). A frame that replaces a lost frame has different content. Not thread-safe.
 */
final class PowerCutScript {
    static final int QUEUES = 5;
    static final int KEYS = 50;
    private static final int NAMES = 40;
    private static final int FRAMES_BETWEEN_TRIMS = 60;
    private static final int FRAMES_BETWEEN_RECLAIMS = 15;
    private static final int FRAMES_PINNED = 100;
    private static final int UNREAD_ONE_IN = 30;
    private static final int BUILDER_BYTES = 64 << 10;

    /**
     * A generated message.
     *
     * @param key the message's key hash, or 0 if it has none
     */
    record Message(long index, long queue, long offset, long position, long key, String body) {}

    /** A generated entry that is not a message. It is pinned until a later frame releases it. */
    record Timer(long position, String body) {}

    /**
     * What a frame changes for reclaiming.
     *
     * @param position the new reclaim position, or 0
     */
    record Reclaim(
            long position, Map<Long, Long> firstOffsets, List<Timer> pinned, List<Timer> released) {
        static final Reclaim NOTHING = new Reclaim(0, Map.of(), List.of(), List.of());
    }

    /**
     * A generated frame and its effects.
     *
     * @param end the position after the frame
     * @param changes the state changes; an empty value deletes its key
     * @param trim the position to which the frame trims the log, or -1
     */
    record Entry(
            LogFrame frame,
            long end,
            List<Message> messages,
            Map<String, String> changes,
            long trim,
            Reclaim reclaim) {

        StateChanges stateChanges() {
            StateChanges all = new StateChanges();
            changes.forEach((key, value) -> {
                if (value.isEmpty()) {
                    all.delete(bytes(key));
                } else {
                    all.put(bytes(key), bytes(value));
                }
            });
            reclaim.pinned.forEach(
                    timer -> all.putNew(Reclaiming.pin(timer.position), new byte[0]));
            reclaim.released.forEach(timer -> all.delete(Reclaiming.pin(timer.position)));
            return all;
        }

        private static byte[] bytes(String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }

    private final long seed;
    private final BatchBuilder builder = new BatchBuilder(BUILDER_BYTES);
    private final List<Entry> entries = new ArrayList<>();
    private long startIndex = 1;
    private long startPosition;
    private int attempt;

    PowerCutScript(long seed) {
        this.seed = seed;
    }

    /** Returns an independent copy of this script. */
    PowerCutScript copy() {
        PowerCutScript copy = new PowerCutScript(seed);
        copy.entries.addAll(entries);
        copy.startIndex = startIndex;
        copy.startPosition = startPosition;
        copy.attempt = attempt;
        return copy;
    }

    long startIndex() {
        return startIndex;
    }

    long lastIndex() {
        return startIndex + entries.size() - 1;
    }

    Entry entry(long index) {
        return entries.get((int) (index - startIndex));
    }

    /**
     * Returns the end position of a frame, or the log's start position for an index before the
     * first frame.
     */
    long endOf(long index) {
        return index < startIndex ? startPosition : entry(index).end;
    }

    /** Discards the entries after an index. The entries that replace them will be different. */
    void truncate(long lastIndexKept) {
        entries.subList((int) (lastIndexKept - startIndex + 1), entries.size()).clear();
        attempt++;
    }

    void reset(long nextIndex, long nextPosition) {
        entries.clear();
        startIndex = nextIndex;
        startPosition = nextPosition;
        attempt++;
    }

    /** Generates the given number of entries. */
    void next(int count) {
        for (int i = 0; i < count; i++) {
            entries.add(next());
        }
    }

    /** Returns the last {@code count} entries. */
    List<Entry> last(int count) {
        return List.copyOf(entries.subList(entries.size() - count, entries.size()));
    }

    private Entry next() {
        long index = lastIndex() + 1;
        long position = endOf(index - 1);
        Random random = new Random((seed * 31 + attempt) * 1_000_003 + index);
        Term term = Term.of(0, 0, attempt);
        if (random.nextInt(12) == 0) {
            ByteBuffer payload = StoreFeeder.bytes("nothing " + attempt);
            return new Entry(
                    new LogFrame(index, term, FrameKind.NO_OP, payload),
                    position,
                    List.of(),
                    Map.of(),
                    -1,
                    Reclaim.NOTHING);
        }
        List<Message> messages = new ArrayList<>();
        builder.begin(position, 1000 + index);
        for (int i = random.nextInt(4); i >= 0; i--) {
            messages.add(message(index, random, messages));
        }
        Reclaim reclaim = reclaim(index, random);
        ByteBuffer record = builder.finish().bytes();
        ByteBuffer payload = ByteBuffer.allocate(record.remaining()).put(record).flip();
        return new Entry(
                new LogFrame(index, term, FrameKind.RECORD, payload),
                position + payload.remaining(),
                messages,
                changes(index, random),
                trim(index, random),
                reclaim);
    }

    private Message message(long index, Random random, List<Message> before) {
        // Queue 0 is never consumed, so that some messages outlive their segments.
        int id = random.nextInt(UNREAD_ONE_IN) == 0 ? 0 : 1 + random.nextInt(QUEUES - 1);
        long queue = MessageEntry.queue(1, id);
        long offset =
                before.stream().filter(message -> message.queue == queue).count()
                        + nextOffset(queue, index - 1);
        long key = random.nextInt(3) == 0 ? 0 : 1 + random.nextInt(KEYS);
        int length = random.nextInt(400);
        if (random.nextInt(12) == 0) {
            length = random.nextInt(random.nextInt(20) == 0 ? 200_000 : 12_000);
        }
        String body = "frame " + index + " of attempt " + attempt + " " + "x".repeat(length);
        ByteBuffer bytes = StoreFeeder.bytes(body);
        long position =
                key == 0
                        ? StoreFeeder.put(builder, queue, offset, 0, bytes)
                        : StoreFeeder.put(builder, queue, offset, 0, bytes, key);
        return new Message(index, queue, offset, position, key, body);
    }

    private Map<String, String> changes(long index, Random random) {
        Map<String, String> changes = new HashMap<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            boolean isDeletion = random.nextInt(4) == 0;
            changes.put(
                    "name" + random.nextInt(NAMES),
                    isDeletion ? "" : attempt + " in frame " + index);
        }
        changes.put("last", "" + index);
        return changes;
    }

    private Reclaim reclaim(long index, Random random) {
        String body = "timer " + index + " of attempt " + attempt;
        List<Timer> pinned = List.of(new Timer(StoreFeeder.putTimer(builder, body), body));
        long earlier = index - FRAMES_PINNED;
        List<Timer> released = earlier < startIndex ? List.of() : entry(earlier).reclaim.pinned;
        if (random.nextInt(FRAMES_BETWEEN_RECLAIMS) > 0) {
            return new Reclaim(0, Map.of(), pinned, released);
        }
        Map<Long, Long> firstOffsets = new HashMap<>();
        for (int id = 1; id < QUEUES; id++) {
            long queue = MessageEntry.queue(1, id);
            firstOffsets.put(queue, nextOffset(queue, index - 1 - random.nextInt(30)));
        }
        return new Reclaim(endOf(index - 1), firstOffsets, pinned, released);
    }

    /**
     * Returns the reclaim position, first offsets and pins after the frame with the given index has
     * been applied.
     */
    Reclaim reclaimed(long index) {
        long position = 0;
        Map<Long, Long> firstOffsets = new HashMap<>();
        Set<Timer> pinned = new HashSet<>();
        for (long i = startIndex; i <= index; i++) {
            Reclaim change = entry(i).reclaim;
            position = Math.max(position, change.position);
            change.firstOffsets.forEach(
                    (queue, offset) -> firstOffsets.merge(queue, offset, Math::max));
            pinned.addAll(change.pinned);
            change.released.forEach(pinned::remove);
        }
        return new Reclaim(position, firstOffsets, List.copyOf(pinned), List.of());
    }

    private long trim(long index, Random random) {
        if (random.nextInt(FRAMES_BETWEEN_TRIMS) > 0 || entries.isEmpty()) {
            return -1;
        }
        long kept = entries.size() / 2;
        return Math.max(trimmed(index - 1), endOf(startIndex + kept - 1));
    }

    /** Returns the trim position after the frame with the given index has been applied. */
    long trimmed(long index) {
        long trimmed = startPosition;
        for (long i = startIndex; i <= index; i++) {
            trimmed = Math.max(trimmed, entry(i).trim);
        }
        return trimmed;
    }

    /** Returns a queue's next offset after the frame with the given index has been applied. */
    long nextOffset(long queue, long index) {
        for (long i = index; i >= startIndex; i--) {
            List<Message> messages = entry(i).messages;
            for (int j = messages.size() - 1; j >= 0; j--) {
                if (messages.get(j).queue == queue) {
                    return messages.get(j).offset + 1;
                }
            }
        }
        return 0;
    }

    /**
     * Returns the expected key-value state after the frame with the given index has been applied.
     */
    Map<String, String> state(long index) {
        Map<String, String> state = new TreeMap<>();
        for (long i = startIndex; i <= index; i++) {
            entry(i).changes.forEach(state::put);
        }
        state.values().removeIf(String::isEmpty);
        return state;
    }

    /**
     * Returns the readable messages at or after a position, up to and including the frame with the
     * given index.
     */
    List<Message> messages(long position, long index) {
        List<Message> found = new ArrayList<>();
        Map<Long, Long> firstOffsets = reclaimed(index).firstOffsets;
        for (long i = startIndex; i <= index; i++) {
            for (Message message : entry(i).messages) {
                if (message.position >= position
                        && message.offset >= firstOffsets.getOrDefault(message.queue, 0L)) {
                    found.add(message);
                }
            }
        }
        return found;
    }
}
