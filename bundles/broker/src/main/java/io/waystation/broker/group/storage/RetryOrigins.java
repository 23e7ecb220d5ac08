package io.waystation.broker.group.storage;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.StoredMessageDecoder;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupState;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.WaystationException;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Attributes unread retries and dead letters to the topics that they came from. If their consumer
 * group reads several topics, the shares are estimated from a sample of the messages. Confined to
 * the group's executor.
 */
final class RetryOrigins {
    private static final int SAMPLE_MESSAGES = 32;

    /** A sample is taken again when this fraction of its queue has been added or deleted. */
    private static final int RESAMPLE_DIVISOR = 8;

    /** The sampled bytes by origin, which is empty for a message that names none. */
    private record Sample(long from, long to, Map<String, Long> bytes) {}

    private final GroupState state;
    private final GroupStore store;
    private Map<Integer, Sample> samples = new HashMap<>();

    RetryOrigins(GroupState state, GroupStore store) {
        this.state = state;
        this.store = store;
    }

    static boolean isDerived(String topic) {
        return Names.isRetry(topic) || Names.isDeadLetter(topic);
    }

    /**
     * Returns the bytes by the name of their origin.
     *
     * @param heldBytes returns the unread and scheduled bytes of a retry or dead-letter topic
     */
    Map<String, Long> attribute(ToLongFunction<TopicSettings> heldBytes) {
        Map<Integer, Sample> used = new HashMap<>();
        Map<String, Long> byOrigin = new HashMap<>();
        for (TopicSettings topic : state.topics()) {
            long bytes = isDerived(topic.name()) ? heldBytes.applyAsLong(topic) : 0;
            if (bytes > 0) {
                List<String> candidates = candidates(topic.name());
                Map<String, Long> shares =
                        candidates.size() == 1
                                ? Map.of(candidates.getFirst(), 1L)
                                : used.computeIfAbsent(topic.number(), _ -> sample(topic)).bytes;
                double total = shares.values().stream().mapToLong(Long::longValue).sum();
                shares.forEach((origin, share) ->
                        byOrigin.merge(origin, (long) (bytes / total * share), Long::sum));
            }
        }
        samples = used;
        return byOrigin;
    }

    private List<String> candidates(String topic) {
        if (Names.isPopRetryV2(topic)) {
            return List.of(Names.topicOfPopRetryV2(topic));
        }
        String group =
                Names.isRetry(topic)
                        ? Names.groupOfRetryTopic(topic)
                        : topic.substring(Names.DEAD_LETTER_PREFIX.length());
        return state.offsets(group).keySet().stream()
                .flatMap(queue -> Stream.ofNullable(state.topic((int) (queue >>> Integer.SIZE))))
                .map(TopicSettings::name)
                .filter(name -> !isDerived(name))
                .distinct()
                .toList();
    }

    /** Samples the first queue, which is the only one unless a consumer group asks for more. */
    private Sample sample(TopicSettings topic) {
        QueueIndex queue = store.queue(topic.queue(0));
        try {
            long from = queue.minOffset();
            long to = queue.nextOffset();
            Sample last = samples.get(topic.number());
            if (last != null && from - last.from + to - last.to <= (to - from) / RESAMPLE_DIVISOR) {
                return last;
            }
            Map<String, Long> bytes = new HashMap<>();
            long step = Math.max(1, Math.ceilDiv(to - from, SAMPLE_MESSAGES));
            for (long offset = from; offset < to; offset += step) {
                addMessage(queue, offset, bytes);
            }
            return new Sample(from, to, bytes);
        } catch (WaystationException damaged) {
            if (damaged.category() != WaystationException.Category.ERROR) {
                throw damaged;
            }
            // The store reports the damage, which must not stop the measurement of other topics.
            return new Sample(0, 0, Map.of());
        }
    }

    private static void addMessage(QueueIndex queue, long offset, Map<String, Long> bytes) {
        queue.read(
                offset,
                new QueueIndex.Limits(1, 1, 1),
                _ -> true,
                (_, message) -> {
                    String origin = StoredMessageDecoder.property(message, "RETRY_TOPIC");
                    bytes.merge(
                            origin == null ? "" : origin, (long) message.remaining(), Long::sum);
                    return true;
                });
    }
}
