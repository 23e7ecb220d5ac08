package io.waystation.internal.call;

import io.waystation.spi.text.Text;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A deletion that can be undone.
 *
 * @param id tells several deletions of one name apart
 * @param name for a durable subscription, its topic and its name, joined by {@code /}
 * @param messages the messages that are still stored; for a consumer group, those it has not read
 * @param nameInUse whether the name was created again, in which case an undelete merges the two
 * @param brokerGroups the broker groups in which it is deleted; empty for JMS
 * @param rocketmqTopic the topic that a JMS destination was linked to, or empty. A link grants
 *     access, so an undelete does not restore it
 * @param problem the error that delays the undelete, or empty
 * @param purge whether only its messages were deleted
 */
public record DeletedObject(
        String id,
        Kind kind,
        String name,
        State state,
        long deletedAtMs,
        long expiresAtMs,
        long messages,
        boolean nameInUse,
        List<String> brokerGroups,
        String rocketmqTopic,
        Text problem,
        boolean purge) {

    /** What was deleted. */
    public enum Kind {
        TOPIC,
        GROUP,
        JMS_QUEUE,
        JMS_TOPIC,
        JMS_SUBSCRIPTION
    }

    /** The progress of an undelete. Only its result can be {@code RESTORED}. */
    public enum State {
        DELETED,
        RESTORING,
        RESTORED
    }

    /** Returns the id of the deletion at a position of a broker group's log. */
    public static String id(String brokerGroup, long position) {
        return brokerGroup + ":" + position;
    }

    /** Returns the log positions of a topic's or consumer group's deletion, by broker group. */
    public SortedMap<String, Long> positions() {
        SortedMap<String, Long> positions = new TreeMap<>();
        for (String part : partIds()) {
            int colon = part.lastIndexOf(':');
            positions.put(part.substring(0, colon), Long.valueOf(part.substring(colon + 1)));
        }
        return positions;
    }

    public DeletedObject restored() {
        return new DeletedObject(
                id,
                kind,
                name,
                State.RESTORED,
                deletedAtMs,
                expiresAtMs,
                messages,
                nameInUse,
                brokerGroups,
                rocketmqTopic,
                Text.EMPTY,
                purge);
    }

    /** Returns this deletion combined with its later part in another broker group. */
    public DeletedObject plus(DeletedObject part) {
        return new DeletedObject(
                id + "+" + part.id,
                kind,
                name,
                state == part.state ? state : State.DELETED,
                deletedAtMs,
                expiresAtMs,
                messages + part.messages,
                nameInUse || part.nameInUse,
                Stream.concat(brokerGroups.stream(), part.brokerGroups.stream()).toList(),
                rocketmqTopic,
                problem.isEmpty() ? part.problem : problem,
                purge);
    }

    /** Returns the ids of the parts that {@link #plus} has combined. */
    public List<String> partIds() {
        return List.of(id.split("\\+"));
    }
}
