package io.waystation.launcher.home;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The roles of a node, in the order in which the node lists them in the line starting with {@code
 * READY} that it prints after startup.
 */
public enum Role {
    NAMESERVER,
    BROKER,
    CONSOLE;

    /**
     * Returns the role's name as used in {@code node.roles}, the {@code Waystation-Role} manifest
     * header and the READY line.
     */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Role> of(String label) {
        return Arrays.stream(values()).filter(role -> role.label().equals(label)).findFirst();
    }

    public static List<String> labels() {
        return Arrays.stream(values()).map(Role::label).toList();
    }
}
