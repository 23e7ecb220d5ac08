package io.waystation.broker.group.format;

import io.waystation.internal.store.MessageFinder;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A deleted topic or consumer group, or a purge, that can be undone. A {@code DELETION} entry and
 * the state table hold it in this layout, which is part of the disk format:
 *
 * <pre>
 * int64  id; an entry that ends here removes the deletion
 * int8   phase: 0 = deleted, 1 = restoring, 2 = restored
 * int64  time
 * int64  held position
 * int8   0 = topic, 1 = consumer group, 2 = purge (from feature level 7)
 * bytes  the settings, as in a TOPIC or CONSUMER_GROUP entry
 * int32  number of offsets, each with:
 *   int64  queue identifier
 *   int64  offset
 * bytes  a consumer group's request modes, each as in a REQUEST_MODE entry
 * bytes  a purge's end offsets, and then the name and the offsets of each reader
 * </pre>
 *
 * @param id the log position of the first entry for this deletion
 * @param timeMs the time of the deletion or, once restored, of the restoration
 * @param heldPosition the log position from which age retention must keep the messages
 */
public record Deletion(long id, Phase phase, long timeMs, long heldPosition, Subject subject) {

    /** How long a deletion can be undone, and how long its messages are held afterwards. */
    public static final long WINDOW_MS = TimeUnit.HOURS.toMillis(24);

    private static final int FIXED_LENGTH = 3 * Long.BYTES + 2;

    /** The phases of a deletion, in their stored order. */
    public enum Phase {
        DELETED,
        RESTORING,
        /** The deletion is undone, and only holds the messages until consumers have caught up. */
        RESTORED
    }

    /** What was deleted. */
    public sealed interface Subject {
        String name();

        /** Returns offsets by queue identifier. */
        Map<Long, Long> offsets();

        /** Returns, by queue identifier, the offset from which the subject needs the messages. */
        default Map<Long, Long> firstOffsets(Function<TopicSettings, int[]> queueIds) {
            return offsets();
        }
    }

    /**
     * A deleted topic. Its messages and consumer offsets stay stored under its topic number.
     *
     * @param offsets how far the queues of its successor, a new topic of the same name, are copied
     */
    public record OfTopic(TopicSettings settings, Map<Long, Long> offsets) implements Subject {
        @Override
        public Map<Long, Long> firstOffsets(Function<TopicSettings, int[]> queueIds) {
            return IntStream.of(queueIds.apply(settings))
                    .boxed()
                    .collect(Collectors.toMap(settings::queue, _ -> 0L));
        }

        @Override
        public String name() {
            return settings.name();
        }
    }

    /** A deleted consumer group, with the offsets and request modes that were deleted with it. */
    public record OfGroup(
            ConsumerGroupSettings settings, Map<Long, Long> offsets, List<RequestMode> modes)
            implements Subject {
        @Override
        public String name() {
            return settings.name();
        }
    }

    /**
     * The purged messages of a topic. They stay stored, and are hidden until the purge is undone.
     *
     * @param offsets where they begin in each queue
     * @param ends where they end
     * @param readers each consumer group's offsets in the queues where it had not read them all
     */
    public record OfPurge(
            TopicSettings topic,
            Map<Long, Long> offsets,
            Map<Long, Long> ends,
            Map<String, Map<Long, Long>> readers)
            implements Subject {
        @Override
        public String name() {
            return topic.name();
        }
    }

    /** Returns the purge if this is one that hides its messages, or else null. */
    public @Nullable OfPurge activePurge() {
        return phase == Phase.DELETED && subject instanceof OfPurge purge ? purge : null;
    }

    public Deletion restoring(Subject progress) {
        return new Deletion(id, Phase.RESTORING, timeMs, heldPosition, progress);
    }

    public Deletion restored(long nowMs) {
        return new Deletion(id, Phase.RESTORED, nowMs, heldPosition, subject);
    }

    /** Returns the numbers of the topics whose messages the subject needs. */
    public IntStream topicNumbers() {
        return subject instanceof OfTopic topic
                ? IntStream.of(topic.settings.number())
                : subject.offsets().keySet().stream()
                        .mapToInt(queue -> (int) (queue >>> Integer.SIZE))
                        .distinct();
    }

