package io.waystation.gateway.session;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.OpenConnection;
import io.waystation.spi.protocol.ClientConnection.Authentication;
import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.RequestSignature;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The sessions of one connection, and their authentication. Confined to the connection's thread.
 */
public final class Sessions {
    private static final int SESSIONS_MAX = 256;
    private static final int CALLS_MAX = 16_384;
    private static final int CLIENT_ID_CHARS_MAX = 255;

    private static final String KEYS_NEEDED =
            "A WebSocket client that sends an Origin header, as every web page does, must log in"
                + " with the access key and secret key of a client user, even if access control is"
                + " off. Create one with 'waystation client-user create'";

    private final NodeView node;
    private final Caller caller;
    private final ConnectionCertificate certificate;
    private final Map<Key, Session> open = new HashMap<>();
    private final CallLimit calls = new CallLimit(CALLS_MAX);

    /**
     * The last signature that was valid, and its key. Clients repeat a signature for many calls.
     */
    private @Nullable RequestSignature verified;

    private String verifiedSecret = "";

    /** The access of a connection that has logged in to the queues. */
    private @Nullable MasterAccess login;

    private boolean needsKeys;
    private boolean isDraining;
    private boolean isClosed;

    private record Key(String clientId, String accessKey) {}

    public Sessions(NodeView node, Caller caller) {
        this.node = node;
        this.caller = caller;
        certificate = new ConnectionCertificate(node.access());
    }

    /** Implements {@link io.waystation.spi.protocol.ClientConnection#reachesMaster}. */
    public boolean reachesMaster() {
        // Every master publishes the trace topic.
        return node.routes().queues(Names.TRACE_TOPIC).keySet().stream()
                .flatMap(group -> node.routes().replicas(group).stream())
                .anyMatch(replica -> replica.brokerId() == Routes.MASTER_ID);
    }

    public ConnectionCertificate certificate() {
        return certificate;
    }

    /**
     * Admits only a client user's keys from now on, because the client may be a web page. A browser
     * lends its place in the network and its certificate to the pages of any site.
     */
    public void requireKeys() {
        needsKeys = true;
    }

    /** Implements {@link io.waystation.spi.protocol.ClientConnection#session}. */
    public ClientSession session(String clientId, @Nullable RequestSignature signature) {
        try {
            return find(clientId, signature);
        } catch (ProtocolException e) {
            caller.counts().failed(e.reason());
            throw e;
        }
    }

    /** Authenticates the connection once, for its access to the queues. */
    public MasterAccess logIn(@Nullable RequestSignature signature) {
        try {
            login = new MasterAccess(node, caller, new Identity("", userOf(signature)));
            return login;
        } catch (ProtocolException e) {
            caller.counts().failed(e.reason());
            throw e;
        }
    }

    private @Nullable ClientRights userOf(@Nullable RequestSignature signature) {
        if (isClosed) {
            throw new ProtocolException(Reason.UNAVAILABLE, "the connection is closed");
        }
        if (needsKeys) {
            return userOfKeys(signature);
        }
        ClientRights user = certificate.user(signature);
        return user == null ? authenticate(signature) : user;
    }

    private ClientRights userOfKeys(@Nullable RequestSignature signature) {
        ClientRights user = signature == null ? null : authenticate(signature);
        if (user == null) {
            throw new ProtocolException(
                    Reason.UNAUTHENTICATED, node.access().lockout().orElse(KEYS_NEEDED));
        }
        // The certificate can still refuse. Its reason may name its user, so the keys come first.
        ClientRights _ = certificate.user(signature);
        return user;
    }

    private Session find(String clientId, @Nullable RequestSignature signature) {
        if (clientId.isEmpty() || clientId.length() > CLIENT_ID_CHARS_MAX) {
            throw new ProtocolException(
                    Reason.INVALID,
                    "a client id must have 1 to " + CLIENT_ID_CHARS_MAX + " characters");
        }
        ClientRights user = userOf(signature);
        Key key = new Key(clientId, user == null ? "" : user.accessKey());
        Session session = open.get(key);
        if (session == null || session.isClosed()) {
            open.values().removeIf(Session::isClosed);
            if (open.size() >= SESSIONS_MAX) {
                throw new ProtocolException(
                        Reason.BUSY, "this connection already has " + SESSIONS_MAX + " clients");
            }
            session = new Session(node, caller, new Identity(clientId, user), calls);
            open.put(key, session);
            if (isDraining) {
                session.drain();
            }
        }
        session.identity().follow(user);
        session.touch();
        return session;
    }

