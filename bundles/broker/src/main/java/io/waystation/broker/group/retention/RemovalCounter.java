package io.waystation.broker.group.retention;

import static io.waystation.broker.group.retention.RetentionLimits.NO_TRIM;

import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.format.RemovalCause;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.retention.Cutoffs.Cutoff;
import io.waystation.broker.group.retention.RetentionPlan.Causes;
import io.waystation.broker.group.state.GroupState;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.WaystationException;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts what a plan removes, from the queue indexes. A message that several rules would remove
 * counts for the mildest one. Used on the group's executor.
 */
final class RemovalCounter {
    private final GroupState state;
    private final GroupStore store;
    private final UnreadScanner unread;

    /** The first offsets that are written but not applied. What precedes them has been counted. */
    private final Map<Long, Long> written = new HashMap<>();

    RemovalCounter(GroupState state, GroupStore store, UnreadScanner unread) {
        this.state = state;
        this.store = store;
        this.unread = unread;
    }

    Removals count(RetentionPlan plan) {
        Removals removals = new Removals();
        UnreadScanner.Readers readers = unread.readers();
        state.topicsWithUndeletable()
                .filter(topic -> plan.trimPosition() != NO_TRIM || !plan.cuts().of(topic).isEmpty())
                .forEach(topic -> add(topic, plan, readers, removals));
        return removals;
    }

    /** Counts the messages that remain in a topic whose deletion becomes final. */
    Removals countRest(TopicSettings deleted) {
        Removals removals = new Removals();
        add(
                deleted,
                new RetentionPlan(
                        store.appliedPosition(), new Cuts(), 0, Causes.ofOperator(""), null),
                unread.readers(),
                removals);
        return removals;
    }

    /**
     * Notes that removals were written, so that they do not count again before they are applied.
     */
    void written(Removals removals) {
        written.putAll(removals.firstOffsets);
    }

    /** Notes that every write was applied or has failed. */
    void settled() {
        written.clear();
    }

    private void add(
            TopicSettings topic,
            RetentionPlan plan,
            UnreadScanner.Readers readers,
            Removals removals) {
        for (int id = store.queueIdLimit(topic.number()) - 1; id >= 0; id--) {
            long queue = topic.queue(id);
            QueueIndex index = store.queue(queue);
            try {
                long from = Math.max(index.minOffset(), written.getOrDefault(queue, 0L));
                long end = plan.cuts().firstOffsets.getOrDefault(queue, 0L);
                if (from < index.nextOffset()) {
                    end = Math.max(end, offsetFrom(index, plan.trimPosition()));
                }
                if (end > from) {
                    removals.firstOffsets.put(queue, end);
                    new Range(topic, index, readers.offsets(topic, id), from, end)
                            .addTo(removals, plan.causes());
                }
            } catch (WaystationException e) {
                UnreadScanner.reportDamage(topic.name(), e);
            }
        }
    }

    private long offsetFrom(QueueIndex index, long position) {
        return position <= store.trimmedPosition() ? 0 : index.offsetFrom(position);
    }

    /** The removed offsets of one queue, which are assigned to their causes from the oldest on. */
    private final class Range {
        private final TopicSettings topic;
        private final QueueIndex index;
        private final Map<String, Long> readers;
        private final long end;
        private long from;

        Range(
                TopicSettings topic,
                QueueIndex index,
                Map<String, Long> readers,
                long from,
                long end) {
            this.topic = topic;
            this.index = index;
            this.readers = readers;
            this.from = from;
            this.end = end;
        }

        void addTo(Removals removals, Causes causes) {
            TopicSettings existing = state.topic(topic.name());
            if (existing == null || existing.number() != topic.number()) {
                take(end, RemovalCause.TOPIC_DELETED, "", removals);
                return;
            }
            Cutoff rule = causes.byRules().of(topic.number());
            long firstUnread = readers.isEmpty() ? end : Collections.min(readers.values());
            takeByRule(rule.consumed(), firstUnread, causes, removals);
            if (rule.readOrNot() == causes.byRules().ofGroup().readOrNot()) {
                take(offsetFrom(index, rule.readOrNot()), causes.ofGroup(), "", removals);
            } else {
                takeByRule(rule.readOrNot(), end, causes, removals);
            }
            take(
                    Math.min(offsetFrom(index, causes.forced().consumed()), firstUnread),
                    RemovalCause.CONSUMED,
                    "",
                    removals);
            take(end, causes.ofForced(), causes.user(), removals);
        }

        /** Assigns the messages before a position to the default age or to the topic's policy. */
        private void takeByRule(long position, long offsetMax, Causes causes, Removals removals) {
            long byDefaultAge = causes.byRules().ofGroup().consumed();
            String policy = causes.policies().apply(topic.name());
            long to = Math.min(offsetFrom(index, position), offsetMax);
            if (causes.hasDefaultAge().test(topic.name())
                    && (position == byDefaultAge || policy.isEmpty())) {
                take(to, RemovalCause.AGE, "", removals);
            } else {
                take(to, RemovalCause.POLICY, policy, removals);
            }
        }

        private void take(long offsetMax, RemovalCause cause, String origin, Removals removals) {
            long to = Math.min(offsetMax, end);
            long messages = between(from, to);
            if (messages > 0) {
                Map<String, Long> unreadByGroup = new HashMap<>(readers);
                unreadByGroup.replaceAll((_, offset) -> between(Math.max(offset, from), to));
                unreadByGroup.values().removeIf(count -> count == 0);
                removals.add(new Removal.Key(topic.name(), cause, origin), messages, unreadByGroup);
            }
            from = Math.max(from, to);
        }

        private long between(long start, long to) {
            return start >= to ? 0 : to - start - index.holesFrom(start) + index.holesFrom(to);
        }
    }
}
