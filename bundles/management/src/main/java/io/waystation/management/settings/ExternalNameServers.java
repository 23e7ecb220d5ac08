package io.waystation.management.settings;

import io.waystation.management.ManagementException;
import io.waystation.management.connect.Requests;
import io.waystation.management.feature.LocalNode;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.state.LocalSettings;
import io.waystation.wire.net.Addresses;

import org.osgi.framework.BundleContext;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the addresses with which external clients are configured. Thread-safe; calls block. */
public final class ExternalNameServers {
    private static final String ADDRESS = "external.address";

    private final NodeCalls calls;
    private final LocalNode self;
    private final LocalSettings own;

    public ExternalNameServers(NodeCalls calls, LocalNode self, BundleContext container) {
        this.calls = calls;
        this.self = self;
        own = new LocalSettings(container);
    }

    /**
     * Returns the {@code host:port} of each responding name server, joined by {@code ;}. It is
     * empty if this node has no external address.
     */
    public String find() {
        if (own.inEffect().getOrDefault(ADDRESS, "").isEmpty()) {
            return "";
        }
        return Requests.map(List.copyOf(self.addresses().keySet()), this::addressOf).stream()
                .filter(address -> !address.isEmpty())
                .distinct()
                .collect(Collectors.joining(";"));
    }

    private String addressOf(String node) {
        try {
            Map<String, String> settings = calls.call(node, SettingsAgent.READ, "").effective();
            String host = settings.getOrDefault(ADDRESS, "");
            int port = Integer.parseInt(settings.getOrDefault("external.port", "0"));
            boolean isNameServer = settings.getOrDefault("node.roles", "").contains("nameserver");
            return isNameServer && !host.isEmpty() && port != 0 ? Addresses.format(host, port) : "";
        } catch (ManagementException unreachable) {
            return "";
        }
    }
}
