package io.waystation.internal.access;

import java.util.Map;

/**
 * Access control rules for clients. Immutable.
 *
 * @param isOn whether the rules are enforced
 * @param users client users by access key
 */
public record AccessRules(boolean isOn, Map<String, ClientRights> users) {

    /** No users, and access control disabled. */
    public static final AccessRules NONE = new AccessRules(false, Map.of());

    public AccessRules {
        users = Map.copyOf(users);
    }
}
