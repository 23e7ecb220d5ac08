package io.waystation.broker.group;

import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Those who wait for messages by POP, first come first served. For the executor. */
final class PopPolls {
    static final int POLLS_MAX = 100_000;

    private final NodeClock clock;
    private final Map<Kind, ArrayDeque<Poll>> waiting = new HashMap<>();

    /** Topic, or retry topic, to those who wait for its messages. */
    private final Map<String, Set<Kind>> byTopic = new HashMap<>();

    private int count;

    /** Polls of a kind can be answered with the same messages. */
    record Kind(
            String group,
            String topic,
            String retryTopic,
            int queueId,
            boolean isOrdered,
            boolean isNotification) {
        List<String> topics() {
            return List.of(topic, retryTopic, Names.popRetryTopicV2(group, topic));
        }

        static Kind of(PopCommand command) {
            PopCommand.Wanted wanted = command.wanted();
            return new Kind(
                    wanted.group(),
                    wanted.topic(),
                    wanted.retryTopic(),
                    wanted.queueId(),
                    wanted.isOrdered(),
                    command.isNotification());
        }
    }

    /**
     * @param untilNs monotonic time up to which it may wait
     */
    record Poll(PopCommand command, long untilNs) {}

    PopPolls(NodeClock clock) {
        this.clock = clock;
    }

    /** Until when a command may wait that comes now. */
    Poll begin(PopCommand command) {
        long waitNs = TimeUnit.MILLISECONDS.toNanos(command.wanted().waitMs());
        return new Poll(command, clock.monotonicNs() + waitNs);
    }

    /**
     * Lets it wait.
     *
     * @return false when its time is over or too many wait
     */
    boolean hold(Poll poll) {
        if (poll.untilNs - clock.monotonicNs() <= 0 || isFull()) {
            return false;
        }
        Kind kind = Kind.of(poll.command);
        waiting.computeIfAbsent(kind, k -> new ArrayDeque<>()).addLast(poll);
        for (String topic : kind.topics()) {
            byTopic.computeIfAbsent(topic, t -> new LinkedHashSet<>()).add(kind);
        }
        count++;
        return true;
    }

    boolean isFull() {
        return count >= POLLS_MAX;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Who waits for messages of a topic. */
    Set<Kind> of(String topic) {
        return byTopic.getOrDefault(topic, Set.of());
    }

    /** Takes the one out that has waited longest; null when nobody waits. */
    @Nullable Poll take(Kind kind) {
        ArrayDeque<Poll> polls = waiting.get(kind);
        if (polls == null) {
            return null;
        }
        Poll first = polls.removeFirst();
        count--;
        forgetIfEmpty(kind, polls);
        return first;
    }

    /** Takes those out whose time is over or whose client is gone. */
    void expire(Consumer<PopCommand> expired) {
        long now = clock.monotonicNs();
        for (Kind kind : List.copyOf(waiting.keySet())) {
            ArrayDeque<Poll> polls = waiting.getOrDefault(kind, new ArrayDeque<>());
            List<PopCommand> over = new ArrayList<>();
            for (Iterator<Poll> each = polls.iterator(); each.hasNext(); ) {
                Poll poll = each.next();
                if (poll.untilNs - now <= 0 || poll.command.isGone()) {
                    each.remove();
                    over.add(poll.command);
                }
            }
            count -= over.size();
            forgetIfEmpty(kind, polls);
            over.forEach(expired);
        }
    }

    /** Takes everybody out. */
    void drain(Consumer<PopCommand> each) {
        List<PopCommand> all = new ArrayList<>();
        waiting.values().forEach(polls -> polls.forEach(poll -> all.add(poll.command)));
        waiting.clear();
        byTopic.clear();
        count = 0;
        all.forEach(each);
    }

    private void forgetIfEmpty(Kind kind, ArrayDeque<Poll> polls) {
        if (polls.isEmpty()) {
            waiting.remove(kind);
            kind.topics().forEach(topic -> forget(topic, kind));
        }
    }

    private void forget(String topic, Kind kind) {
        byTopic.computeIfPresent(
                topic,
                (name, kinds) -> {
                    kinds.remove(kind);
                    return kinds.isEmpty() ? null : kinds;
                });
    }
}
