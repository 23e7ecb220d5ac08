package io.waystation.management.auth;

import io.waystation.management.Role;

/**
 * An account as displayed to administrators, without its secrets.
 *
 * @param isLocked whether sign-in is currently locked after too many failed attempts
 */
public record User(String name, Role role, boolean isLocked) {}
