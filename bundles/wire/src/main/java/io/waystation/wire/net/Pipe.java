package io.waystation.wire.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.AlreadyConnectedException;

/**
 * One end of a connection within this process, which needs no system call. Both ends share an I/O
 * thread.
 *
 * <p>Data stays in the writer's outbound buffer until the other end reads, so a slow reader makes
 * the writer unwritable as on a socket. Netty's local transport would buffer without a limit.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Pipe extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final InetSocketAddress local;
    private final Pipe peer;
    private volatile boolean isOpen = true;
    private boolean wantsRead;
    private boolean isTransferDue;

    /** Creates a client's end, and that of its server. */
    Pipe(InetSocketAddress server) {
        super(null);
        local = new InetSocketAddress(server.getAddress(), 0);
        peer = new Pipe(server, this);
    }

    private Pipe(InetSocketAddress local, Pipe peer) {
        super(null);
        this.local = local;
        this.peer = peer;
    }

    Pipe peer() {
        return peer;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer unused) {
        transferLater();
    }

    @Override
    protected void doBeginRead() {
        wantsRead = true;
        peer.transferLater();
    }

    /** A handler must not be entered while it writes. */
    private void transferLater() {
        ChannelOutboundBuffer written = unsafe().outboundBuffer();
        if (!isTransferDue && written != null && !written.isEmpty()) {
            isTransferDue = true;
            eventLoop().execute(this::transfer);
        }
    }

    private void transfer() {
        isTransferDue = false;
        boolean hasRead = false;
        ChannelOutboundBuffer written = unsafe().outboundBuffer();
        while (isOpen && peer.isOpen && peer.wantsRead && written != null && !written.isEmpty()) {
            ByteBuf bytes = (ByteBuf) written.current();
            if (!bytes.isReadable()) {
                written.remove();
                continue;
            }
            bytes.retain();
            written.remove();
            peer.pipeline().fireChannelRead(bytes);
            peer.wantsRead = peer.config.isAutoRead();
            hasRead = true;
        }
        if (hasRead) {
            peer.pipeline().fireChannelReadComplete();
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        if (peer.isOpen && isRegistered()) {
            // As at the end of a socket's input, the peer's handlers get no chance to write.
            eventLoop().execute(() -> peer.unsafe().close(peer.newPromise()));
        }
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("A pipe is already connected");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress to, SocketAddress from, ChannelPromise promise) {
                promise.setFailure(new AlreadyConnectedException());
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return local;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return peer.local;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
