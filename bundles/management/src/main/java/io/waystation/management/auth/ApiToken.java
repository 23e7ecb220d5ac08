package io.waystation.management.auth;

import io.waystation.management.Role;

/**
 * A long-lived credential for the HTTP API, without its secret.
 *
 * @param createdMs the creation time, in epoch milliseconds
 */
public record ApiToken(String name, Role role, String createdBy, long createdMs) {
    /** The prefix of every API token's secret, which distinguishes it from a session token. */
    public static final String PREFIX = "wst_";
}
