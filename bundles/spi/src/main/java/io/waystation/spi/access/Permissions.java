package io.waystation.spi.access;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Permissions on topics or consumer groups, by name. Immutable. */
public final class Permissions {

    /** The wildcard: a prefix match at the end of a name, or the default by itself. */
    public static final String ANY = "*";

    private final Map<String, Permission> byName = new HashMap<>();

    /** The longest first. */
    private final List<Beginning> byBeginning;

    private record Beginning(String text, Permission permission) {}

    /**
     * @param permissions by name or {@code prefix*}. An exact name wins, then the longest prefix;
     *     without a match, access is denied
     */
    public Permissions(Map<String, Permission> permissions) {
        permissions.forEach(
                (name, permission) -> {
                    if (!name.endsWith(ANY)) {
                        byName.put(name, permission);
                    }
                });
        byBeginning =
                permissions.entrySet().stream()
                        .filter(entry -> entry.getKey().endsWith(ANY))
                        .map(
                                entry ->
                                        new Beginning(
                                                entry.getKey()
                                                        .substring(0, entry.getKey().length() - 1),
                                                entry.getValue()))
                        .sorted(
                                Comparator.comparingInt((Beginning each) -> each.text.length())
                                        .reversed())
                        .toList();
    }

    public Permission of(String name) {
        Permission exact = byName.get(name);
        if (exact != null) {
            return exact;
        }
        for (Beginning beginning : byBeginning) {
            if (name.startsWith(beginning.text)) {
                return beginning.permission;
            }
        }
        return Permission.DENY;
    }
}
