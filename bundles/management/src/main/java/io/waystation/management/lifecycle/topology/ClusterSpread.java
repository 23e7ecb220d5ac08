package io.waystation.management.lifecycle.topology;

import io.waystation.management.Action;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Set;

/**
 * Spreads selected topics over three broker groups on behalf of one operator, so that RocketMQ's
 * clients can retry a send on another master. Thread-safe.
 */
public final class ClusterSpread {
    public static final Action SPREAD_CLUSTER =
            Action.of("SPREAD_CLUSTER", Role.OPERATOR).previewedBy(Role.VIEWER);

    private final TopologyAccess access;
    private final Cluster cluster;
    private final Topics allTopics;
    private final Nodes nodes;
    private final SpreadMirroring mirroring;

    public ClusterSpread(
            TopologyAccess access,
            Cluster cluster,
            Topics allTopics,
            Nodes nodes,
            SpreadMirroring mirroring) {
        this.access = access;
        this.cluster = cluster;
        this.allTopics = allTopics;
        this.nodes = nodes;
        this.mirroring = mirroring;
    }

    @Endpoint(
            route = "GET /cluster/spread/topics",
            action = "SPREAD_CLUSTER",
            summary = "Lists the topics that can be spread over more broker groups.")
    public List<String> candidates() {
        return access.context().preview(SPREAD_CLUSTER, () -> plan().candidates());
    }

    @Endpoint(
            route = "GET /cluster/spread",
            action = "SPREAD_CLUSTER",
            summary = "Previews spreading the selected topics over three broker groups.")
    public TopologyPlan preview(@Default("") Set<String> topics) {
        return access.context().preview(SPREAD_CLUSTER, () -> describe(plan(), topics));
    }

    /**
     * Creates the missing groups, adds the topics to them and balances the masters. Idempotent: a
     * second call continues an interrupted one.
     *
     * @throws ManagementException INVALID or NOT_FOUND, before any change, if a precondition fails
     */
    @Endpoint(
            route = "POST /cluster/spread",
            action = "SPREAD_CLUSTER",
            summary =
                    "Creates broker groups until there are three, and adds the selected topics to"
                            + " them. This moves their ordering keys.")
    public TopologyPlan spread(@Default("") Set<String> topics) {
        return access.context()
                .apply(
                        SPREAD_CLUSTER,
                        new Change("cluster", "", "topics=" + topics.size()),
                        () -> run(plan(), topics));
    }

    private TopologyPlan run(SpreadPlan plan, Set<String> topics) {
        TopologyPlan steps = describe(plan, topics).checked();
        if (!plan.newGroups().isEmpty()) {
            plan.placement().pin(cluster.admin());
        }
        for (String group : plan.newGroups()) {
            TopologyPlan _ = plan.creation(group).submit(access);
        }
        plan.newGroups().forEach(access::awaitCreated);
        TopologyAccess.await(
                () -> mirroring.covers(plan.targets()),
                Text.of(
                        "SPREAD_NOT_MIRRORED",
                        "The other site does not mirror every broker group yet. Spread the topics"
                                + " again when it does"));
        topics.forEach(topic -> allTopics.spread(topic, plan.groupsOf(topic)));
        nodes.balance(_ -> {});
        return steps;
    }

    private TopologyPlan describe(SpreadPlan plan, Set<String> topics) {
        return plan.describe(topics, nodes.previewBalance().isEmpty());
    }

    private SpreadPlan plan() {
        if (!mirroring.isUniform()) {
            throw Reason.INVALID.because(
                    "SPREAD_CHANGES_MIRRORING",
                    "Spreading could change how messages are mirrored: this site is not the default"
                            + " primary of all broker groups, or some have their own site settings."
                            + " Create the groups and choose those of each topic separately");
        }
        return new SpreadPlan(access, cluster, new JmsManagement(access.context(), cluster));
    }
}
