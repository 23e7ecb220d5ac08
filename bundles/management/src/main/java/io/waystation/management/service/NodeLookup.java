package io.waystation.management.service;

import io.waystation.internal.topology.Topology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.feature.LocalNode;

import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Looks up this node's roles, its peers' addresses and the name servers from the currently
 * registered OSGi services. Thread-safe.
 */
record NodeLookup(Management.Settings settings, BundleContext context) {

    LocalNode self() {
        return new LocalNode(
                settings.node_id(),
                settings.node_zone(),
                List.of(settings.node_roles()),
                context.getBundle().getVersion().toString(),
                settings.cluster_name(),
                Path.of(settings.data_folder()),
                this::addresses);
    }

    /** Returns the addresses of all currently known nodes, by id. */
    private Map<String, String> addresses() {
        ServiceReference<NodeTransport> reference =
                context.getServiceReference(NodeTransport.class);
        NodeTransport transport = reference == null ? null : context.getService(reference);
        if (reference == null || transport == null) {
            return Map.of(settings.node_id(), "");
        }
        try {
            Map<String, String> addresses = new TreeMap<>();
            transport.nodes().forEach(node -> addresses.put(node.value(), transport.address(node)));
            return addresses;
        } finally {
            context.ungetService(reference);
        }
    }

    String nameServers(Topology topology) {
        if (settings.nameserver_list().length > 0) {
            return String.join(";", topology.nameServers(List.of(settings.nameserver_list())));
        }
        return services("nameserver").stream()
                .map(reference -> String.valueOf(reference.getProperty("waystation.endpoint")))
                .findFirst()
                .orElse("");
    }

    boolean areRolesRunning() {
        return Stream.of(settings.node_roles()).noneMatch(role -> services(role).isEmpty());
    }

    boolean isStopping() {
        return !matching("(waystation.stopping=true)").isEmpty();
    }

    /**
     * Returns the readiness services of a node role. A role keeps such an OSGi service registered
     * for as long as it is ready.
     */
    private List<ServiceReference<?>> services(String role) {
        return matching("(waystation.role=" + role + ")");
    }

    private List<ServiceReference<?>> matching(String filter) {
        try {
            ServiceReference<?>[] found = context.getAllServiceReferences(null, filter);
            return found == null ? List.of() : List.of(found);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
