package io.waystation.management.lifecycle.setup;

import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.core.state.SecretFile;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The setup wizard: sets this node's name, zone, address and cluster membership on behalf of one
 * operator. Thread-safe.
 */
public final class NodeSetup {

    // The node's operating-system user may run SET_UP_NODE and INVITE_NODE. They only read or write
    // the settings file, which that user can access anyway.
    public static final Action SET_UP_NODE =
            Action.of("SET_UP_NODE", Role.ADMINISTRATOR)
                    .previewedBy(Role.ADMINISTRATOR)
                    .allowedForLocalUser();
    public static final Action INVITE_NODE =
            Action.of("INVITE_NODE", Role.ADMINISTRATOR).allowedForLocalUser();

    private final ActionContext context;
    private final Controller controller;
    private final LocalSettings settings;
    private final LocalNode self;
    private final Path data;
    private final NodeTls tls;
    private final IssuedTokens issued;

    public NodeSetup(
            ActionContext context,
            Controller controller,
            LocalSettings settings,
            LocalNode self,
            NodeTls tls,
            IssuedTokens issued) {
        this.issued = issued;
        this.tls = tls;
        this.context = context;
        this.controller = controller;
        this.settings = settings;
        this.self = self;
        this.data = self.data();
    }

    /** Returns whether the node is standalone, and so can still create or join a cluster. */
    public boolean isStandalone() {
        return self.isStandalone();
    }

    /** Returns the node's current setup. */
    public NodeChoice current() {
        return context.read(SET_UP_NODE, () -> plan().choice());
    }

    /** Returns the IPv4 addresses of this machine that other machines may be able to reach. */
    public List<String> networkAddresses() {
        return context.read(SET_UP_NODE, NetworkProbe::networkAddresses);
    }

    /**
     * Checks some of the wizard's inputs. Unlike {@link #apply}, it also resolves the address and
     * connects to the join token's cluster, which can take a few seconds.
     *
     * @return the cause and remedy of each failed check
     * @throws ManagementException INVALID if the node already belongs to a cluster
     */
    public Map<SetupCheck, Text> check(NodeChoice desired, Set<SetupCheck> checks) {
        return context.preview(
                SET_UP_NODE,
                () -> {
                    plan().requireStandalone();
                    Map<SetupCheck, Text> problems = ChoiceRules.problems(desired);
                    problems.keySet().retainAll(checks);
                    Set<SetupCheck> passed = new HashSet<>(checks);
                    passed.removeAll(problems.keySet());
                    if (desired.address().equals(plan().choice().address())) {
                        // The node already runs with this address.
                        passed.remove(SetupCheck.ADDRESS);
                    }
                    problems.putAll(NetworkProbe.problems(desired, passed));
                    return problems;
                });
    }

    Path data() {
        return data;
    }

    private NodePlan plan() {
        return new NodePlan(settings.read());
    }

    /**
     * Returns the settings that would change, by key, with the cluster secret masked.
     *
     * @throws ManagementException INVALID if the choice cannot be applied
     */
    public Map<String, String> preview(NodeChoice desired) {
        return context.preview(
                SET_UP_NODE,
                () -> {
                    Map<String, String> changes = new TreeMap<>(changes(desired));
                    changes.computeIfPresent(NodePlan.SECRET, (key, secret) -> "***");
                    ticket(desired).ifPresent(_ -> changes.put(NodePlan.SECRET, "***"));
                    return changes;
                });
    }

    private static Optional<Ticket> ticket(NodeChoice desired) {
        return Optional.of(desired)
                .filter(NodeChoice::joins)
                .map(choice -> JoinToken.of(choice.joinToken()).ticket());
    }

    private Map<String, String> changes(NodeChoice desired) {
        if (isStandalone()
                && desired.joins()
                && tls.isEnforced()
                && !plan().of("tls.mode").equals(TlsPolicy.ENFORCING.label())) {
            throw Reason.INVALID
                    .because(
                            "JOIN_ENFORCES_TLS",
                            "This node would enforce TLS on the whole cluster: run 'waystation tls"
                                    + " mode disabled' first. It then adopts the cluster's mode.")
                    .at("invitation");
        }
        return plan().changes(desired, SecretFile::random);
    }

    /**
     * Writes the settings for the node's next start, and creates the cluster CA unless the node is
     * joining a cluster. If that start fails, the node reverts to its previous settings and {@link
     * #refusal} returns the reason.
     *
     * @throws ManagementException INVALID if the choice cannot be applied; nothing is changed then
     */
    public void apply(NodeChoice desired) {
        context.change(
                SET_UP_NODE,
                new Change(desired.name(), self.id(), String.join(", ", preview(desired).keySet())),
                () -> {
                    if (isStandalone() && !desired.joins()) {
                        tls.admin().createAuthority();
                    }
                    Map<String, String> changes = new TreeMap<>(changes(desired));
                    ticket(desired)
                            .ifPresent(ticket ->
                                    changes.put(
                                            NodePlan.SECRET, ticket.redeem(desired.name(), data)));
                    Map<String, String> after = settings.change(changes);
                    if (desired.joins()) {
                        FormerStandaloneGroup.markPending(
                                data, new NodePlan(after).of("broker.group"));
                    }
                });
    }

    /**
     * Returns why the node failed to start with the settings that the wizard last wrote, or an
     * empty string if it started successfully.
     */
    public Text refusal() {
        return context.read(Nodes.SEE_NODES, settings::refusal);
    }

    /**
     * Returns a join token, which another node passes as its {@link NodeChoice#joinToken} to join
     * this cluster. Unlike those of {@link JoinTokens}, it contains the cluster secret, and is
     * valid until that is rotated.
     *
     * @throws ManagementException INVALID on a standalone node
     */
    public String createJoinToken() {
        return context.apply(
                INVITE_NODE, new Change("", "", ""), () -> joinToken(_ -> true).text());
    }

    /** Creates a join token whose seed nodes are among the selected voters. */
    JoinToken joinToken(Predicate<NodeId> isSeed) {
        ControllerView view = controller.view().orElseThrow(Controller::standaloneError);
        Map<String, String> addresses = self.addresses();
        List<String> voters =
                view.state().voters().nodes().stream()
                        .filter(isSeed)
                        .map(node -> node + "@" + addresses.get(node.value()))
                        .toList();
        Map<String, String> now = new TreeMap<>(settings.read());
        now.put(NodePlan.SECRET, issued.secret());
        return new NodePlan(now)
                .joinToken(voters, List.copyOf(addresses.keySet()))
                .updatedFrom(view.state().topology());
    }
}
