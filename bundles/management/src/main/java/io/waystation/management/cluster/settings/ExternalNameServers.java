package io.waystation.management.cluster.settings;

import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.wire.net.Addresses;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the addresses with which external clients are configured. Thread-safe; calls block. */
public final class ExternalNameServers {
    private static final String ADDRESS = "external.address";

    private final NodeCalls calls;
    private final LocalNode self;
    private final LocalSettings own;

    public ExternalNameServers(NodeCalls calls, LocalNode self, LocalSettings own) {
        this.calls = calls;
        this.self = self;
        this.own = own;
    }

    /**
     * Returns the {@code host:port} of each responding name server, joined by {@code ;}. It is
     * empty if this node has no external address.
     */
    public String find() {
        return join(byNode());
    }

    /** Returns the addresses of {@link #find} by node. */
    public Map<String, String> byNode() {
        Map<String, String> found = new TreeMap<>();
        if (!own.inEffect().getOrDefault(ADDRESS, "").isEmpty()) {
            calls.callAll(self.addresses().keySet(), SettingsAgent.READ, "")
                    .responses()
                    .forEach((node, snapshot) -> found.put(node, addressIn(snapshot.effective())));
        }
        found.values().removeIf(String::isEmpty);
        return found;
    }

    /** Joins the distinct addresses of {@link #byNode} by {@code ;}. */
    public static String join(Map<String, String> addresses) {
        return addresses.values().stream().distinct().collect(Collectors.joining(";"));
    }

    private static String addressIn(Map<String, String> settings) {
        String host = settings.getOrDefault(ADDRESS, "");
        int port = Integer.parseInt(settings.getOrDefault("external.port", "0"));
        boolean isNameServer = settings.getOrDefault("node.roles", "").contains("nameserver");
        return isNameServer && !host.isEmpty() && port != 0 ? Addresses.format(host, port) : "";
    }
}
