package io.waystation.internal.access;

import io.waystation.internal.certificate.ClientCertificates;

import org.osgi.annotation.versioning.ProviderType;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** The node service that supplies access control rules to brokers. */
@ProviderType
public interface ClientAccess {

    /** The client user as which nodes sign their own requests. */
    String NODE_USER = "(node)";

    /**
     * The name of the file with the credentials of local commands until a client user exists. It is
     * in {@code etc}, or in the home directory if that is read-only.
     */
    String PROVISIONAL_KEYS = "client-keys.provisional";

    /**
     * Returns whether other machines can reach a port with this {@code bind.address}. It may
     * resolve a host name, and one that it cannot resolve counts as reachable.
     */
    static boolean isExposed(String bindAddress) {
        InetAddress address = new InetSocketAddress(bindAddress, 0).getAddress();
        return address == null || !address.isLoopbackAddress();
    }

    /**
     * Returns the current access control rules. Called for each request; thread-safe and
     * non-blocking.
     */
    AccessRules rules();

    /**
     * Reports whether the node refuses all clients because it has lost its list of client users, or
     * waits for its set-up or for the choice between keys and anonymous access. Returns an
     * explanation and the remedy if so, and empty otherwise. Thread-safe and non-blocking.
     */
    Optional<String> lockout();

    /**
     * Returns the rate limits, which apply whether or not access control is on. Returns the same
     * instance until they change. Called for each request; thread-safe and non-blocking.
     */
    List<RateLimit> rateLimits();

    /** Returns the rules for client certificates. Always returns the same instance. */
    ClientCertificates certificates();

    /**
     * Returns whether a peer may name its client by the PROXY protocol. Thread-safe and
     * non-blocking.
     */
    boolean isTrustedProxy(InetAddress peer);

    /** Returns whether requests may carry SOFAMQ's signature. Thread-safe and non-blocking. */
    boolean acceptsSofaMqSignature();

    /**
     * Returns the secret keys that are valid for a user now, besides {@link
     * ClientRights#secretKey}. During a key rotation they include the previous key. Call it only
     * for a signature that the user's own key does not match. Thread-safe and non-blocking.
     */
    List<String> otherSecretKeys(String accessKey);

    /**
     * Records that a client has signed a request with one of the {@link #otherSecretKeys}.
     * Thread-safe; performs no I/O.
     */
    void recordKeyUse(String accessKey, String secretKey, InetSocketAddress client);

    /** Records a client's administrative request in the audit log. Thread-safe; never blocks. */
    void audit(ClientChange change);
}
