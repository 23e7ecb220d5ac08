package io.waystation.transport;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.util.function.Consumer;

/**
 * The proofs of the cluster secret on one connection. They are repeated when a node changes its
 * secret, because a reconnection would count as a failure of the peer. Confined to the I/O thread,
 * except for {@link #hasPeerProven}.
 */
final class ProofExchange {
    private final NodeId self;
    private final SecretStore secrets;
    private final Credentials.Side side;
    private final byte[] hello;
    private final byte[] peerHello;
    private final byte[] binding;
    private String own = "";
    private volatile String peers = "";
    private @Nullable MessageCipher cipher;

    /**
     * Creates one side's exchange.
     *
     * @param binding the channel binding of the TLS session; empty without TLS
     */
    ProofExchange(
            NodeId self,
            SecretStore secrets,
            Credentials.Side side,
            byte[] hello,
            byte[] peerHello,
            byte[] binding) {
        this.self = self;
        this.secrets = secrets;
        this.side = side;
        this.hello = hello;
        this.peerHello = peerHello;
        this.binding = binding;
    }

    /** Sends a proof of this node's current secret, and only then encrypts with it. */
    void prove(Consumer<byte[]> send) {
        own = secrets.state().current();
        send.accept(new Credentials(self, own).proof(side, hello, peerHello, binding));
        if (cipher != null) {
            cipher.addSendKey(sendKey());
        }
    }

    /** Returns whether the peer has proven an accepted secret, with which it will now encrypt. */
    boolean verify(byte[] proof) {
        for (String secret : secrets.state().held()) {
            if (MessageDigest.isEqual(
                    new Credentials(self, secret).proof(side.other(), peerHello, hello, binding),
                    proof)) {
                peers = secret;
                if (cipher != null) {
                    cipher.addReceiveKey(receiveKey());
                }
                return true;
            }
        }
        return false;
    }

    /** Creates the {@link #cipher}, after the first proofs. */
    void startEncryption() {
        cipher = new MessageCipher(sendKey(), receiveKey());
    }

    /** Returns the cipher of confidential channels; null with TLS. */
    @Nullable MessageCipher cipher() {
        return cipher;
    }

    private byte[] sendKey() {
        return new Credentials(self, own).messageKey(side, hello, peerHello);
    }

    private byte[] receiveKey() {
        return new Credentials(self, peers).messageKey(side.other(), peerHello, hello);
    }

    boolean isProofDue() {
        return !own.equals(secrets.state().current());
    }

    boolean isPeerAccepted() {
        return secrets.state().held().contains(peers);
    }

    boolean hasPeerProven(String secret) {
        return peers.equals(secret);
    }
}
