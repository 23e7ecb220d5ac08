package io.waystation.management.cluster;

import io.waystation.controller.Configuration;
import io.waystation.controller.admin.ControllerView;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.state.Controller;
import io.waystation.spi.NodeId;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Lists and changes the controller's voters on behalf of one operator. Thread-safe. */
public final class Voters {

    public static final Action ADD_VOTER =
            Action.of("ADD_VOTER", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action REMOVE_VOTER =
            Action.of("REMOVE_VOTER", Role.OPERATOR).previewedBy(Role.VIEWER);

    /**
     * Timeout for a change of the controller's voters. Adding or removing one voter takes two to
     * three seconds.
     */
    private static final long CHANGE_NS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final ActionContext context;
    private final Controller controller;
    private final ClusterConfiguration configuration;
    private final LocalNode self;

    public Voters(
            ActionContext context,
            Controller controller,
            ClusterConfiguration configuration,
            LocalNode self) {
        this.context = context;
        this.controller = controller;
        this.configuration = configuration;
        this.self = self;
    }

    /** Returns the current and the desired voters. */
    @Endpoint(
            route = "GET /voters",
            action = "SEE_NODES",
            summary = "Lists the current and desired controller voters")
    public List<Voter> list() {
        return context.read(Nodes.SEE_NODES, () -> list(view()));
    }

    private static List<Voter> list(ControllerView view) {
        Set<String> voting = voting(view);
        Set<String> desired = desired(view);
        Set<String> all = new TreeSet<>(voting);
        all.addAll(desired);
        return all.stream()
                .map(node ->
                        new Voter(
                                node,
                                voting.contains(node),
                                desired.contains(node),
                                view.leader().value().equals(node)))
                .toList();
    }

    private static Set<String> voting(ControllerView view) {
        return names(view.state().voters().nodes());
    }

    private static Set<String> desired(ControllerView view) {
        List<NodeId> document = view.state().configuration().voters();
        return document.isEmpty() ? voting(view) : names(document);
    }

    private static Set<String> names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Previews adding nodes as voters. */
    @Endpoint(
            route = "GET /voters/{name}/add",
            action = "ADD_VOTER",
            summary = "Previews adding nodes as voters")
    public VoterChange previewAdd(List<String> nodes) {
        return context.preview(ADD_VOTER, () -> adding(view(), nodes));
    }

    /** Previews removing voters. */
    @Endpoint(
            route = "GET /voters/{name}/remove",
            action = "REMOVE_VOTER",
            summary = "Previews removing voters")
    public VoterChange previewRemove(List<String> nodes) {
        return context.preview(REMOVE_VOTER, () -> VoterChange.removing(desired(view()), nodes));
    }

    private VoterChange adding(ControllerView view, List<String> nodes) {
        return VoterChange.adding(self.nodeIds(), desired(view), nodes);
    }

    /**
     * Adds nodes as voters. The controller promotes them one at a time, each after it has caught up
     * with the controller's log. Blocks for a few seconds per node.
     *
     * @throws ManagementException INVALID if a precondition fails, CONFLICT if the configuration
     *     document was changed concurrently, FAILED on timeout
     */
    @Endpoint(
            route = "POST /voters/{name}/add",
            action = "ADD_VOTER",
            summary = "Adds nodes as voters, one at a time")
    public List<Voter> add(List<String> nodes) {
        return context.apply(
                ADD_VOTER,
                new Change(String.join(", ", nodes), "", "voter"),
                () -> execute(view -> adding(view, nodes)));
    }

    /**
     * Removes nodes from the controller's voters, one at a time.
     *
     * @throws ManagementException INVALID if a precondition fails, CONFLICT if the configuration
     *     document was changed concurrently, FAILED on timeout
     */
    @Endpoint(
            route = "POST /voters/{name}/remove",
            action = "REMOVE_VOTER",
            summary = "Removes voters, one at a time")
    public List<Voter> remove(List<String> nodes) {
        return context.apply(
                REMOVE_VOTER,
                new Change(String.join(", ", nodes), "voter", ""),
                () -> execute(view -> VoterChange.removing(desired(view), nodes)));
    }

    private List<Voter> execute(Function<ControllerView, VoterChange> plan) {
        ControllerView view = view();
        VoterChange planned = plan.apply(view);
        planned.check();
        configuration.changeFor(
                view, Configuration.VOTERS, Optional.of(String.join("+", planned.voters())));
        Set<String> desired = new TreeSet<>(planned.voters());
        view = Polling.until(this::view, now -> voting(now).equals(desired), CHANGE_NS_MAX);
        if (!voting(view).equals(desired)) {
            throw Reason.FAILED.because(
                    "VOTERS_PENDING",
                    "The voters are still {0}, not {1}; the controller keeps retrying",
                    String.join(", ", voting(view)),
                    String.join(", ", desired));
        }
        return list(view);
    }

    private ControllerView view() {
        return controller.view().orElseThrow(Controller::standaloneError);
    }
}