    /**
     * Returns the user who made a signature, or null if there is none and access control is off.
     */
    private @Nullable ClientRights authenticate(@Nullable RequestSignature signature) {
        AccessRules rules = node.access().rules();
        ClientRights user = signature == null ? null : rules.users().get(signature.accessKey());
        ClientRights signer = signature == null || user == null ? null : signer(signature, user);
        if (signer != null) {
            return signer;
        }
        if (!rules.isOn()) {
            return null;
        }
        String cause =
                signature == null
                        ? "the request has no access key"
                        : "the access key is unknown, or its secret key is wrong";
        throw new ProtocolException(Reason.UNAUTHENTICATED, node.access().lockout().orElse(cause));
    }

    /** Returns the user with the secret key that made a signature, or null if no valid one did. */
    private @Nullable ClientRights signer(RequestSignature signature, ClientRights user) {
        if (isValid(signature, user.secretKey())) {
            return user;
        }
        for (String secretKey : node.access().otherSecretKeys(user.accessKey())) {
            if (isValid(signature, secretKey)) {
                node.access().recordKeyUse(user.accessKey(), secretKey, caller.address());
                return new ClientRights(
                        user.accessKey(),
                        secretKey,
                        user.isAdministrator(),
                        user.topics(),
                        user.groups());
            }
        }
        return null;
    }

    private boolean isValid(RequestSignature signature, String secret) {
        if (signature.equals(verified) && secret.equals(verifiedSecret)) {
            return true;
        }
        byte[] given = new byte[signature.mac().remaining()];
        signature.mac().duplicate().get(given);
        try {
            Mac mac = Mac.getInstance(signature.algorithm());
            mac.init(
                    new SecretKeySpec(
                            secret.getBytes(StandardCharsets.UTF_8), signature.algorithm()));
            mac.update(signature.signedData().duplicate());
            if (!MessageDigest.isEqual(mac.doFinal(), given)) {
                return false;
            }
        } catch (GeneralSecurityException e) {
            throw new ProtocolException(
                    Reason.UNAUTHENTICATED, "the signature's algorithm is not supported");
        }
        verified = signature;
        verifiedSecret = secret;
        return true;
    }

    /** Returns whether a session's user has been deleted, has lost its key, or is now required. */
    public boolean hasRevokedUser() {
        return (login != null && login.identity().isRevoked(node.access()))
                || open.values().stream()
                        .anyMatch(session -> session.identity().isRevoked(node.access()));
    }

    /**
     * Follows new masters, renews messages and ends unused sessions. Call it a few times a second.
     */
    public void tick() {
        List.copyOf(open.values()).forEach(Session::tick);
        open.values().removeIf(Session::isClosed);
    }

    /**
     * Notes that the socket has taken all responses so far.
     *
     * @param isLast whether the connection is closing
     */
    public void responsesWritten(boolean isLast) {
        List.copyOf(open.values()).forEach(session -> session.responsesWritten(isLast));
    }

    /** Describes the connection by its most recently used session. Immutable. */
    public record Summary(String clientId, String user, List<String> consumerGroups) {
        public static final Summary NONE = new Summary("", "", List.of());
    }

    public Summary summarize() {
        return open.values().stream()
                .max((one, other) -> Long.signum(one.usedNs() - other.usedNs()))
                .map(session -> {
                    ClientRights user = session.identity().user();
                    return new Summary(
                            session.identity().clientId(),
                            user == null ? "" : user.accessKey(),
                            session.consumerGroups().limit(OpenConnection.GROUPS_MAX).toList());
                })
                .orElse(Summary.NONE);
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    /** Completes the receives that wait, and all later ones, without messages. */
    public void drain() {
        isDraining = true;
        List.copyOf(open.values()).forEach(Session::drain);
    }

    /** Ends all sessions because the connection has closed. */
    public void close() {
        isClosed = true;
        List.copyOf(open.values()).forEach(Session::abandon);
        open.clear();
    }

    /** Returns what a login needs now. */
    public Authentication authentication() {
        if (needsKeys) {
            return Authentication.SIGNATURE;
        } else if (certificate.identifiesUser()) {
            return Authentication.CERTIFICATE;
        }
        return node.access().rules().isOn() ? Authentication.SIGNATURE : Authentication.NONE;
    }
}
