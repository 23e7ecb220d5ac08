package io.waystation.wire.net;

import io.waystation.wire.FieldException;
import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Lets a node that relays a client's requests tell a server that client's address. The address is
 * in the first request of a connection, with a proof that the sender knows the cluster's secret.
 * Without a secret, only connections from the server's own machine are believed. Thread-safe.
 */
public final class RelayKey {
    private static final String HOST = "waystationClientHost";
    private static final String PORT = "waystationClientPort";
    private static final String PROOF = "waystationClientProof";
    private static final String ALGORITHM = "HmacSHA256";

    private final Supplier<List<String>> secrets;

    /**
     * Creates a key.
     *
     * @param secret the cluster's secret; empty if it has none
     */
    public RelayKey(String secret) {
        this(() -> Collections.singletonList(secret));
    }

    /**
     * Creates a key that follows a rotation.
     *
     * @param secrets supplies the accepted secrets, starting with the one to prove
     */
    public RelayKey(Supplier<List<String>> secrets) {
        this.secrets = secrets;
    }

    /** Adds a client's address to a request, which must be the first of its connection. */
    public RemotingCommand addClient(RemotingCommand request, InetSocketAddress client) {
        String host = Base64.getEncoder().encodeToString(client.getAddress().getAddress());
        return request.add(HOST, host)
                .add(PORT, client.getPort())
                .add(PROOF, proof(secrets.get().get(0), host, client.getPort()));
    }

    /** Returns the proven address in a connection's first request, or null if it has none. */
    @Nullable InetSocketAddress client(
            RemotingCommand request, InetSocketAddress peer, InetSocketAddress local) {
        String host = request.optionalText(HOST);
        if (host == null) {
            return null;
        }
        int port = request.requiredInt(PORT);
        boolean isLocal =
                peer.getAddress().isLoopbackAddress()
                        || peer.getAddress().equals(local.getAddress());
        byte[] given = bytes(request.optionalText(PROOF, ""));
        if (secrets.get().stream()
                .filter(secret -> isLocal || !secret.isEmpty())
                .noneMatch(
                        secret -> MessageDigest.isEqual(bytes(proof(secret, host, port)), given))) {
            return null;
        }
        try {
            return new InetSocketAddress(
                    InetAddress.getByAddress(Base64.getDecoder().decode(host)), port);
        } catch (UnknownHostException | IllegalArgumentException e) {
            throw FieldException.outOfRange(HOST, "is not an IP address and port");
        }
    }

    private static String proof(String secret, String host, int port) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(bytes("relayed client " + secret), ALGORITHM));
            return Base64.getEncoder().encodeToString(mac.doFinal(bytes(host + " " + port)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
