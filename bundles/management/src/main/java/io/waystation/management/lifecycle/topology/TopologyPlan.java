package io.waystation.management.lifecycle.topology;

import io.waystation.management.ManagementException;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.stream.Stream;

/**
 * The steps of a topology change, as previewed or as performed. Immutable.
 *
 * @param obstacles the failed preconditions; empty if the change is possible
 */
public record TopologyPlan(List<Step> steps, List<Text> obstacles) {
    /**
     * The kinds of step. The names are part of the API, and are also the keys of the console's
     * translations.
     */
    public enum Kind {
        CREATE_GROUP("Create broker group %s with strategy %s."),
        MIN_IN_SYNC("Set minInSync to %s."),
        LISTEN("Node %s in zone %s listens on port %s."),
        REOPEN("The replicas of %s reopen one after another, and their clients reconnect."),
        ADD_TOPIC("Add topic %s to %s."),
        ADOPT_TOPICS(
                "The automatically created topics %s spread to %s, unless it is weaker than another"
                        + " group."),
        SKIP_TOPIC(
                "Skip topic %s: it is ordered or linked to JMS, or its permissions differ between"
                        + " groups."),
        COPY_GROUP("Create broker group %s on %s, with the strategy and options of %s."),
        KEEP_TOPICS(
                "JMS destinations and all other topics stay on their groups. Future topics use all"
                        + " groups."),
        MOVE_KEYS(
                "Warning: ordering keys of these topics move to other queues, so a new message can"
                        + " overtake an older one. If producers send by key, stop them and let"
                        + " consumers catch up first."),
        BALANCE_MASTERS("Balance the masters across the nodes."),
        DRAIN_GROUP("Broker group %s stops accepting messages."),
        AWAIT_CONSUMERS("Topic %s must be consumed first: %s."),
        DISCARD("Topic %s loses %s."),
        DELETE_TOPIC("Topic %s exists in no other group and is deleted."),
        UNCHECKED(
                "The messages of %s cannot be counted and are discarded, with any JMS destinations"
                        + " and XA transactions that it stores: %s."),
        DELETE_GROUP("Delete broker group %s. Its nodes keep the data in their quarantine."),
        MOVE_REPLICA("Copy %s to node %s, then remove it from node %s."),
        DROP_REPLICA("Remove %s from node %s without a replacement; replicas left: %s."),
        MOVE_VOTE("Node %s replaces node %s as a controller voter."),
        DROP_VOTE("Node %s stops voting without a replacement; voters left: %s."),
        REMOVE_NODE("Remove node %s from the cluster. Its name cannot be used again."),
        TAKE_OVER("A new machine joins with the token as node %s in zone %s."),
        REBUILD_REPLICA("It copies %s from the master."),
        REBUILD_VOTER("It becomes a controller voter."),
        REFUSE_FORMER("From then on, the cluster refuses the former machine of node %s."),
        NAME_SERVERS("Configure clients with the remaining name servers: %s"),
        SET("Set %s to %s."),
        RELEASE_SETTING(
                "At its next start, node %s replaces %s=%s with the weaker value in its settings"
                        + " file."),
        RESTART("Node %s hands over its masters and restarts.");

        private final String format;

        Kind(String format) {
            this.format = format;
        }

        public Step with(Object... arguments) {
            return new Step(
                    this,
                    Stream.of(arguments).map(Text::valueOf).toList(),
                    format.formatted(arguments));
        }
    }

    /**
     * One effect of the change.
     *
     * @param text the English sentence for the kind and its arguments
     */
    public record Step(Kind kind, List<Text> arguments, String text) {}

    public TopologyPlan {
        steps = List.copyOf(steps);
        obstacles = List.copyOf(obstacles);
    }

    /** Returns this plan, or throws INVALID with its failed preconditions. */
    public TopologyPlan checked() {
        ManagementException.requireNone(obstacles);
        return this;
    }
}
