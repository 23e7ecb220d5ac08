package io.waystation.nameserver;

import io.waystation.spi.cluster.FeatureLevel;

import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Authenticates both ends of a new connection between Hazelcast members with the cluster secret,
 * and agrees on its keys, before Hazelcast reads from it. Thread-safe.
 *
 * <ol>
 *   <li>Each end sends a random challenge, whose first bytes offer encryption. A peer that offers
 *       none is refused.
 *   <li>Each end responds with an HMAC over its role (initiator or acceptor) and both challenges.
 *       An offer therefore cannot be removed in transit.
 *   <li>They exchange ephemeral X25519 keys. The key of each direction is an HMAC over the shared
 *       value and the challenges, so it requires the secret, but the secret alone does not decrypt
 *       a recording.
 * </ol>
 *
 * The peer has {@link #TIMEOUT_MS} for the whole handshake.
 */
final class SecretHandshake {
    private static final int TIMEOUT_MS = 5_000;
    private static final int MAGIC = 0x57535331;
    private static final int CHALLENGE_LENGTH = 32;
    private static final long OFFER = 0x5753_4145_4144_3031L;
    private static final String ALGORITHM = "HmacSHA256";
    private static final String KEY_AGREEMENT = "X25519";
    private static final byte INITIATOR = 1;
    private static final byte ACCEPTOR = 2;

    /** The first byte of a key's HMAC input. It differs from the roles, which start a proof's. */
    private static final byte KEY = 3;

    /**
     * The ciphers of an authenticated connection.
     *
     * @param isAccepted tests whether the secret that the peer has proven is still accepted
     */
    record Session(RecordCipher outbound, RecordCipher inbound, BooleanSupplier isAccepted) {}

    private final SecureRandom random = new SecureRandom();
    private final Supplier<List<String>> secrets;
    private final int timeoutMs;

    /**
     * Creates the handshake of one member.
     *
     * @param secrets supplies the accepted cluster secrets, starting with the one to prove; none is
     *     empty
     */
    SecretHandshake(Supplier<List<String>> secrets) {
        this(secrets, TIMEOUT_MS);
    }

    SecretHandshake(Supplier<List<String>> secrets, int timeoutMs) {
        this.timeoutMs = timeoutMs;

        this.secrets = secrets;
    }

    List<String> secrets() {
        return secrets.get();
    }

    Session onAccept(Socket socket) throws IOException {
        return handshake(socket, ACCEPTOR, INITIATOR);
    }

    Session onConnect(Socket socket) throws IOException {
        return handshake(socket, INITIATOR, ACCEPTOR);
    }

    private Session handshake(Socket socket, byte ownSide, byte otherSide) throws IOException {
        int previousTimeoutMs = socket.getSoTimeout();
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        // The streams are unbuffered, because the bytes after the handshake belong to Hazelcast.
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        byte[] own = new byte[CHALLENGE_LENGTH];
        random.nextBytes(own);
        ByteBuffer.wrap(own).putLong(OFFER);
        out.writeInt(MAGIC);
        out.write(own);
        out.flush();
        if (ByteBuffer.wrap(read(socket, Integer.BYTES, deadlineNs)).getInt() != MAGIC) {
            throw refused(socket, "uses an unknown protocol");
        }
        byte[] other = read(socket, CHALLENGE_LENGTH, deadlineNs);
        String secret = secrets().getFirst();
        byte[] proof = mac(secret, ownSide, own, other);
        out.write(proof);
        out.flush();
        byte[] actual = read(socket, proof.length, deadlineNs);
        String proven =
                secrets().stream()
                        .filter(each ->
                                MessageDigest.isEqual(mac(each, otherSide, other, own), actual))
                        .findFirst()
                        .orElseThrow(() ->
                                refused(
                                        socket,
                                        "does not have the same cluster secret"
                                                + " (cluster.secret)"));
        if (ByteBuffer.wrap(other).getLong() != OFFER) {
            throw refused(socket, "runs a release before 1.2.0. " + FeatureLevel.WAYS_FORWARD);
        }
        try {
            byte[] shared = agree(socket, deadlineNs);
            socket.setSoTimeout(previousTimeoutMs);
            return new Session(
                    new RecordCipher(mac(secret, KEY, shared, new byte[] {ownSide}, own, other)),
                    new RecordCipher(mac(proven, KEY, shared, new byte[] {otherSide}, other, own)),
                    () -> secrets().contains(proven));
        } catch (GeneralSecurityException e) {
            throw refused(socket, "sent an invalid key: " + e.getMessage());
        }
    }

    /** Exchanges ephemeral public keys, and returns the value that both ends derive from them. */
    private byte[] agree(Socket socket, long deadlineNs)
            throws IOException, GeneralSecurityException {
        KeyPair pair = KeyPairGenerator.getInstance(KEY_AGREEMENT).generateKeyPair();
        byte[] own = pair.getPublic().getEncoded();
        socket.getOutputStream().write(own);
        X509EncodedKeySpec other = new X509EncodedKeySpec(read(socket, own.length, deadlineNs));
        KeyAgreement agreement = KeyAgreement.getInstance(KEY_AGREEMENT);
        agreement.init(pair.getPrivate());
        agreement.doPhase(KeyFactory.getInstance(KEY_AGREEMENT).generatePublic(other), true);
        return agreement.generateSecret();
    }

    /** Gives each read only the remaining time, because every byte restarts a socket's timeout. */
    private byte[] read(Socket socket, int length, long deadlineNs) throws IOException {
        byte[] bytes = new byte[length];
        int done = 0;
        while (done < length) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
            if (leftMs <= 0) {
                throw new SocketTimeoutException(
                        socket.getRemoteSocketAddress()
                                + " did not authenticate within "
                                + timeoutMs
                                + " ms");
            }
            socket.setSoTimeout((int) leftMs);
            int count = socket.getInputStream().read(bytes, done, length - done);
            if (count < 0) {
                throw new EOFException(socket.getRemoteSocketAddress() + " closed the connection");
            }
            done += count;
        }
        return bytes;
    }

    private static byte[] mac(String secret, byte purpose, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
            mac.update(purpose);
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }

    private static IOException refused(Socket socket, String reason) {
        return new IOException(socket.getRemoteSocketAddress() + " " + reason);
    }
}
