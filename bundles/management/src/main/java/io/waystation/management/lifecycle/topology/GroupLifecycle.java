package io.waystation.management.lifecycle.topology;

import io.waystation.controller.TopologyChange;
import io.waystation.internal.call.None;
import io.waystation.internal.call.TopicCalls;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.lifecycle.topology.TopologyPlan.Kind;
import io.waystation.management.lifecycle.topology.TopologyPlan.Step;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.jms.JmsManagement;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Creates, moves and deletes broker groups on behalf of one operator. Thread-safe. If a
 * precondition of a change fails, the method throws INVALID. The change's preview lists the same
 * failed preconditions.
 */
public final class GroupLifecycle {
    public static final Action CREATE_BROKER_GROUP =
            Action.of("CREATE_BROKER_GROUP", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action SPREAD_TOPICS =
            Action.of("SPREAD_TOPICS", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action MOVE_GROUP_PORT =
            Action.of("MOVE_GROUP_PORT", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action DELETE_BROKER_GROUP =
            Action.of("DELETE_BROKER_GROUP", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();
    public static final Action RESUME_BROKER_GROUP =
            Action.of("RESUME_BROKER_GROUP", Role.OPERATOR);

    private final TopologyAccess access;
    private final ActionContext context;
    private final Cluster cluster;
    private final Topics topics;
    private final OperationRunner runner;

    public GroupLifecycle(
            TopologyAccess access, Cluster cluster, Topics topics, OperationRunner runner) {
        this.access = access;
        this.context = access.context();
        this.cluster = cluster;
        this.topics = topics;
        this.runner = runner;
    }

    @Endpoint(
            route = "GET /replication-strategies",
            action = "CREATE_BROKER_GROUP",
            summary = "Lists the strategies that a new broker group can use, with their nodes.")
    public List<InstalledStrategy> strategies() {
        return context.preview(
                CREATE_BROKER_GROUP, () -> InstalledStrategy.list(access, access.state()));
    }

    /** Proposes a name for a new broker group. */
    public String freeName() {
        return context.preview(
                CREATE_BROKER_GROUP, () -> GroupPlacement.freeName(access.state(), Set.of()));
    }

    @Endpoint(
            route = "GET /broker-groups/{name}/create",
            action = "CREATE_BROKER_GROUP",
            summary = "Previews a new broker group.")
    public TopologyPlan previewCreate(
            String name,
            @Default("") List<String> members,
            @Default("sync") String strategy,
            @Default("0") int port) {
        return context.preview(
                CREATE_BROKER_GROUP,
                () ->
                        withAdoptedTopics(
                                placement().create(name, members, strategy, port).plan(), name));
    }

    /** Adds the topics that the brokers copy to a new group on their own. */
    private TopologyPlan withAdoptedTopics(TopologyPlan plan, String name) {
        Set<String> adopted = new TreeSet<>();
        cluster.callAll(TopicCalls.AUTOMATIC, None.NONE)
                .responses()
                .values()
                .forEach(each -> adopted.addAll(each.names()));
        adopted.removeIf(topic -> !Topic.isUserTopic(topic));
        if (adopted.isEmpty()) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        steps.add(Kind.ADOPT_TOPICS.with(String.join(", ", adopted), name));
        steps.add(Kind.MOVE_KEYS.with());
        return new TopologyPlan(steps, plan.obstacles());
    }

    @Endpoint(
            route = "POST /broker-groups/{name}/create",
            action = "CREATE_BROKER_GROUP",
            summary =
                    "Creates a broker group and waits for its master. Omitted members and port are"
                            + " chosen automatically.")
    public TopologyPlan create(
            String name,
            @Default("") List<String> members,
            @Default("sync") String strategy,
            @Default("0") int port) {
        return context.apply(
                CREATE_BROKER_GROUP,
                new Change(
                        name,
                        "",
                        "members=%s strategy=%s port=%d".formatted(members, strategy, port)),
                () -> {
                    TopologyPlan plan =
                            placement().create(name, members, strategy, port).submit(access);
                    access.awaitCreated(name);
                    return plan;
                });
    }

    /**
     * Creates this site's copy of a group that the other disaster-recovery site has. It gets the
     * default placement and the strategy of this site's first group, because each site has its own
     * nodes and zones. Does not wait for its master. A failed precondition is not audited, because
     * the caller retries.
     */
    public void createCopy(String name) {
        String strategy =
                TopologyReport.of(access.state(), access::isReachable).groups().stream()
                        .map(TopologyReport.GroupEntry::strategy)
                        .filter(each -> !each.equals("single"))
                        .findFirst()
                        .orElse("sync");
        PlannedChange change =
                context.preview(
                        CREATE_BROKER_GROUP,
                        () -> placement().create(name, List.of(), strategy, 0));
        TopologyPlan unusedPlan = change.plan().checked();
        TopologyPlan _ =
                context.apply(
                        CREATE_BROKER_GROUP,
                        new Change(name, "", "strategy=" + strategy + ", to follow the other site"),
                        () -> change.submit(access));
    }

    @Endpoint(
            route = "GET /broker-groups/{name}/spread-topics",
            action = "SPREAD_TOPICS",
            summary = "Lists the topics that a broker group lacks.")
    public TopologyPlan previewSpreadTopics(String name) {
        return context.preview(SPREAD_TOPICS, () -> expansion(name).plan());
    }

    @Endpoint(
            route = "POST /broker-groups/{name}/spread-topics",
            action = "SPREAD_TOPICS",
            summary = "Adds all unordered topics to a broker group.")
    public TopologyPlan spreadTopics(String name) {
        return context.apply(
                SPREAD_TOPICS, new Change(name, "", "all topics"), () -> expansion(name).run());
    }

    @Endpoint(
            route = "GET /broker-groups/{name}/move-port",
            action = "MOVE_GROUP_PORT",
            summary = "Previews moving a broker group to another port.")
    public TopologyPlan previewMovePort(String name, @Default("0") int port) {
        return context.preview(MOVE_GROUP_PORT, () -> placement().move(name, port).plan());
    }

    @Endpoint(
            route = "POST /broker-groups/{name}/move-port",
            action = "MOVE_GROUP_PORT",
            summary = "Starts moving a broker group to another port; 0 chooses a free one.")
    public TopologyPlan movePort(String name, @Default("0") int port) {
        return context.apply(
                MOVE_GROUP_PORT,
                new Change(name, "", "port=" + (port == 0 ? "automatic" : port)),
                () -> placement().move(name, port).submit(access));
    }

    @Endpoint(
            route = "GET /broker-groups/{name}/delete",
            action = "DELETE_BROKER_GROUP",
            summary = "Previews deleting a broker group.")
    public TopologyPlan previewDelete(String name, @Default("false") boolean force) {
        return context.preview(DELETE_BROKER_GROUP, () -> deletion(name, force).preview());
    }

    @Endpoint(
            route = "POST /broker-groups/{name}/delete",
            action = "DELETE_BROKER_GROUP",
            summary =
                    "Drains and deletes a broker group. Responds with 409 while it has unconsumed"
                            + " messages, unless forced, and deletes it once they are consumed.")
    public TopologyPlan delete(String name, @Default("false") boolean force) {
        return context.apply(
                DELETE_BROKER_GROUP,
                new Change(name, "", "force=" + force),
                () -> deletion(name, force).run(runner));
    }

    @Endpoint(
            route = "POST /broker-groups/{name}/resume",
            action = "RESUME_BROKER_GROUP",
            summary = "Lets a draining broker group accept messages again.")
    public void resume(String name) {
        context.change(
                RESUME_BROKER_GROUP,
                new Change(name, "draining", ""),
                () -> {
                    access.submit(new TopologyChange.SetDraining(definition(name).name(), false));
                    runner.ledger()
                            .markCancelled(OperationType.GROUP_DELETION, name, context.user());
                });
    }

    private GroupDefinition definition(String name) {
        return TopologyAccess.group(access.state(), name);
    }

    private GroupPlacement placement() {
        return new GroupPlacement(access, access.state());
    }

    private TopicExpansion expansion(String name) {
        return new TopicExpansion(
                cluster, topics, new JmsManagement(context, cluster), definition(name));
    }

    GroupDeletion deletion(String name, boolean force) {
        return new GroupDeletion(access, cluster, topics, name, force);
    }
}
