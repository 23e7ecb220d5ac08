package io.waystation.management.setup;

import io.waystation.controller.ControllerView;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.state.Controller;
import io.waystation.management.state.LocalSettings;
import io.waystation.management.state.SecretFile;
import io.waystation.spi.tls.NodeTls;
import io.waystation.spi.tls.TlsPolicy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What this node is: its name, its place, its cluster; for one operator. Any thread. */
public final class NodeSetup {

    // Both only read or write the settings file, which the node's own user can do anyway.
    public static final Action SET_UP_NODE =
            Action.of("SET_UP_NODE", Role.ADMINISTRATOR)
                    .previewedBy(Role.ADMINISTRATOR)
                    .allowedForLocalUser();
    public static final Action INVITE_NODE =
            Action.of("INVITE_NODE", Role.ADMINISTRATOR).allowedForLocalUser();

    /** Settings that a refused change has left behind, with the reason above them. */
    private static final String REFUSED = "etc/waystation.properties.refused";

    private final ActionContext context;
    private final Controller controller;
    private final LocalSettings settings;
    private final Nodes.Self self;
    private final Path data;
    private final NodeTls tls;

    /**
     * @param data of this node
     */
    public NodeSetup(
            ActionContext context,
            Controller controller,
            LocalSettings settings,
            Nodes.Self self,
            Path data,
            NodeTls tls) {
        this.tls = tls;
        this.context = context;
        this.controller = controller;
        this.settings = settings;
        this.self = self;
        this.data = data;
    }

    /** Whether it can still be made part of a cluster. */
    public boolean isAlone() {
        return self.isStandalone();
    }

    /** What it is now. */
    public NodeChoice now() {
        return context.read(SET_UP_NODE, () -> plan().choice());
    }

    private NodePlan plan() {
        return new NodePlan(settings.read());
    }

    /**
     * The settings that would be changed, by key, but for secrets.
     *
     * @throws ManagementException INVALID when it cannot be
     */
    public Map<String, String> preview(NodeChoice wanted) {
        return context.preview(
                SET_UP_NODE,
                () -> {
                    Map<String, String> changes = new TreeMap<>(changes(wanted));
                    changes.computeIfPresent(NodePlan.SECRET, (key, secret) -> "***");
                    return changes;
                });
    }

    private Map<String, String> changes(NodeChoice wanted) {
        if (isAlone()
                && !wanted.invitation().isEmpty()
                && tls.isEnforced()
                && !plan().of("tls.mode").equals(TlsPolicy.ENFORCING.label())) {
            throw new ManagementException(
                    Reason.INVALID,
                    "This node would enforce TLS on the whole cluster: run 'waystation tls mode"
                            + " disabled' first. It then adopts the cluster's mode.");
        }
        return plan().changes(wanted, SecretFile::random);
    }

    /**
     * Creates the cluster CA unless the node joins a cluster, and writes the settings for the next
     * start. If that start fails, the node uses its previous settings and {@link #refusal} says
     * why.
     *
     * @throws ManagementException INVALID when it cannot be; nothing is changed then
     */
    public void apply(NodeChoice wanted) {
        context.change(
                SET_UP_NODE,
                new Change(wanted.name(), self.id(), String.join(", ", preview(wanted).keySet())),
                () -> {
                    if (isAlone() && wanted.invitation().isEmpty()) {
                        tls.admin().createAuthority();
                    }
                    Map<String, String> after = settings.change(changes(wanted));
                    if (!wanted.invitation().isEmpty()) {
                        FormerStandaloneGroup.note(data, new NodePlan(after).of("broker.group"));
                    }
                });
    }

    /** Why the node did not start with what was last written; empty: it did. */
    public String refusal() {
        return context.read(
                Nodes.SEE_NODES,
                () -> {
                    Path refused = data.resolveSibling(REFUSED);
                    try {
                        return Files.exists(refused)
                                ? Files.readAllLines(refused).getFirst().replaceFirst("^# ", "")
                                : "";
                    } catch (IOException e) {
                        throw new ManagementException(
                                Reason.FAILED, refused + " cannot be read: " + e, e);
                    }
                });
    }

    /**
     * A text with which another node joins the cluster of this one, as its {@link
     * NodeChoice#invitation}. The cluster's secret is in it.
     *
     * @throws ManagementException INVALID on a node that is alone
     */
    public String invite() {
        return context.apply(
                INVITE_NODE,
                new Change("", "", ""),
                () -> {
                    ControllerView view = controller.view().orElseThrow(Controller::alone);
                    Map<String, String> addresses = self.addresses();
                    List<String> voters =
                            view.state().voters().nodes().stream()
                                    .map(node -> node + "@" + addresses.get(node.value()))
                                    .toList();
                    return plan().invitation(voters, List.copyOf(addresses.keySet()))
                            .updatedFrom(view.state().topology())
                            .text();
                });
    }
}
