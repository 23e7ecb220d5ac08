package io.waystation.broker.acl;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientRights;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.SofaMqSignature;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** Identifies the sender of a request that has RocketMQ's or SOFAMQ's signature. Stateless. */
public final class RequestSignatures {
    private RequestSignatures() {}

    /** Returns the unverified access key of a request, or null if it has none. */
    public static @Nullable String accessKeyOf(RemotingCommand request) {
        String accessKey = Credentials.accessKeyOf(request);
        return accessKey == null ? SofaMqSignature.accessKeyOf(request) : accessKey;
    }

    /**
     * Returns the user of the connection's certificate, or else the unverified access key of the
     * request, or null if there is neither.
     */
    public static @Nullable String senderOf(String certificateUser, RemotingCommand request) {
        return certificateUser.isEmpty() ? accessKeyOf(request) : certificateUser;
    }

    /** Returns whether a request that has an access key is signed in SOFAMQ's form. */
    static boolean isSofaMq(RemotingCommand request) {
        return Credentials.accessKeyOf(request) == null;
    }

    /**
     * Returns the user of the connection's certificate, or else the access key of a request with a
     * valid signature, or else an empty string.
     */
    public static String verifiedUser(
            RemotingChannel channel, RemotingCommand request, ClientAccess access) {
        if (!channel.certificateUser().isEmpty()) {
            return channel.certificateUser();
        }
        String key = Objects.requireNonNullElse(accessKeyOf(request), "");
        ClientRights user = access.rules().users().get(key);
        return user != null && isSignedBy(user, request, access) ? key : "";
    }

    /** Returns whether a user has signed the request, in a form that the cluster accepts. */
    public static boolean isSignedBy(
            ClientRights user, RemotingCommand request, ClientAccess access) {
        return signingKey(user, request, access) != null;
    }

    /** Returns the user's secret key that has signed the request, or null if no valid one has. */
    static @Nullable String signingKey(
            ClientRights user, RemotingCommand request, ClientAccess access) {
        if (isSofaMq(request) && !access.acceptsSofaMqSignature()) {
            return null;
        }
        if (isSignedWith(user.accessKey(), user.secretKey(), request)) {
            return user.secretKey();
        }
        for (String secretKey : access.otherSecretKeys(user.accessKey())) {
            if (isSignedWith(user.accessKey(), secretKey, request)) {
                return secretKey;
            }
        }
        return null;
    }

    private static boolean isSignedWith(
            String accessKey, String secretKey, RemotingCommand request) {
        return isSofaMq(request)
                ? SofaMqSignature.isValid(request, secretKey)
                : new Credentials(accessKey, secretKey).haveSigned(request);
    }
}
