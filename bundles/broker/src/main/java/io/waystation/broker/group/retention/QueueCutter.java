package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.retention.Cutoffs.Cutoff;
import io.waystation.broker.group.state.GroupState;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageEntry;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Translates {@link Cutoffs} into first offsets. It reads the index only of queues that have a
 * message before their cutoff. Used on the group's executor.
 */
final class QueueCutter {
    private final GroupState state;
    private final GroupStore store;
    private final TrimHolds holds;
    private final UnreadScanner unread;
    private final Map<Long, Head> heads = new HashMap<>();

    /** The first message of a queue. */
    private record Head(long offset, long position) {}

    QueueCutter(GroupState state, GroupStore store, TrimHolds holds, UnreadScanner unread) {
        this.state = state;
        this.store = store;
        this.holds = holds;
        this.unread = unread;
    }

    /** Selects the messages of the topics that have a cutoff of their own. */
    Cuts cutOwn(Cutoffs cutoffs) {
        Cuts cuts = new Cuts();
        UnreadScanner.Readers readers = unread.readers();
        cutoffs.byTopic().forEach((topic, cutoff) -> cut(topic, cutoff, readers, cuts));
        return cuts;
    }

    /**
     * Returns a function like {@link #cutOwn} for a periodic check, which reads a bounded number of
     * offsets. The topics beyond that number keep their consumed messages, and are the first at the
     * next call.
     */
    Function<Cutoffs, Cuts> inTurns() {
        return new Turns();
    }

    /** Adds the messages of all other topics, including deleted ones, and returns {@code cuts}. */
    Cuts cutOthers(Cutoffs cutoffs, Cuts cuts) {
        UnreadScanner.Readers readers = unread.readers();
        IntStream.rangeClosed(1, state.lastTopicNumber())
                .filter(topic -> !cutoffs.byTopic().containsKey(topic))
                .forEach(topic -> cut(topic, cutoffs.ofGroup(), readers, cuts));
        return cuts;
    }

    /** Selects the messages of all topics. */
    Cuts cutAll(Cutoffs cutoffs) {
        return cutOthers(cutoffs, cutOwn(cutoffs));
    }

    private void cut(int number, Cutoff cutoff, UnreadScanner.Readers readers, Cuts cuts) {
        TopicSettings topic = state.topic(number);
        for (int id = store.queueIdLimit(number) - 1; id >= 0; id--) {
            long queue = MessageEntry.queue(number, id);
            QueueIndex index = store.queue(queue);
            try {
                long head = headPosition(queue, index);
                if (head >= cutoff.end()) {
                    cuts.keep(head);
                    continue;
                }
                long offset = index.offsetFrom(cutoff.end());
                if (topic != null) {
                    if (cutoff.consumed() > cutoff.readOrNot()) {
                        long expired =
                                cutoff.readOrNot() > head
                                        ? index.offsetFrom(cutoff.readOrNot())
                                        : 0;
                        offset =
                                Math.min(offset, Math.max(expired, readers.firstUnread(topic, id)));
                    }
                    offset = Math.min(offset, holds.firstNeededOffset(topic.name(), queue));
                }
                cuts.add(queue, index, offset);
            } catch (WaystationException e) {
                UnreadScanner.reportDamage(topic == null ? "#" + number : topic.name(), e);
                cuts.keep(cutoff.readOrNot());
            }
        }
    }

    private long headPosition(long queue, QueueIndex index) {
        long offset = index.minOffset();
        if (offset >= index.nextOffset()) {
            heads.remove(queue);
            return Long.MAX_VALUE;
        }
        Head head = heads.get(queue);
        if (head == null || head.offset != offset) {
            head = new Head(offset, index.positionFrom(offset));
            heads.put(queue, head);
        }
        return head.position;
    }

    private final class Turns implements Function<Cutoffs, Cuts> {
        private int firstTopic;

        @Override
        public Cuts apply(Cutoffs cutoffs) {
            Cuts cuts = new Cuts();
            UnreadScanner.Readers readers = unread.readers();
            int first = firstTopic;
            int end = state.lastTopicNumber() + 1;
            for (int i = 0; i < end; i++) {
                int topic = (first + i) % end;
                Cutoff cutoff = cutoffs.byTopic().get(topic);
                if (cutoff == null) {
                    continue;
                }
                if (readers.isStepFull()) {
                    cuts.postponed.set(topic);
                    cut(topic, Cutoff.before(cutoff.readOrNot()), readers, cuts);
                } else {
                    cut(topic, cutoff, readers, cuts);
                    firstTopic = topic + 1;
                }
            }
            return cuts;
        }
    }
}
