package io.waystation.broker.group.readers;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.Subscription;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.Newcomers;
import io.waystation.broker.group.state.GroupState;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds the readers that a master has to announce. An instance serves one mastership. Its {@link
 * #scan} runs in the background, and no other method is called meanwhile.
 */
final class OwnReaders {
    /** A consumer that starts commits in every broker group within this time. */
    static final long SETTLING_NS = Newcomers.CHOOSING_NS;

    /** Limits the scans while many consumer groups start. */
    private static final long SCAN_PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    /** A repetition on request waits one more pause for each this many readers. */
    private static final int READERS_PER_PAUSE = 10_000;

    /** The readers to announce, and whether there are no others. */
    record Due(List<TopicReader> readers, boolean isComplete) {}

    private final GroupState state;
    private Map<Subscription, Long> settlesAtNs = Map.of();
    private int scannedOffsets = -1;
    private long scannedNs;
    private long repeatNs;
    private long earliestRepeatNs;
    private int scannedTopics;
    private boolean hasScanned;

    /** When the next reader settles, or the next repetition if that is earlier. */
    private long settleNs;

    OwnReaders(GroupState state, long nowNs) {
        this.state = state;
        earliestRepeatNs = nowNs;
        repeatNs = nowNs;
        settleNs = nowNs;
    }

    /** Makes a scan return all readers as soon as the last repetition allows. */
    void repeat() {
        repeatNs = earliestRepeatNs;
    }

    /** Returns whether a scan is due, and if so counts the current state as scanned. */
    boolean beginScan(long nowNs) {
        boolean hasChanged =
                state.offsetCount() != scannedOffsets
                        || state.topics().size() != scannedTopics
                        || nowNs - settleNs >= 0;
        if (nowNs - repeatNs < 0 && (!hasChanged || nowNs - scannedNs < SCAN_PAUSE_NS)) {
            return false;
        }
        scannedOffsets = state.offsetCount();
        scannedTopics = state.topics().size();
        return true;
    }

    /**
     * Returns the readers that are new or have just settled, or all of them if a repetition is due
     * or one has left.
     */
    Due scan(long nowNs) {
        Set<Subscription> all = subscriptions();
        return scan(all, nowNs - repeatNs >= 0 || !all.containsAll(settlesAtNs.keySet()), nowNs);
    }

    private Due scan(Set<Subscription> all, boolean isRepetition, long nowNs) {
        if (isRepetition) {
            long pauseNs = SCAN_PAUSE_NS * (1 + all.size() / READERS_PER_PAUSE);
            earliestRepeatNs = nowNs + Math.min(pauseNs, AnnouncedReaders.REPEAT_NS);
            repeatNs = nowNs + AnnouncedReaders.REPEAT_NS;
        }
        settleNs = repeatNs;
        // The readers that an earlier master left are not starting any more.
        long firstSeenNs = hasScanned ? nowNs : nowNs - SETTLING_NS;
        Map<Subscription, Long> next = new HashMap<>();
        List<TopicReader> due = new ArrayList<>();
        for (Subscription each : all) {
            long settlesNs = settlesAtNs.getOrDefault(each, firstSeenNs + SETTLING_NS);
            next.put(each, settlesNs);
            boolean isSettled = nowNs - settlesNs >= 0;
            if (isRepetition
                    || !settlesAtNs.containsKey(each)
                    || (isSettled && scannedNs - settlesNs < 0)) {
                due.add(new TopicReader(each, isSettled));
            }
            if (!isSettled && settlesNs - settleNs < 0) {
                settleNs = settlesNs;
            }
        }
        settlesAtNs = next;
        hasScanned = true;
        scannedNs = nowNs;
        return new Due(due, isRepetition);
    }

    /** A retry topic is left out, because its only reader is known from its name. */
    private Set<Subscription> subscriptions() {
        Set<Subscription> all = new LinkedHashSet<>();
        state.consumerGroupsByTopic()
                .forEach((number, groups) -> {
                    TopicSettings topic = state.topic(number);
                    if (topic != null && !Names.isRetry(topic.name())) {
                        groups.forEach(group -> all.add(new Subscription(topic.name(), group)));
                    }
                });
        return all;
    }
}
