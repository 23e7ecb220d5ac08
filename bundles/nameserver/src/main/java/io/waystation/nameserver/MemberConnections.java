package io.waystation.nameserver;

import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.networking.OutboundHandler;
import com.hazelcast.nio.MemberSocketInterceptor;

import io.waystation.internal.tls.RouteEncryption;
import io.waystation.nameserver.SecretHandshake.Session;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Authenticates and encrypts the connections of one Hazelcast member
 * (docs/design/security.md#name-servers). As the socket interceptor, it runs the {@link
 * SecretHandshake}. Its handlers then sit between the socket and Hazelcast's own, where the
 * enterprise edition has its TLS. Thread-safe; Hazelcast calls each handler on one I/O thread at a
 * time.
 */
final class MemberConnections implements MemberSocketInterceptor {
    private final SecretHandshake handshake;
    private final Map<Socket, Session> sessions = new ConcurrentHashMap<>();
    private volatile List<String> knownSecrets;

    MemberConnections(SecretHandshake handshake) {
        this.handshake = handshake;
        knownSecrets = handshake.secrets();
    }

    @Override
    public void init(Properties properties) {
        // There is nothing to initialize, because the constructor receives the handshake.
    }

    @Override
    public void onAccept(Socket socket) throws IOException {
        register(socket, handshake.onAccept(socket));
    }

    @Override
    public void onConnect(Socket socket) throws IOException {
        register(socket, handshake.onConnect(socket));
    }

    private void register(Socket socket, Session session) {
        sessions.keySet().removeIf(Socket::isClosed);
        sessions.put(socket, session);
    }

    /**
     * Ends the connections whose secret was retired. Hazelcast reconnects to the members that have
     * the new one.
     *
     * @return whether the secrets have changed since the last call, so that messages may be lost
     */
    boolean followSecrets() {
        sessions.forEach((socket, session) -> {
            if (!session.isAccepted().getAsBoolean()) {
                end(socket);
            }
        });
        List<String> previous = knownSecrets;
        knownSecrets = handshake.secrets();
        return !previous.equals(knownSecrets);
    }

    /** Lets Hazelcast read the end of the stream, because it would not notice a closed socket. */
    private void end(Socket socket) {
        try {
            socket.shutdownInput();
        } catch (IOException alreadyClosed) {
            sessions.remove(socket);
        }
    }

    /** Returns how the open connections are protected. */
    RouteEncryption encryption() {
        sessions.keySet().removeIf(Socket::isClosed);
        return sessions.isEmpty() ? RouteEncryption.UNCONNECTED : RouteEncryption.ENCRYPTED;
    }

    /** Returns an initializer that puts the ciphers around the handlers of Hazelcast's own. */
    ChannelInitializer around(ChannelInitializer hazelcast) {
        return channel -> {
            channel.inboundPipeline().addLast(new Decoder());
            hazelcast.initChannel(channel);
            channel.outboundPipeline().addLast(new Encoder());
        };
    }

    private Session session(Channel channel) throws IOException {
        Session session = sessions.get(channel.socket());
        if (session == null) {
            throw new IOException(channel + " is closed or has not been authenticated");
        }
        return session;
    }

    private static void copy(ByteBuffer source, ByteBuffer target) {
        target.put(RecordCipher.take(source, Math.min(source.remaining(), target.remaining())));
    }

    /** Between calls, Hazelcast keeps both buffers of an inbound handler ready for writing. */
    private final class Decoder extends InboundHandler<ByteBuffer, ByteBuffer> {
        /** The decrypted bytes for which the next handler has had no room yet. */
        private final ByteBuffer content =
                ByteBuffer.allocate(RecordCipher.CONTENT_BYTES_MAX).flip();

        @Override
        public void handlerAdded() {
            src = ByteBuffer.allocate(RecordCipher.RECORD_BYTES_MAX);
        }

        @Override
        public HandlerStatus onRead() throws IOException {
            RecordCipher cipher = session(channel).inbound();
            src.flip();
            try {
                do {
                    copy(content, dst);
                } while (!content.hasRemaining() && refill(cipher));
                return content.hasRemaining() ? HandlerStatus.DIRTY : HandlerStatus.CLEAN;
            } finally {
                src.compact();
            }
        }

        private boolean refill(RecordCipher cipher) throws IOException {
            content.clear();
            try {
                cipher.decrypt(src, content);
            } finally {
                content.flip();
            }
            return content.hasRemaining();
        }
    }

    /** Between calls, Hazelcast keeps both buffers of an outbound handler ready for reading. */
    private final class Encoder extends OutboundHandler<ByteBuffer, ByteBuffer> {
        @Override
        public void handlerAdded() {
            dst = ByteBuffer.allocate(RecordCipher.RECORD_BYTES_MAX).flip();
        }

        @Override
        public HandlerStatus onWrite() throws IOException, GeneralSecurityException {
            if (!src.hasRemaining()) {
                return HandlerStatus.CLEAN;
            }
            RecordCipher cipher = session(channel).outbound();
            dst.compact();
            try {
                cipher.encrypt(src, dst);
            } finally {
                dst.flip();
            }
            return src.hasRemaining() ? HandlerStatus.DIRTY : HandlerStatus.CLEAN;
        }
    }
}
