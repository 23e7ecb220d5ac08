package io.waystation.broker.remoting.session;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.state.GroupView;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.MessageEntry;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Makes running broadcast consumers start at the first message of a newly added queue. They store
 * their offsets locally, and would otherwise start at the end of the queue when they discover it.
 * Confined to the group's executor.
 */
public final class AddedQueues {
    private final GroupView view;
    private final ReplicaView replica;
    private final Sessions sessions;
    private final NodeClock clock;

    /**
     * The highest read queue count seen so far, keyed by topic id. Consumers already have offsets
     * in those queues.
     */
    private final Map<Integer, Integer> knownQueues = new HashMap<>();

    AddedQueues(GroupView view, ReplicaView replica, Sessions sessions, NodeClock clock) {
        this.view = view;
        this.replica = replica;
        this.sessions = sessions;
        this.clock = clock;
        view.topics().forEach(topic -> knownQueues.put(topic.number(), topic.readQueues()));
        view.deletions()
                .topics()
                .forEach((number, topic) -> knownQueues.put(number, topic.readQueues()));
    }

    /**
     * Registers an offset reset for each added queue. Must be called before the new routes are
     * published.
     */
    public void topicsChanged(
            Collection<TopicSettings> changed, Collection<TopicSettings> deleted) {
        for (TopicSettings topic : changed) {
            int known = knownQueues.getOrDefault(topic.number(), 0);
            knownQueues.put(topic.number(), Math.max(known, topic.readQueues()));
            if (topic.readQueues() > known && replica.isMaster()) {
                sessions.subscribers(topic.name()).forEach(group -> start(group, topic, known));
            }
        }
        if (!deleted.isEmpty()) {
            knownQueues
                    .keySet()
                    .removeIf(number -> !view.isLiveOrUndeletable(MessageEntry.queue(number, 0)));
        }
    }

    private void start(String group, TopicSettings topic, int firstAdded) {
        ConsumerSession session = sessions.consumers(group);
        if (session == null
                || !session.isBroadcasting()
                || !session.isPush()
                || sessions.resets().isFull()) {
            return;
        }
        for (int id = firstAdded; id < topic.readQueues(); id++) {
            PendingReset reset =
                    new PendingReset(
                            view.queue(topic, id).minOffset(),
                            PendingReset.Scope.ADDED_QUEUE,
                            session.members(),
                            clock);
            reset.committed();
            sessions.resets().put(group, topic.queue(id), reset);
        }
    }
}
