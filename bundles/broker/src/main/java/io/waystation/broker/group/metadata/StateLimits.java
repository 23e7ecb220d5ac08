package io.waystation.broker.group.metadata;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.state.GroupState;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Limits the amount of metadata that a group keeps on the heap. Only additions are refused, so a
 * store that already exceeds a limit keeps working. Only applied state is counted, so writes in
 * flight can exceed a limit. Each check returns a refusal, or null if the limit is not reached.
 * Confined to the group's executor.
 */
public final class StateLimits {
    static final int TOPICS_MAX = 100_000;
    static final int GROUPS_MAX = 50_000;
    static final int OFFSETS_MAX = GroupState.OFFSETS_MAX;

    /** The limit on the stored readers of other broker groups. */
    public static final int READERS_MAX = 1_000_000;

    /**
     * Extra capacity for retry and dead-letter topics, so that existing consumers can retry after
     * the topic limit is reached.
     */
    private static final int RETRY_TOPICS_RESERVED = 50_000;

    private static final long ALARM_MS = TimeUnit.MINUTES.toMillis(10);

    private static final String REMEDY = "Delete unused topics and consumer groups.";
    private static final SharedLimit TOPICS = new SharedLimit("topics", TOPICS_MAX, REMEDY);
    private static final SharedLimit GROUPS =
            new SharedLimit("consumer groups", GROUPS_MAX, REMEDY);
    private static final SharedLimit OFFSETS =
            new SharedLimit("consumer offsets", OFFSETS_MAX, REMEDY);

    private static final SharedLimit READERS =
            new SharedLimit("readers of other broker groups", READERS_MAX, REMEDY);

    private final GroupState state;
    private final ReplicaAlarms alarms;

    public StateLimits(GroupState state, ReplicaAlarms alarms) {
        this.state = state;
        this.alarms = alarms;
    }

    /** Raises an alarm for each limit that is nearly reached. */
    public void reportLimits() {
        TOPICS.report(state.topics().size(), alarms);
        GROUPS.report(state.groups().size(), alarms);
        OFFSETS.report(state.offsetCount(), alarms);
        READERS.report(state.readers().count(), alarms);
    }

    /** Returns whether a new reader of another broker group cannot be stored. */
    public static boolean isAtReaderLimit(GroupState state) {
        return state.readers().count() >= READERS_MAX;
    }

    @Nullable Refusal checkNewTopic(String name) {
        int reserved = Names.isRetry(name) || Names.isDeadLetter(name) ? RETRY_TOPICS_RESERVED : 0;
        return check(TOPICS.subject(), state.topics().size(), TOPICS_MAX + reserved);
    }

    @Nullable Refusal checkNewGroup() {
        return check(GROUPS.subject(), state.groups().size(), GROUPS_MAX);
    }

    @Nullable Refusal checkNewOffset() {
        return check(OFFSETS.subject(), state.offsetCount(), OFFSETS_MAX);
    }

    private @Nullable Refusal check(String subject, int count, int limit) {
        if (count < limit) {
            return null;
        }
        String message =
                "The broker group has reached its limit of %d %s. %s"
                        .formatted(limit, subject, REMEDY);
        // Raise an alarm in addition to refusing the request. Clients ignore the result of
        // heartbeats and of most offset commits, so the refusal alone could go unnoticed.
        alarms.raise(new ReplicaAlarm("METADATA_LIMIT", subject, count, message), ALARM_MS);
        return new Refusal(Refusal.Reason.INVALID, message);
    }
}
