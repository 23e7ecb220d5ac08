package io.waystation.launcher.node;

import io.waystation.launcher.home.Role;

import java.util.Map;

/** Formats the READY line, which a node prints to standard output and scripts wait for. */
public final class ReadyLine {

    public static final String PREFIX = "READY ";

    private ReadyLine() {}

    /**
     * Returns the READY line of a node.
     *
     * @param endpoints the endpoints of the running roles, which are printed in the order of {@link
     *     Role}
     */
    public static String of(String nodeId, Map<Role, String> endpoints) {
        StringBuilder line = new StringBuilder(PREFIX).append("node=").append(nodeId);
        for (Role role : Role.values()) {
            String endpoint = endpoints.get(role);
            if (endpoint != null) {
                line.append(' ').append(role.label()).append('=').append(endpoint);
            }
        }
        return line.toString();
    }
}
