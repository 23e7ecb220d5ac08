package io.waystation.launcher.home;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What a node does, in the order of the READY line. */
public enum Role {
    NAMESERVER,
    BROKER,
    CONSOLE;

    /**
     * The word in {@code node.roles}, in a manifest's {@code Waystation-Role} and in the READY
     * line.
     */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Role> of(String word) {
        return Arrays.stream(values()).filter(role -> role.word().equals(word)).findFirst();
    }

    public static List<String> words() {
        return Arrays.stream(values()).map(Role::word).toList();
    }
}
