package io.waystation.broker.acl;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The client user who last proved its identity on a connection. Clients choose their group names
 * and ids freely, so whatever the broker sends to a connection that it has found by such a name
 * must be permitted to this user. Thread-safe.
 */
public final class ChannelUser {
    private final ClientAccess access;
    private volatile Proof proof = new Proof("", "");

    /** The secret key is empty for a certificate, which the connection itself keeps checking. */
    private record Proof(String accessKey, String secretKey) {}

    private ChannelUser(ClientAccess access) {
        this.access = access;
    }

    /** Returns the user of a connection, which is anonymous at first. Call it on its I/O thread. */
    static ChannelUser attachTo(RemotingChannel channel, ClientAccess access) {
        if (channel.attribute(ChannelUser.class) == null) {
            channel.attach(ChannelUser.class, new ChannelUser(access));
        }
        return of(channel);
    }

    /** Returns the user of a connection from which a request has passed the {@link AccessGate}. */
    public static ChannelUser of(RemotingChannel channel) {
        return Objects.requireNonNull(channel.attribute(ChannelUser.class));
    }

    void proved(String accessKey, String secretKey) {
        if (!proof.accessKey.equals(accessKey) || !proof.secretKey.equals(secretKey)) {
            proof = new Proof(accessKey, secretKey);
        }
    }

    /** Returns the access key; empty while access control is off, or if the key was revoked. */
    public String name() {
        AccessRules rules = access.rules();
        ClientRights user = rules.isOn() ? rightsIn(rules) : null;
        return user == null ? "" : user.accessKey();
    }

    /** Returns whether the connection may get what is meant for the given user. */
    public boolean mayActAs(String accessKey) {
        return !access.rules().isOn() || name().equals(accessKey);
    }

    /** Returns why the user lacks a permission on a topic now, or an empty string if it has it. */
    public String denial(Permission needed, String topic) {
        AccessRules rules = access.rules();
        if (!rules.isOn()) {
            return "";
        }
        ClientRights user = rightsIn(rules);
        if (user == null) {
            return "the client has no valid access key";
        }
        return user.isAdministrator() ? "" : RequestPermissions.checkTopic(user, topic, needed);
    }

    private @Nullable ClientRights rightsIn(AccessRules rules) {
        Proof last = proof;
        ClientRights user = rules.users().get(last.accessKey);
        boolean isValid =
                user != null
                        && (last.secretKey.isEmpty()
                                || last.secretKey.equals(user.secretKey())
                                || access.otherSecretKeys(last.accessKey).contains(last.secretKey));
        return isValid ? user : null;
    }
}
