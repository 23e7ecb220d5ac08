package io.waystation.broker.group.retention;

import static io.waystation.broker.group.retention.RetentionLimits.NO_TRIM;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.retention.Cutoffs.Cutoff;
import io.waystation.broker.group.settings.PolicySettings;
import io.waystation.broker.group.settings.TopicRetention;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.WaystationException;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Translates the group's limits and the topic policies into {@link Cutoffs}. Used on the group's
 * executor.
 */
final class PolicyCutoffs {
    /** A size limit may delete this fraction more than necessary, which keeps the search short. */
    private static final int SIZE_SLACK_DIVISOR = 16;

    private final GroupState state;
    private final GroupView view;
    private final Supplier<Set<String>> neverConsumed;

    /**
     * Creates the translator.
     *
     * @param neverConsumed supplies the topics in which the default age also deletes unread
     *     messages
     */
    PolicyCutoffs(GroupState state, GroupView view, Supplier<Set<String>> neverConsumed) {
        this.state = state;
        this.view = view;
        this.neverConsumed = neverConsumed;
    }

    /**
     * Returns the cutoffs by age, size and consumption.
     *
     * @param groupPositionMax how far the group's own limits may delete
     */
    Cutoffs of(RetentionLimits limits, PolicySettings policies, long groupPositionMax) {
        return of(new Pass(limits, groupPositionMax, view.deletions().all().values()), policies);
    }

    /** Returns what {@link #of} would if nothing could be undeleted. */
    Cutoffs withoutUndelete(
            RetentionLimits limits, PolicySettings policies, long groupPositionMax) {
        return of(new Pass(limits, groupPositionMax, List.of()), policies);
    }

    private Cutoffs of(Pass pass, PolicySettings policies) {
        Map<Integer, Cutoff> byTopic = new HashMap<>();
        state.topicsWithUndeletable()
                .forEach(topic -> {
                    TopicRetention retention = policies.retentionOf(topic.name());
                    if (!retention.equals(TopicRetention.OF_GROUP)) {
                        byTopic.put(topic.number(), pass.cutoff(topic, retention));
                    }
                });
        long ofGroup = Math.max(pass.groupByAge, pass.groupBySize);
        Map<Integer, Long> retries = retriesOfOwnTopics(pass, ofGroup, byTopic);
        addRetriesOfOtherTopics(pass, policies, ofGroup, retries);
        retries.forEach(
                (topic, position) -> byTopic.putIfAbsent(topic, new Cutoff(position, ofGroup)));
        if (pass.limits.byDefaultAge() > view.storeStatus().trimmedPosition()) {
            addDefaultAge(pass, policies, ofGroup, byTopic);
        }
        return new Cutoffs(
                new Cutoff(ofGroup, pass.byDefaultAge), byTopic, promised(pass, policies));
    }

    /**
     * Gives every topic a cutoff of its own, because the planner trims the log past all other
     * topics without asking their readers.
     */
    private void addDefaultAge(
            Pass pass, PolicySettings policies, long ofGroup, Map<Integer, Cutoff> byTopic) {
        Set<String> readOrNot = neverConsumed.get();
        state.topicsWithUndeletable()
                .forEach(topic -> {
                    Cutoff byLimits = byTopic.getOrDefault(topic.number(), Cutoff.before(ofGroup));
                    long position = pass.byDefaultAge(topic, policies.retentionOf(topic.name()));
                    Cutoff byDefault =
                            readOrNot.contains(topic.name())
                                    ? Cutoff.before(position)
                                    : new Cutoff(NO_TRIM, position);
                    byTopic.put(topic.number(), byLimits.max(byDefault));
                });
    }

    /**
     * Returns what a full disk may delete before a position: consumed messages without a promise.
     */
    Cutoffs consumedBefore(long position, RetentionLimits limits, PolicySettings policies) {
        return new Cutoffs(
                        Cutoff.NONE,
                        Map.of(),
                        promised(new Pass(limits, NO_TRIM, List.of()), policies))
                .atLeast(new Cutoff(NO_TRIM, position));
    }

    /** A deleted topic has no promise, because an undelete yields to a full disk. */
    private Map<Integer, Long> promised(Pass pass, PolicySettings policies) {
        Map<Integer, Long> positions = new HashMap<>();
        for (TopicSettings topic : state.topics()) {
            long ageMs = policies.retentionOf(topic.name()).promisedAgeMs();
            if (ageMs > 0) {
                positions.put(topic.number(), pass.olderThan(ageMs));
            }
        }
        return positions;
    }

    /**
     * Returns the positions that keep a consumer group's unread retries for as long as any topic
     * from which they may come, by the number of the retry topic.
     */
    private Map<Integer, Long> retriesOfOwnTopics(
            Pass pass, long ofGroup, Map<Integer, Cutoff> byTopic) {
        List<TopicSettings> keptLonger =
                state.topicsWithUndeletable()
                        .filter(topic -> !Names.isDeadLetter(topic.name()))
                        .filter(topic ->
                                byTopic.getOrDefault(topic.number(), Cutoff.before(ofGroup))
                                                .readOrNot()
                                        < ofGroup)
                        .toList();
        Map<Integer, Set<String>> readers = state.consumerGroupsByTopic();
        Map<Integer, Long> retries = new HashMap<>();
        for (TopicSettings topic : keptLonger) {
            long position = Objects.requireNonNull(byTopic.get(topic.number())).readOrNot();
            for (String group : readers.getOrDefault(topic.number(), Set.of())) {
                pass.retryTopics.forEach(
                        topic.name(),
                        group,
                        retry -> retries.merge(retry.number(), position, Math::min));
            }
        }
        return retries;
    }

