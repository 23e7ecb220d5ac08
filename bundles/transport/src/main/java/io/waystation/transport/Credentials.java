package io.waystation.transport;

import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Creates the handshake messages with which a node identifies itself and proves that it has the
 * cluster secret. Thread-safe.
 */
final class Credentials {
    static final int MAGIC = 0x57535431;

    /**
     * The magic number that a node sends in its hello message instead of {@link #MAGIC} if it
     * requires TLS.
     */
    static final int MAGIC_TLS = 0x57535453;

    static final int CHALLENGE_BYTES = 32;
    static final int PROOF_BYTES = 32;

    private static final String ALGORITHM = "HmacSHA256";

    /** Separates an encryption key from the proofs, which are sent to the peer. */
    private static final byte[] KEY_LABEL = "message key".getBytes(StandardCharsets.US_ASCII);

    /**
     * The side of the connection that a proof belongs to. It is part of the HMAC to prevent
     * reflection attacks.
     */
    enum Side {
        INITIATOR(1),
        ACCEPTOR(2);

        private final byte tag;

        Side(int tag) {
            this.tag = (byte) tag;
        }

        Side other() {
            return this == INITIATOR ? ACCEPTOR : INITIATOR;
        }
    }

    private final SecureRandom random = new SecureRandom();
    private final NodeId self;
    private final SecretKeySpec key;

    /**
     * Creates the credentials.
     *
     * @param secret the cluster secret. If it is empty, the proofs authenticate nothing and only
     *     loopback addresses may be used
     */
    Credentials(NodeId self, String secret) {
        this.self = self;
        String text = secret.isEmpty() ? "no secret" : secret;
        key = new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    /**
     * Creates a hello message, which has the following format:
     *
     * <pre>
     * int32  magic number
     * int16  highest supported feature level
     * bytes  random challenge (32 bytes)
     * int8   length of the node id
     * bytes  node id (ASCII)
     * </pre>
     */
    byte[] hello() {
        return hello(false);
    }

    byte[] hello(boolean requiresTls) {
        byte[] challenge = new byte[CHALLENGE_BYTES];
        random.nextBytes(challenge);
        byte[] id = self.value().getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(Integer.BYTES + Short.BYTES + CHALLENGE_BYTES + 1 + id.length)
                .putInt(requiresTls ? MAGIC_TLS : MAGIC)
                .putShort((short) FeatureLevel.LATEST.number())
                .put(challenge)
                .put((byte) id.length)
                .put(id)
                .array();
    }

    /**
     * Computes the authentication proof (an HMAC keyed with the cluster secret) that the given side
     * of the connection must send.
     *
     * @param hello the hello message of that side
     * @param peerHello the hello message of the other side
     */
    byte[] proof(Side side, byte[] hello, byte[] peerHello) {
        return proof(side, hello, peerHello, new byte[0]);
    }

    /**
     * Returns the key with which one side of a connection encrypts. It depends on the cluster
     * secret and on both challenges, so no two connections share one.
     */
    byte[] messageKey(Side side, byte[] hello, byte[] peerHello) {
        return proof(side, hello, peerHello, KEY_LABEL);
    }

    /**
     * Computes an authentication proof that is valid only in the TLS session that has the given
     * channel binding.
     */
    byte[] proof(Side side, byte[] hello, byte[] peerHello, byte[] binding) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(side.tag);
            mac.update(hello);
            mac.update(peerHello);
            mac.update(binding);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}