    /**
     * Returns the log position from which an age limit must keep the messages. It leaves out what
     * had expired before the deletion, or successive deletions could hold that for ever.
     */
    public long firstHeld(MessageFinder finder, long ageMsMax) {
        long deletedMsMin = timeMs - (phase == Phase.RESTORED ? WINDOW_MS : 0);
        return Math.max(heldPosition, finder.positionAt(deletedMsMin - ageMsMax));
    }

    /** Returns the topic if this is the deletion of one and it is not undone, or else null. */
    public @Nullable TopicSettings deletedTopic() {
        return phase != Phase.RESTORED && subject instanceof OfTopic topic ? topic.settings : null;
    }

    /** Returns the maximum length that {@link #encode} writes for a subject. */
    public static int lengthMax(Subject subject) {
        int own =
                subject instanceof OfGroup group
                        ? EntryCodec.groupLength(group.settings)
                                + group.modes.stream().mapToInt(PopCodec::modeLength).sum()
                        : EntryCodec.SETTINGS_LENGTH_MAX + EntryCodec.textLength(subject.name());
        if (subject instanceof OfPurge purge) {
            own +=
                    length(purge.ends)
                            + purge.readers.entrySet().stream()
                                    .mapToInt(each ->
                                            EntryCodec.textLength(each.getKey())
                                                    + length(each.getValue()))
                                    .sum();
        }
        return FIXED_LENGTH + own + length(subject.offsets());
    }

    private static int length(Map<Long, Long> offsets) {
        return Integer.BYTES + offsets.size() * 2 * Long.BYTES;
    }

    public void encode(ByteBuffer out) {
        out.putLong(id).put((byte) List.of(Phase.values()).indexOf(phase));
        out.putLong(timeMs).putLong(heldPosition);
        switch (subject) {
            case OfTopic topic -> {
                EntryCodec.putTopic(out.put((byte) 0), topic.settings, false);
                putOffsets(out, subject.offsets());
            }
            case OfGroup group -> {
                EntryCodec.putGroup(out.put((byte) 1), group.settings, false);
                putOffsets(out, subject.offsets());
                group.modes.forEach(mode -> PopCodec.putMode(out, mode));
            }
            case OfPurge purge -> {
                EntryCodec.putTopic(out.put((byte) 2), purge.topic, false);
                putOffsets(out, purge.offsets);
                putOffsets(out, purge.ends);
                purge.readers.forEach((group, offsets) -> {
                    EntryCodec.putText(out, group);
                    putOffsets(out, offsets);
                });
            }
        }
    }

    public static Deletion decode(ByteBuffer in) {
        return new Deletion(
                in.getLong(),
                List.of(Phase.values()).get(in.get()),
                in.getLong(),
                in.getLong(),
                switch (in.get()) {
                    case 0 -> new OfTopic(EntryCodec.topic(in), offsets(in));
                    case 1 -> new OfGroup(EntryCodec.group(in), offsets(in), modes(in));
                    default ->
                            new OfPurge(
                                    EntryCodec.topic(in), offsets(in), offsets(in), readers(in));
                });
    }

    private static Map<String, Map<Long, Long>> readers(ByteBuffer in) {
        Map<String, Map<Long, Long>> readers = new TreeMap<>();
        while (in.hasRemaining()) {
            readers.put(EntryCodec.text(in), offsets(in));
        }
        return readers;
    }

    private static void putOffsets(ByteBuffer out, Map<Long, Long> offsets) {
        out.putInt(offsets.size());
        offsets.forEach((queue, offset) -> out.putLong(queue).putLong(offset));
    }

    private static Map<Long, Long> offsets(ByteBuffer in) {
        Map<Long, Long> offsets = new TreeMap<>();
        for (int n = in.getInt(); n > 0; n--) {
            offsets.put(in.getLong(), in.getLong());
        }
        return offsets;
    }

    private static List<RequestMode> modes(ByteBuffer in) {
        List<RequestMode> modes = new ArrayList<>();
        while (in.hasRemaining()) {
            modes.add(PopCodec.mode(in));
        }
        return modes;
    }
}
