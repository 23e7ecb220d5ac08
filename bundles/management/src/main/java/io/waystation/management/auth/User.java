package io.waystation.management.auth;

import io.waystation.management.Role;

/**
 * An account, as it is shown.
 *
 * @param isLocked whether no password is taken now, because too many were wrong
 */
public record User(String name, Role role, boolean isLocked) {}
