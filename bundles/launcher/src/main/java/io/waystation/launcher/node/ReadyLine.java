package io.waystation.launcher.node;

import io.waystation.launcher.home.Role;

import java.util.Map;

/** The one line on standard output that scripts wait for. */
public final class ReadyLine {

    public static final String WORD = "READY ";

    private ReadyLine() {}

    /**
     * @param endpoints of the roles that run, in the order of {@link Role}; absent roles are absent
     *     from the line
     */
    public static String of(String nodeId, Map<Role, String> endpoints) {
        StringBuilder line = new StringBuilder(WORD).append("node=").append(nodeId);
        for (Role role : Role.values()) {
            String endpoint = endpoints.get(role);
            if (endpoint != null) {
                line.append(' ').append(role.word()).append('=').append(endpoint);
            }
        }
        return line.toString();
    }
}
