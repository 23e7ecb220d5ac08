package io.waystation.management.lifecycle.setup;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.settings.SiteWideSettings;
import io.waystation.management.recovery.backup.Backups;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Computes the setting changes that apply an operator's {@link NodeChoice} to a node.
 *
 * @param now all current settings of the node
 */
record NodePlan(Map<String, String> now) {

    static final String NODES = "cluster.nodes";
    static final String SECRET = "cluster.secret";
    static final String GROUPS = "broker.groups";
    static final String STRATEGY = "broker.strategy";
    static final String NAME_SERVERS = "nameserver.list";
    static final String EXCHANGES = "hazelcast.list";

    static final String NAME = "node.id";
    static final String ZONE = "node.zone";
    private static final String BIND = "bind.address";
    private static final String ADVERTISED = "advertised.address";
    private static final String CONSOLE = "console.address";
    private static final String EVERYWHERE = "0.0.0.0";

    /** The setting that a new cluster lowers, so that its single replica accepts messages. */
    private static final String MIN_IN_SYNC = "broker.minInSync";

    /** Returns the setup wizard choices that correspond to the node's current settings. */
    NodeChoice choice() {
        return new NodeChoice(of(NAME), of(ZONE), address(), of(STRATEGY), "");
    }

    boolean isStandalone() {
        return of(NODES).isEmpty();
    }

    void requireStandalone() {
        if (!isStandalone()) {
            throw Reason.INVALID.because(
                    "ALREADY_IN_CLUSTER", "This node already belongs to a cluster");
        }
    }

    String of(String key) {
        return now.getOrDefault(key, "");
    }

    private String address() {
        return of(ADVERTISED).isEmpty() ? of(BIND) : of(ADVERTISED);
    }

    /**
     * Computes the settings that must change.
     *
     * @param secret generates the secret of a new cluster
     * @return the new values, by key
     * @throws ManagementException INVALID if the choice cannot be applied
     */
    Map<String, String> changes(NodeChoice desired, Supplier<String> secret) {
        requireStandalone();
        Optional<Text> problem = ChoiceRules.problems(desired).values().stream().findFirst();
        if (problem.isPresent()) {
            throw new ManagementException(Reason.INVALID, problem.get());
        }
        Map<String, String> settings = new TreeMap<>();
        settings.put(NAME, desired.name());
        settings.put(ZONE, desired.zone());
        if (!desired.address().equals(address())) {
            settings.putAll(reachable(desired.address()));
        }
        if (desired.joins()) {
            settings.putAll(joined(desired, JoinToken.of(desired.joinToken())));
        } else if (!desired.strategy().equals(Backups.STRATEGY)) {
            settings.putAll(newCluster(desired, secret));
        }
        settings.entrySet().removeIf(each -> each.getValue().equals(of(each.getKey())));
        return settings;
    }

    /**
     * Returns the settings that make the node reachable at an address. The console keeps its
     * address, so that the browser can reconnect after the restart.
     */
    private Map<String, String> reachable(String address) {
        boolean isLocal = isLocal(address);
        // An operator who has bound the node to one network means to keep it off the others.
        String exposed = isLocal(of(BIND)) ? EVERYWHERE : of(BIND);
        return Map.of(
                BIND,
                isLocal ? address : exposed,
                ADVERTISED,
                isLocal ? "" : address,
                CONSOLE,
                of(CONSOLE).isEmpty() ? of(BIND) : of(CONSOLE));
    }

    static boolean isLocal(String address) {
        return address.equals("localhost") || address.equals("::1") || address.startsWith("127.");
    }

    /**
     * Returns the settings of a new one-node cluster. Other nodes can join it later without any
     * change on this node.
     */
    private Map<String, String> newCluster(NodeChoice desired, Supplier<String> secret) {
        if (desired.strategy().equalsIgnoreCase("raft")) {
            throw Reason.INVALID.because(
                    "RAFT_SINGLE_NODE",
                    "A raft group cannot grow from one node. Choose sync, and change to raft when"
                            + " the group has three replicas");
        }
        return Map.of(
                NODES,
                self(desired),
                NAME_SERVERS,
                endpoint(desired, "nameserver.port"),
                SECRET,
                of(SECRET).isEmpty() ? secret.get() : of(SECRET),
                GROUPS,
                of("broker.group") + "@" + desired.name(),
                STRATEGY,
                desired.strategy(),
                MIN_IN_SYNC,
                GroupOptions.AUTO);
    }

