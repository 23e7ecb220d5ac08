package io.waystation.broker.group.readers;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupState;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Finds the readers that a master has to announce. An instance serves one mastership, on the
 * group's executor.
 */
final class OwnReaders {
    /** A consumer that starts commits in every broker group within this time. */
    static final long SETTLING_NS = TimeUnit.MINUTES.toNanos(1);

    /** Limits the scans while many consumer groups start. */
    private static final long SCAN_PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    private record Subscription(String topic, String consumerGroup) {}

    private final GroupState state;
    private final long startNs;
    private Map<Subscription, Long> settlesAtNs = Map.of();
    private int scannedOffsets = -1;
    private long scannedNs;
    private long repeatNs;

    /** When the next reader settles, or the next repetition if that is earlier. */
    private long settleNs;

    OwnReaders(GroupState state, long nowNs) {
        this.state = state;
        startNs = nowNs;
        repeatNs = nowNs;
        settleNs = nowNs;
    }

    /** Makes the next poll return all readers. */
    void repeat() {
        repeatNs = startNs;
    }

    /**
     * Returns the readers that are new or have just settled, or all of them if a repetition is due.
     */
    List<TopicReader> poll(long nowNs) {
        boolean isRepetition = nowNs - repeatNs >= 0;
        boolean hasChanged = state.offsetCount() != scannedOffsets || nowNs - settleNs >= 0;
        if (!isRepetition && (!hasChanged || nowNs - scannedNs < SCAN_PAUSE_NS)) {
            return List.of();
        }
        if (isRepetition) {
            repeatNs = nowNs + AnnouncedReaders.REPEAT_NS;
        }
        settleNs = repeatNs;
        // The readers that an earlier master left are not starting any more.
        long firstSeenNs = scannedOffsets < 0 ? nowNs - SETTLING_NS : nowNs;
        Map<Subscription, Long> next = new HashMap<>();
        List<TopicReader> due = new ArrayList<>();
        for (Subscription each : subscriptions()) {
            long settlesNs = settlesAtNs.getOrDefault(each, firstSeenNs + SETTLING_NS);
            next.put(each, settlesNs);
            boolean isSettled = nowNs - settlesNs >= 0;
            if (isRepetition
                    || !settlesAtNs.containsKey(each)
                    || (isSettled && scannedNs - settlesNs < 0)) {
                due.add(new TopicReader(each.topic, each.consumerGroup, isSettled));
            }
            if (!isSettled && settlesNs - settleNs < 0) {
                settleNs = settlesNs;
            }
        }
        settlesAtNs = next;
        scannedOffsets = state.offsetCount();
        scannedNs = nowNs;
        return due;
    }

    /** A retry topic is left out, because its only reader is known from its name. */
    private List<Subscription> subscriptions() {
        List<Subscription> all = new ArrayList<>();
        state.consumerGroupsByTopic()
                .forEach(
                        (number, groups) -> {
                            TopicSettings topic = state.topic(number);
                            if (topic != null && !Names.isRetry(topic.name())) {
                                groups.forEach(
                                        group -> all.add(new Subscription(topic.name(), group)));
                            }
                        });
        return all;
    }
}
