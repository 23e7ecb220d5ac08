package io.waystation.management.setup;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.backup.Backups;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The settings that make a node what an operator wants it to be.
 *
 * @param now all settings of the node
 */
record NodePlan(Map<String, String> now) {

    static final String NODES = "cluster.nodes";
    static final String SECRET = "cluster.secret";
    static final String GROUPS = "broker.groups";
    static final String STRATEGY = "broker.strategy";
    static final String NAME_SERVERS = "nameserver.list";
    static final String EXCHANGES = "hazelcast.list";

    private static final String NAME = "node.id";
    private static final String ZONE = "node.zone";
    private static final String BIND = "bind.address";
    private static final String ADVERTISED = "advertised.address";
    private static final String CONSOLE = "console.address";
    private static final String EVERYWHERE = "0.0.0.0";

    /** Of a group that begins with one replica: it takes messages at once. */
    private static final String MIN_IN_SYNC = "broker.minInSync";

    /** What the node is now. */
    NodeChoice choice() {
        return new NodeChoice(of(NAME), of(ZONE), address(), of(STRATEGY), "");
    }

    boolean isAlone() {
        return of(NODES).isEmpty();
    }

    String of(String key) {
        return now.getOrDefault(key, "");
    }

    private String address() {
        return of(ADVERTISED).isEmpty() ? of(BIND) : of(ADVERTISED);
    }

    /**
     * @param secret of a cluster that begins
     * @return those that become others, by key
     * @throws ManagementException INVALID when it cannot be
     */
    Map<String, String> changes(NodeChoice wanted, Supplier<String> secret) {
        if (!isAlone()) {
            throw invalid("This node already belongs to a cluster");
        }
        Map<String, String> settings = new TreeMap<>();
        settings.put(NAME, wanted.name());
        settings.put(ZONE, wanted.zone());
        if (!wanted.address().equals(address())) {
            settings.putAll(reachable(wanted.address()));
        }
        if (!wanted.invitation().isEmpty()) {
            settings.putAll(joined(wanted, Invitation.of(wanted.invitation())));
        } else if (!wanted.strategy().equals(Backups.STRATEGY)) {
            settings.putAll(begun(wanted, secret));
        }
        settings.entrySet().removeIf(each -> each.getValue().equals(of(each.getKey())));
        return settings;
    }

    /** The console stays where it is: the page that asks for this is to come back. */
    private Map<String, String> reachable(String address) {
        boolean isLocal = isLocal(address);
        return Map.of(
                BIND,
                isLocal ? address : EVERYWHERE,
                ADVERTISED,
                isLocal ? "" : address,
                CONSOLE,
                of(CONSOLE).isEmpty() ? of(BIND) : of(CONSOLE));
    }

    static boolean isLocal(String address) {
        return address.equals("localhost") || address.equals("::1") || address.startsWith("127.");
    }

    /** Others can join it later, without a change on this node. */
    private Map<String, String> begun(NodeChoice wanted, Supplier<String> secret) {
        if (wanted.strategy().equalsIgnoreCase("raft")) {
            throw invalid(
                    "A raft group cannot grow from one node. Choose sync, and change to raft when"
                            + " the group has three replicas");
        }
        return Map.of(
                NODES,
                self(wanted),
                NAME_SERVERS,
                at(wanted, "nameserver.port"),
                SECRET,
                of(SECRET).isEmpty() ? secret.get() : of(SECRET),
                GROUPS,
                of("broker.group") + "@" + wanted.name(),
                STRATEGY,
                wanted.strategy(),
                MIN_IN_SYNC,
                "1");
    }

    private Map<String, String> joined(NodeChoice wanted, Invitation there) {
        if (there.names().contains(wanted.name())) {
            throw invalid("Node " + wanted.name() + " already exists; choose another name");
        }
        if (isLocal(wanted.address()) && !there.nodes().stream().allMatch(NodePlan::isLocalNode)) {
            throw invalid(
                    "Other machines cannot reach "
                            + wanted.address()
                            + ": enter this node's network address");
        }
        Map<String, String> settings = new TreeMap<>(there.settings());
        settings.put(NODES, joined(there.nodes(), self(wanted)));
        settings.put(NAME_SERVERS, joined(there.nameServers(), at(wanted, "nameserver.port")));
        settings.put(EXCHANGES, joined(there.exchanges(), at(wanted, "hazelcast.port")));
        return settings;
    }

    private static boolean isLocalNode(String node) {
        return isLocal(node.substring(node.indexOf('@') + 1));
    }

    private static String joined(List<String> there, String own) {
        return String.join(",", Stream.concat(there.stream(), Stream.of(own)).toList());
    }

    private String self(NodeChoice wanted) {
        return wanted.name() + "@" + at(wanted, "transport.port");
    }

    /** One of its ports, as others reach it. */
    private String at(NodeChoice wanted, String port) {
        if (of(port).equals("0")) {
            throw invalid(port + " is 0: a cluster requires a fixed port");
        }
        String host = wanted.address();
        String advertised = now.getOrDefault(port.replace(".port", ".advertisedPort"), "0");
        return (host.contains(":") ? "[" + host + "]" : host)
                + ":"
                + (advertised.equals("0") ? of(port) : advertised);
    }

    /**
     * What another node has to know to join.
     *
     * @param voters of the controller, {@code id@host:port}
     * @param names of all nodes
     */
    Invitation invitation(List<String> voters, List<String> names) {
        // One, three or five begin to be asked, and tell of the others.
        List<String> first = voters.subList(0, (voters.size() - 1) | 1);
        List<String> ids =
                first.stream().map(node -> node.substring(0, node.indexOf('@'))).toList();
        Map<String, String> settings = new TreeMap<>();
        for (String key : List.of("cluster.name", SECRET, STRATEGY, MIN_IN_SYNC, "zone.networks")) {
            settings.put(key, of(key));
        }
        if (List.of("permissive", "enforcing").contains(of("tls.mode"))) {
            settings.put("tls.mode", of("tls.mode"));
        }
        settings.put("controller.voters", String.join(",", ids));
        // It gets replicas by command; until then it has to know the groups alone.
        settings.put(
                GROUPS,
                String.join(
                        ",",
                        list(GROUPS).stream()
                                .map(group -> group.replaceAll("@.*", "@" + ids.getFirst()))
                                .toList()));
        return new Invitation(settings, first, list(NAME_SERVERS), exchanges(), names);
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

    private static ManagementException invalid(String why) {
        return new ManagementException(Reason.INVALID, why);
    }
}
