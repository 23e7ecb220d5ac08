package io.waystation.nameserver;

import com.hazelcast.nio.MemberSocketInterceptor;

import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Authenticates both ends of a new connection between Hazelcast members with the cluster secret,
 * before Hazelcast reads from it. Each end sends a random challenge. It then responds with an HMAC
 * over its role (initiator or acceptor) and both challenges. The peer has {@link #TIMEOUT_MS} for
 * the whole handshake. The stream that follows is neither encrypted nor signed.
 */
final class SecretHandshake implements MemberSocketInterceptor {
    private static final int TIMEOUT_MS = 5_000;
    private static final int MAGIC = 0x57535331;
    private static final int CHALLENGE_LENGTH = 32;
    private static final String ALGORITHM = "HmacSHA256";
    private static final byte INITIATOR = 1;
    private static final byte ACCEPTOR = 2;

    private final SecureRandom random = new SecureRandom();
    private final SecretKeySpec key;
    private final int timeoutMs;

    /**
     * Creates an interceptor.
     *
     * @param secret the cluster secret, which must not be empty
     */
    SecretHandshake(String secret) {
        this(secret, TIMEOUT_MS);
    }

    SecretHandshake(String secret, int timeoutMs) {
        this.timeoutMs = timeoutMs;
        key = new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    @Override
    public void init(Properties properties) {
        // There is nothing to initialize, because the constructor receives the secret.
    }

    @Override
    public void onAccept(Socket socket) throws IOException {
        handshake(socket, ACCEPTOR, INITIATOR);
    }

    @Override
    public void onConnect(Socket socket) throws IOException {
        handshake(socket, INITIATOR, ACCEPTOR);
    }

    private void handshake(Socket socket, byte ownSide, byte otherSide) throws IOException {
        int previousTimeoutMs = socket.getSoTimeout();
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        // The streams are unbuffered, because the bytes after the handshake belong to Hazelcast.
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        byte[] own = new byte[CHALLENGE_LENGTH];
        random.nextBytes(own);
        out.writeInt(MAGIC);
        out.write(own);
        out.flush();
        if (ByteBuffer.wrap(read(socket, Integer.BYTES, deadlineNs)).getInt() != MAGIC) {
            throw refused(socket, "uses an unknown protocol");
        }
        byte[] other = read(socket, CHALLENGE_LENGTH, deadlineNs);
        out.write(proof(ownSide, own, other));
        out.flush();
        byte[] expected = proof(otherSide, other, own);
        byte[] actual = read(socket, expected.length, deadlineNs);
        if (!MessageDigest.isEqual(expected, actual)) {
            throw refused(socket, "does not have the same cluster secret (cluster.secret)");
        }
        socket.setSoTimeout(previousTimeoutMs);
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

    private byte[] proof(byte side, byte[] prover, byte[] challenger) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(side);
            mac.update(prover);
            mac.update(challenger);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }

    private static IOException refused(Socket socket, String reason) {
        return new IOException(socket.getRemoteSocketAddress() + " " + reason);
    }
}
