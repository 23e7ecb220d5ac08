package io.waystation.management.auth;

import io.waystation.management.Role;

/**
 * A long-lived credential for the HTTP API, without its secret.
 *
 * @param createdMs milliseconds since 1970
 */
public record ApiToken(String name, Role role, String createdBy, long createdMs) {
    /** Begins every secret, and distinguishes it from the token of a session. */
    public static final String PREFIX = "wst_";
}
