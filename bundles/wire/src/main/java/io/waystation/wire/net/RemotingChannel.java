package io.waystation.wire.net;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;

/**
 * One connection, from either end. All methods may be called from any thread and do not block.
 * Every command given to a method is given away, body included, whatever becomes of it. What is
 * sent during the handling of a read, or by other threads in one go, leaves in one write.
 */
@ProviderType
public interface RemotingChannel {

    /**
     * Sends a response made by {@link RemotingCommand#response}. A response to a one-way request
     * and one to a closed channel are dropped.
     */
    void respond(RemotingCommand response);

    /** Sends a request that gets no answer; dropped if the channel is closed. */
    void sendOneWay(RemotingCommand request);

    /**
     * Sends a request and gives its response, whose body the receiver releases. The future is
     * completed on the I/O thread: what depends on it must not block. It fails with {@link
     * CallException}: no answer in time, channel closed, or too many calls in flight (see {@link
     * RemotingOptions#callsMax}).
     */
    CompletableFuture<RemotingCommand> call(RemotingCommand request, long timeoutMs);

    InetSocketAddress remoteAddress();

    InetSocketAddress localAddress();

    boolean isOpen();

    /** False while the peer reads too slowly: what can wait should not be sent now. */
    boolean isWritable();

    /**
     * Returns the flow control through which a server sends large responses.
     *
     * @throws UnsupportedOperationException if this package did not create the channel
     */
    default FlowControl flow() {
        throw new UnsupportedOperationException("This channel has no flow control");
    }

    /**
     * Stops taking requests from this connection, at the latest after those received already. For
     * an owner who has too much of its work; pauses do not nest.
     */
    void pauseReading();

    void resumeReading();

    /** What was attached under that type, or null. */
    <T> @Nullable T attribute(Class<T> type);

    /** Attaches a value to this connection; the old one is replaced. */
    <T> void attach(Class<T> type, T value);

    /** Runs once when the connection is closed, on the I/O thread; at once if it is already. */
    void onClose(Runnable listener);

    /** Closes the connection after what was sent before is written, within a second or so. */
    void close();
}
