package io.waystation.management.lifecycle.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.waystation.internal.transport.ClusterSecret;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.TokenCipher;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.management.core.state.SecretFile;

import org.jspecify.annotations.Nullable;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The part of an expiring join token with which a machine obtains the cluster secret. Both ends
 * prove the ticket's key, and the secret is sealed for a key pair of that one request. Immutable.
 *
 * @param cluster the id of the cluster that issued it
 * @param endpoints the {@code host:port} of the nodes to ask
 */
record Ticket(String id, String key, String cluster, List<String> endpoints) {
    static final int ENDPOINTS_MAX = 5;

    private static final int CONNECT_TIMEOUT_MS = 2_000;
    private static final int RESPONSE_TIMEOUT_MS = 15_000;

    /** The length of the transport's hello up to the length of its node id. */
    private static final int HELLO_BYTES = 38;

    /**
     * A request for the cluster secret.
     *
     * @param node the name under which the machine will join; empty to check only the token
     * @param machine a value that only this machine can repeat; null from an earlier release
     */
    record Request(
            String id,
            String node,
            String publicKey,
            String proof,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String machine) {
        Request {
            Stream.of(id, node, publicKey, proof).forEach(Objects::requireNonNull);
        }

        Request signed(String key) {
            return new Request(
                    id, node, publicKey, mac(key, "request", id, node, publicKey), machine);
        }

        boolean isSignedWith(String key) {
            return isEqual(signed(key).proof, proof);
        }

        String responseProof(String key, TokenCipher.Sealed secret) {
            return mac(key, "response", publicKey, secret.encapsulation(), secret.ciphertext());
        }
    }

    /**
     * The response.
     *
     * @param refused whether the token is invalid. Otherwise, a node that sends no secret cannot
     *     decide now
     */
    record Response(boolean refused, TokenCipher.@Nullable Sealed secret, String proof) {}

    Ticket {
        Stream.of(id, key, cluster).forEach(Objects::requireNonNull);
        endpoints = List.copyOf(endpoints);
        if (key.isEmpty() || endpoints.size() > ENDPOINTS_MAX) {
            throw new IllegalArgumentException("The ticket is malformed");
        }
    }

    /** Throws what {@link #redeem} would, without obtaining the secret. */
    void verify() {
        String _ = request("", "");
    }

    /**
     * Returns the cluster secret from the first node that can decide. Blocks.
     *
     * @param data the node's data directory, which keeps the key that identifies this machine
     * @throws ManagementException INVALID if the token is refused, FAILED if no node decides
     */
    String redeem(String node, Path data) {
        SecretFile machine = new SecretFile(data, "join-key");
        machine.createIfAbsent();
        return request(node, mac(id, "machine", machine.read()));
    }

    private String request(String node, String machine) {
        TokenCipher cipher = new TokenCipher();
        Request request = new Request(id, node, cipher.publicKey(), "", machine).signed(key);
        boolean isRefused = false;
        for (String endpoint : endpoints) {
            Response response = exchange(endpoint, request).orElse(new Response(false, null, ""));
            TokenCipher.Sealed secret = response.secret();
            if (secret != null
                    && isEqual(
                            request.responseProof(key, secret), String.valueOf(response.proof()))) {
                return cipher.open(secret);
            }
            isRefused |= response.refused();
        }
        throw isRefused
                ? Reason.INVALID
                        .because(
                                "JOIN_TOKEN_REFUSED",
                                "The join token has expired, was revoked, has admitted another"
                                        + " machine, or is older than the last rotation or restore."
                                        + " Create a new one")
                        .at("invitation")
                : Reason.FAILED
                        .because(
                                "JOIN_TOKEN_UNCHECKED",
                                "No node at {0} could check the join token. Check that the firewall"
                                    + " allows this port, that the cluster has a controller leader,"
                                    + " and that it is not rotating its secret",
                                String.join(", ", endpoints))
                        .at("invitation");
    }

    private static Optional<Response> exchange(String endpoint, Request request) {
        try (Socket socket = new Socket()) {
            socket.connect(NetworkProbe.resolve(endpoint), CONNECT_TIMEOUT_MS);
            socket.setSoTimeout(RESPONSE_TIMEOUT_MS);
            byte[] body = JsonMappers.LENIENT.writeValueAsBytes(request);
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(Integer.BYTES + Short.BYTES + body.length)
                                    .putInt(ClusterSecret.JOIN_MAGIC)
                                    .putShort((short) body.length)
                                    .put(body)
                                    .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(HELLO_BYTES);
            in.skipNBytes(in.readUnsignedByte());
            return Optional.ofNullable(
                    JsonMappers.LENIENT.readValue(
                            in.readNBytes(in.readUnsignedShort()), Response.class));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException unusable) {
            return Optional.empty();
        }
    }

    /** Returns the HMAC-SHA256 of some lines, in Base64. */
    static String mac(String key, String... lines) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.getBytes(UTF_8), mac.getAlgorithm()));
            return Base64.getEncoder()
                    .encodeToString(mac.doFinal(String.join("\n", lines).getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC-SHA256 is part of every Java runtime", e);
        }
    }

    private static boolean isEqual(String expected, String actual) {
        return MessageDigest.isEqual(expected.getBytes(UTF_8), actual.getBytes(UTF_8));
    }

    @Override
    public String toString() {
        return "Ticket[" + id + "]";
    }
}