    private Map<String, String> joined(NodeChoice desired, JoinToken existing) {
        Map<String, String> settings = new TreeMap<>(existing.settings());
        settings.put(NODES, joined(existing.nodes(), self(desired)));
        settings.put(
                NAME_SERVERS, joined(existing.nameServers(), endpoint(desired, "nameserver.port")));
        settings.put(EXCHANGES, joined(existing.exchanges(), endpoint(desired, "hazelcast.port")));
        return settings;
    }

    private static String joined(List<String> existing, String own) {
        return String.join(
                ",", Stream.concat(existing.stream(), Stream.of(own)).distinct().toList());
    }

    private String self(NodeChoice desired) {
        return desired.name() + "@" + endpoint(desired, "transport.port");
    }

    /** Returns the advertised {@code host:port} for one of the node's port settings. */
    private String endpoint(NodeChoice desired, String port) {
        if (of(port).equals("0")) {
            throw Reason.INVALID.because(
                    "FIXED_PORT_REQUIRED", "{0} is 0: a cluster requires a fixed port", port);
        }
        String host = desired.address();
        String advertised = now.getOrDefault(port.replace(".port", ".advertisedPort"), "0");
        return (host.contains(":") ? "[" + host + "]" : host)
                + ":"
                + (advertised.equals("0") ? of(port) : advertised);
    }

    /**
     * Creates the token with which another node joins this cluster.
     *
     * @param voters the controller's voters, as {@code id@host:port}
     * @param names the names of all nodes
     */
    JoinToken joinToken(List<String> voters, List<String> names) {
        // Use an odd number of voters as seed nodes. The joining node discovers the other nodes
        // through them.
        List<String> first = voters.subList(0, (voters.size() - 1) | 1);
        List<String> ids =
                first.stream().map(node -> node.substring(0, node.indexOf('@'))).toList();
        Map<String, String> settings = new TreeMap<>();
        for (String key : List.of("cluster.name", SECRET, STRATEGY, "zone.networks")) {
            settings.put(key, of(key));
        }
        SiteWideSettings.KEYS.stream()
                .filter(now::containsKey)
                .forEach(key -> settings.put(key, of(key)));
        if (List.of("permissive", "enforcing").contains(of("tls.mode"))) {
            settings.put("tls.mode", of("tls.mode"));
        }
        if (of("access.anonymous").equals("true")) {
            settings.put("access.anonymous", "true");
        }
        // The only replica may move to the joining node.
        if (of(MIN_IN_SYNC).equals(GroupOptions.AUTO)) {
            settings.put(MIN_IN_SYNC, GroupOptions.AUTO);
        }
        settings.put("controller.voters", String.join(",", ids));
        // Assign every group to the first seed node, as a placeholder. The joining node needs only
        // the group names until an operator places replicas on that node.
        settings.put(
                GROUPS,
                String.join(
                        ",",
                        list(GROUPS).stream()
                                .map(group -> group.replaceAll("@.*", "@" + ids.getFirst()))
                                .toList()));
        return new JoinToken(settings, first, list(NAME_SERVERS), exchanges(), names, null);
    }

    private List<String> exchanges() {
        return of(EXCHANGES).isEmpty()
                ? list(NAME_SERVERS).stream()
                        .map(server -> server.replaceAll(":[0-9]+$", ":" + of("hazelcast.port")))
                        .toList()
                : list(EXCHANGES);
    }

    private List<String> list(String key) {
        List<String> parts = new ArrayList<>(List.of(of(key).split(",", -1)));
        parts.removeIf(String::isEmpty);
        return parts;
    }
}
