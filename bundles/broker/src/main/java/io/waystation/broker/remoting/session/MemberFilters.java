package io.waystation.broker.remoting.session;

import io.waystation.broker.filter.MessageFilter;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.remoting.session.ConsumerSession.Subscription;
import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The filters with which the members of a consumer group read a topic, if they differ. The members
 * share their offsets, so what one of them skips is gone for all
 * (docs/design/clients.md#consumer-groups). Immutable.
 */
public final class MemberFilters {
    /** Stands for members that have the same filter, or offsets of their own. */
    public static final MemberFilters AGREED = new MemberFilters(Map.of());

    /** Stands for filters that have differed, while a member may have yet to reconnect. */
    static final MemberFilters UNKNOWN = new MemberFilters(Map.of(), List.of(_ -> true));

    private static final String ALARM = "FILTERS_DIFFER";
    private static final long ALARM_MS = 15_000;
    private static final int DESCRIBED_MAX = 3;

    private final Map<String, Subscription> examples;
    private final List<MessageFilter> filters;

    /**
     * Creates the filters.
     *
     * @param examples one subscription for each filter, by the id of its client
     */
    MemberFilters(Map<String, Subscription> examples) {
        this(
                examples,
                examples.values().stream()
                        .map(Subscription::filter)
                        .filter(Objects::nonNull)
                        .toList());
    }

    private MemberFilters(Map<String, Subscription> examples, List<MessageFilter> filters) {
        this.examples = examples;
        this.filters = filters;
    }

    public boolean differ() {
        return !filters.isEmpty();
    }

    /**
     * Reads the messages that a member's own filter selects. The read ends before the first message
     * that only another member wants. May block on the disk.
     */
    public QueueRead read(
            QueueIndex queue, long from, Limits limits, MessageFilter own, MessageSink sink) {
        if (!differ()) {
            return queue.read(
                    from,
                    limits,
                    own,
                    (offset, message) -> own.passes(message) && sink.accept(offset, message));
        }
        long[] end = {Long.MAX_VALUE};
        QueueRead read =
                queue.read(
                        from,
                        limits,
                        hash -> end[0] == Long.MAX_VALUE && (own.test(hash) || isWanted(hash)),
                        (offset, message) -> {
                            if (offset < end[0] && own.selects(message)) {
                                return sink.accept(offset, message);
                            }
                            end[0] = isWanted(message) ? Math.min(end[0], offset) : end[0];
                            return false;
                        });
        return new QueueRead(Math.min(read.nextOffset(), end[0]), read.count());
    }

    /**
     * Returns the filter for messages that were delivered before. It rejects only those that
     * another member wants instead, because RocketMQ's client acknowledges them unseen.
     */
    public MessageFilter ofRedeliveries(MessageFilter own) {
        return new MessageFilter() {
            @Override
            public boolean test(int tagsHash) {
                return true;
            }

            @Override
            public boolean passes(ByteBuffer message) {
                return !isWanted(message) || own.selects(message);
            }
        };
    }

    private boolean isWanted(int tagsHash) {
        return filters.stream().anyMatch(filter -> filter.test(tagsHash));
    }

    private boolean isWanted(ByteBuffer message) {
        return filters.stream().anyMatch(filter -> filter.selects(message));
    }

    /** Reports that a member's read could not advance. The alarm ends soon after the last call. */
    public void reportBlocked(String group, String topic, ReplicaAlarms alarms) {
        String members =
                examples.entrySet().stream()
                        .limit(DESCRIBED_MAX)
                        .map(each ->
                                "'%s' at %s"
                                        .formatted(
                                                Names.printable(
                                                        each.getValue().data().expression()),
                                                Names.printable(each.getKey())))
                        .collect(Collectors.joining(", "));
        String message =
                "The members of consumer group %s read topic %s with different filters: %s. A member waits at each message that only another one wants."
                        .formatted(group, topic, members);
        if (!examples.isEmpty()) {
            alarms.raise(new ReplicaAlarm(ALARM, group, 0, message), ALARM_MS);
        }
    }
}