    /** A topic that has moved to another broker group leaves its retries behind. */
    private void addRetriesOfOtherTopics(
            Pass pass, PolicySettings policies, long ofGroup, Map<Integer, Long> retries) {
        List<String> elsewhere =
                state.readers()
                        .topics()
                        .filter(topic -> view.topic(topic) == null && !Names.isDeadLetter(topic))
                        .distinct()
                        .toList();
        for (String topic : elsewhere) {
            long position = pass.withoutMessages(policies.retentionOf(topic));
            if (position < ofGroup) {
                for (String group : state.readers().ofTopic(topic)) {
                    pass.retryTopics.forEach(
                            topic,
                            group,
                            retry -> retries.merge(retry.number(), position, Math::min));
                }
            }
        }
    }

    /** Returns whether the size of a topic is known. */
    boolean isMeasured(TopicSettings topic) {
        return queues(topic).stream().allMatch(QueueIndex::isMeasured);
    }

    private List<QueueIndex> queues(TopicSettings topic) {
        return IntStream.of(view.queues().ids(topic))
                .mapToObj(id -> view.queue(topic, id))
                .toList();
    }

    /** Returns a position from which a topic's messages fit into a size. */
    private long positionKeeping(TopicSettings topic, long bytes) {
        if (!isMeasured(topic) || view.queues().bytes(topic) <= bytes) {
            return NO_TRIM;
        }
        List<QueueIndex> queues = queues(topic);
        long low = queues.stream().mapToLong(queue -> queue.positionFrom(0)).min().orElse(0);
        long high = view.storeStatus().appliedPosition();
        while (low < high) {
            long middle = (low + high) >>> 1;
            long kept =
                    queues.stream()
                            .mapToLong(queue -> queue.bytesFrom(queue.offsetFrom(middle)))
                            .sum();
            if (kept > bytes) {
                low = middle + 1;
            } else if (kept < bytes - bytes / SIZE_SLACK_DIVISOR) {
                high = middle;
            } else {
                return middle;
            }
        }
        return high;
    }

    /** What the topics share during one translation. */
    private final class Pass {
        final long groupByAge;
        final long groupBySize;
        final long byDefaultAge;
        final RetryTopics retryTopics = new RetryTopics(view);
        final RetentionLimits limits;
        private final Map<Long, Long> positionsByAge = new HashMap<>();
        private final Map<Integer, List<Deletion>> deletionsByTopic = new HashMap<>();

        Pass(RetentionLimits limits, long groupPositionMax, Collection<Deletion> deletions) {
            this.limits = limits;
            groupByAge = Math.min(limits.byAge(), groupPositionMax);
            groupBySize = Math.min(limits.bySize(), groupPositionMax);
            byDefaultAge = Math.min(limits.byDefaultAge(), groupPositionMax);
            for (Deletion deletion : deletions) {
                deletion.topicNumbers()
                        .forEach(topic ->
                                deletionsByTopic
                                        .computeIfAbsent(topic, _ -> new ArrayList<>())
                                        .add(deletion));
            }
        }

        Cutoff cutoff(TopicSettings topic, TopicRetention retention) {
            List<Deletion> deletions = deletionsByTopic.getOrDefault(topic.number(), List.of());
            long readOrNot = Math.max(byAge(retention, deletions), bySize(topic, retention));
            long consumed = olderThan(retention.consumedAgeMs());
            if (!retention.isConfirmed()) {
                consumed = Math.max(consumed, readOrNot);
                readOrNot = NO_TRIM;
            }
            return new Cutoff(readOrNot, Math.min(consumed, firstHeld(topic)));
        }

        long byDefaultAge(TopicSettings topic, TopicRetention retention) {
            if (!retention.followsGroupAge()) {
                return NO_TRIM;
            }
            long byPolicy = retention.ageMs() == 0 ? byDefaultAge : olderThan(retention.ageMs());
            return Math.min(Math.min(byDefaultAge, byPolicy), firstHeld(topic));
        }

        /** A reader that can be undeleted has consumed nothing since its deletion. */
        private long firstHeld(TopicSettings topic) {
            long position = Long.MAX_VALUE;
            for (Deletion deletion : deletionsByTopic.getOrDefault(topic.number(), List.of())) {
                position = Math.min(position, Math.min(deletion.heldPosition(), deletion.id()));
            }
            return position;
        }

        /** Returns how far a topic that has no messages here would lose unread ones. */
        long withoutMessages(TopicRetention retention) {
            long bySize = retention.followsGroupSize() ? groupBySize : NO_TRIM;
            return retention.isConfirmed()
                    ? Math.max(byAge(retention, List.of()), bySize)
                    : NO_TRIM;
        }

        private long byAge(TopicRetention retention, List<Deletion> deletions) {
            if (retention.ageMs() == 0) {
                return groupByAge;
            }
            long position = olderThan(retention.ageMs());
            for (Deletion deletion : deletions) {
                if (deletion.heldPosition() < position) {
                    position =
                            Math.min(
                                    position, deletion.firstHeld(view.finder(), retention.ageMs()));
                }
            }
            return retention.followsGroupAge() ? Math.min(position, groupByAge) : position;
        }

        private long bySize(TopicSettings topic, TopicRetention retention) {
            if (retention.bytes() == TopicRetention.UNLIMITED) {
                return retention.followsGroupSize() ? groupBySize : NO_TRIM;
            }
            try {
                return positionKeeping(topic, limits.scaled(retention.bytes()));
            } catch (WaystationException e) {
                UnreadScanner.reportDamage(topic.name(), e);
                return NO_TRIM;
            }
        }

        private long olderThan(long ageMs) {
            return ageMs == TopicRetention.UNLIMITED
                    ? NO_TRIM
                    : positionsByAge.computeIfAbsent(ageMs, limits::olderThan);
        }
    }
}
