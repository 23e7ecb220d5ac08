package io.waystation.spi.protocol;

import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueListener;
import io.waystation.spi.protocol.queue.QueueLogin;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A client's connection. One I/O thread serves it: all methods of the connection and its sessions
 * must be called on that thread, and their results complete on it. No method blocks.
 *
 * <p>The node closes a connection that sends nothing for ten minutes, that reads none of its
 * responses for a minute, or whose user is deleted. Closing it closes its sessions and releases its
 * memory. A connection to the {@linkplain #queues queues} may be idle, and may read slowly.
 */
@ProviderType
public interface ClientConnection {
    /** What a login needs. */
    enum Authentication {
        /** Nothing, because access control is off. */
        NONE,
        /** Nothing more, because the client's certificate identifies a client user. */
        CERTIFICATE,
        /** The signature of a client user. */
        SIGNATURE
    }

    /**
     * Returns the object that carries the connection's decrypted bytes. This release offers {@code
     * io.netty.channel.Channel}, registered and active: add handlers at the end of its pipeline
     * before {@link ProtocolProvider#accept} returns. Netty's version is that of the node's
     * release.
     *
     * @throws IllegalArgumentException if the node offers no such type
     */
    <T> T transport(Class<T> type);

    /**
     * Makes the node collect the client's bytes, instead of passing them down the transport's
     * pipeline. Call it before {@link ProtocolProvider#accept} returns. A plugin that uses the
     * {@linkplain #queues queues} should, because the node can then pause the client between any
     * two frames.
     *
     * @param type the type of the buffer; this release offers {@code io.netty.buffer.ByteBuf}
     * @param decoder consumes the complete frames that it {@linkplain FrameReader#mayDecode may},
     *     and leaves the rest. It must not keep the buffer. An exception closes the connection
     * @throws IllegalArgumentException if the node offers no such type
     */
    <T> FrameReader readFrames(Class<T> type, Consumer<T> decoder);

    /**
     * Lets the client open a WebSocket on the protocol's port. Call it after {@link #readFrames}
     * and before {@link ProtocolProvider#accept} returns. A client that begins with capital letters
     * and a space is then taken to speak HTTP. The plugin reads the same bytes as from a socket,
     * and each buffer that it writes is one message. A client that names an origin, as every web
     * page does, needs a signature even if access control is off.
     *
     * @throws IllegalStateException if the node does not read the plugin's frames
     */
    void acceptWebSocket(WebSocketBinding binding);

    /** Returns the executor of the connection's thread. May be called on any thread. */
    Executor executor();

    /**
     * Authenticates a request and returns the session of its client. Call it for each request,
     * because users and their keys change. Calls with the same client id and user return the same
     * session until that is closed.
     *
     * @param clientId the name under which operators see the client; up to 255 characters
     * @param signature the request's signature, or null if it has none. It is required only while
     *     access control is enabled
     * @throws ProtocolException {@code UNAUTHENTICATED}; {@code INVALID} for the id; {@code BUSY}
     *     if the connection has too many sessions; {@code UNAVAILABLE} if it is closed
     */
    ClientSession session(String clientId, @Nullable RequestSignature signature);

    /**
     * Authenticates the client once, and connects it to the JMS destinations. The connection then
     * has no idle limit.
     *
     * @param signature required only while access control is enabled
     * @throws ProtocolException {@code UNAUTHENTICATED}; {@code INVALID} for a second call; {@code
     *     UNAVAILABLE} if the connection is closed
     */
    QueueConnection queues(
            QueueLogin login, @Nullable RequestSignature signature, QueueListener listener);

    /** Returns what a login needs now, for protocols in which the server offers mechanisms. */
    Authentication authentication();

    /**
     * Names the client library and its version, such as {@code JAVA 5.2.2}, for the list of
     * connections. The node keeps the first 64 characters.
     */
    void describeClient(String version);

    /**
     * Charges the node's memory budget for request bytes that the plugin buffers. A message that is
     * passed to a session is charged by the session.
     *
     * @param delta the number of bytes; a negative value releases them and always succeeds
     * @return false if memory is short. Nothing is charged then, and the plugin must reject the
     *     request or close the connection
     */
    boolean reserveRequestBytes(long delta);

    /**
     * Charges the node's memory budget for response bytes that the plugin has not yet written to
     * the transport. While a connection holds too many, the node stops reading messages for it.
     *
     * @param delta the number of bytes; a negative value releases them
     */
    void addResponseBytes(long delta);

    /**
     * Returns whether a client's namespace is part of the names of its topics and groups. The
     * answer can change, so ask for each request.
     */
    boolean separatesNamespaces();

    /** Returns whether the node knows of a broker group that has a master. It needs no session. */
    boolean reachesMaster();
}
