package io.waystation.broker.jms.request;

import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;

import org.jspecify.annotations.Nullable;

/**
 * The sender of a request.
 *
 * @param rights the rights of the authenticated client user; null while access control is disabled
 */
public record Caller(@Nullable ClientRights rights) {
    public static final Caller UNRESTRICTED = new Caller(null);

    /**
     * Checks that the caller has a permission on a destination. Temporary destinations need no
     * permission: anyone may reply to one, and only the connection that owns it may consume from
     * it.
     */
    public void require(Permission needed, JmsAddress address) {
        if (!may(needed, address)) {
            throw JmsError.SECURITY.exception(
                    "Client user %s lacks %s on %s".formatted(user(), needed, address));
        }
    }

    /** Returns whether {@link #require} would succeed. Thread-safe. */
    public boolean may(Permission needed, JmsAddress address) {
        return rights == null
                || rights.isAdministrator()
                || address.isTemporary()
                || rights.topics().ofJms(address.isQueue(), address.name()).includes(needed);
    }

    /** Returns whether the caller has every right, as all have without access control. */
    public boolean isAdministrator() {
        return rights == null || rights.isAdministrator();
    }

    /** Returns whether the caller may send to a permanent destination, or read it. */
    public boolean mayUse(JmsAddress address) {
        return rights == null
                || rights.isAdministrator()
                || rights.topics().ofJms(address.isQueue(), address.name()) != Permission.DENY;
    }

    public void requireAdministrator() {
        if (!isAdministrator()) {
            throw JmsError.SECURITY.exception("Client user " + user() + " is not an administrator");
        }
    }

    /** Returns the access key, or an empty string while access control is disabled. */
    public String user() {
        return rights == null ? "" : rights.accessKey();
    }

    /**
     * Returns whether this caller may use a connection or XA branch that was created by the given
     * user.
     */
    public boolean mayActFor(String owner) {
        return rights == null
                || rights.isAdministrator()
                || owner.isEmpty()
                || owner.equals(user());
    }
}
