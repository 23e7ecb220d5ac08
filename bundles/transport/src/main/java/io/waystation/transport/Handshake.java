package io.waystation.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.waystation.internal.transport.ClusterSecret;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.Credentials.Side;
import io.waystation.transport.tls.PeerTls;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * Authenticates a new connection in three steps. First, both ends immediately send a hello with a
 * random challenge. Second, each sends a proof, which is an HMAC over both hellos and the sender's
 * role (initiator or acceptor). Third, each sends an agreement, which accepts the connection.
 * Nothing from the peer is trusted before its proof is verified. The challenges prevent the replay
 * of a proof on another connection.
 *
 * <p>If either hello requires TLS, TLS starts after the hellos and the proofs are bound to its
 * session. Both ends exchange a {@link Greeting} after the proofs, and may respond with {@link
 * #DUPLICATE} instead of agreeing. Confined to the I/O thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Handshake extends ByteToMessageDecoder {
    static final byte AGREED = 1;

    /**
     * The response code that rejects a connection because the receiver's node id is already in use.
     * It is followed by a {@link PeerProcess} that describes the process that is using the id.
     */
    static final byte DUPLICATE = 2;

    /** The TLS handshake timeout, which allows for a JVM's first handshake on a busy machine. */
    private static final int TLS_TIMEOUT_MS = 10_000;

    private static final int HELLO_BYTES =
            Integer.BYTES + Short.BYTES + Credentials.CHALLENGE_BYTES;

    /** The callbacks through which a handshake queries the transport and reports its result. */
    interface Callbacks {
        /** Returns the existing connection to a node, if there is one. */
        @Nullable Link link(NodeId peer);

        /** Returns the {@link Greeting} that this node sends on this connection. */
        Greeting greeting();

        /** Called when both ends have accepted the connection, after which it carries frames. */
        void agreed(
                Channel channel,
                NodeId peer,
                FeatureLevel supported,
                boolean requiredTls,
                PeerProcess process,
                ProofExchange proofs);

        /** Called instead of a handshake for a machine that presents a join token. */
        void joinRequested(Channel channel, byte[] request);

        /**
         * Called when a peer has accepted this node's probe. A probe is a connection that only
         * checks whether the peer would admit this node.
         */
        void probed();

        /**
         * Called when a peer reports that another process is connected to it under this node's id.
         */
        void duplicated(NodeId peer, PeerProcess other);

        /** Called when the dialled address does not lead to the expected node. */
        void misdialled(NodeId dialled);

        /** Called when the handshake has failed, before the connection is closed. */
        void refused(Channel channel, String reason);
    }

    private enum Expected {
        HELLO,
        TLS,
        PROOF,
        GREETING,
        AGREEMENT,
        NOTHING
    }

    private final SecretStore secrets;
    private final ClusterNodes nodes;
    private final @Nullable NodeId dialled;
    private final int timeoutMs;
    private final Side localSide;
    private final Callbacks callbacks;
    private final PeerChecks checks;
    private final PeerTls tls;
    private final boolean requiresTls;
    private final byte[] localHello;
    private byte[] binding = {};
    private byte[] peerHello = {};
    private @Nullable ProofExchange proofs;
    private @Nullable NodeId peer;
    private FeatureLevel peerLevel = FeatureLevel.BASE;
    private @Nullable PeerProcess process;
    private int peerGeneration;
    private boolean isProbe;
    private boolean hasAgreed;
    private boolean hasPeerAgreed;
    private Expected expected = Expected.HELLO;
    private @Nullable Future<?> timeout;

    /**
     * Creates a handshake.
     *
     * @param dialled the node that was dialled, or null for an inbound connection
     */
    Handshake(
            SecretStore secrets,
            ClusterNodes nodes,
            @Nullable NodeId dialled,
            int timeoutMs,
            PeerChecks checks,
            Callbacks callbacks) {
        this.secrets = secrets;
        this.nodes = nodes;
        this.dialled = dialled;
        this.timeoutMs = timeoutMs;
        localSide = dialled == null ? Side.ACCEPTOR : Side.INITIATOR;
        this.callbacks = callbacks;
        this.checks = checks;
        tls = checks.tls();
        requiresTls = tls.isRequired();
        localHello = new Credentials(nodes.self(), secrets.state().current()).hello(requiresTls);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.writeAndFlush(Unpooled.wrappedBuffer(localHello), context.voidPromise());
        expireIn(context, timeoutMs, "says nothing");
    }

    private void expireIn(ChannelHandlerContext context, int delayMs, String reason) {
        if (timeout != null) {
            timeout.cancel(false);
        }
        timeout =
                context.executor()
                        .schedule(() -> refuse(context, reason), delayMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        switch (expected) {
            case HELLO -> readHello(context, in);
            case TLS -> {
                // Decrypted data can arrive before Netty has reported that the TLS handshake is
                // complete, so complete that step here.
                onTlsEstablished(context);
                decode(context, in, out);
            }
            case PROOF -> readProof(context, in);
            case GREETING -> readGreeting(context, in);
            case AGREEMENT -> readAgreement(context, in);
            case NOTHING -> in.skipBytes(in.readableBytes());
        }
    }

    private void readHello(ChannelHandlerContext context, ByteBuf in) {
        int start = in.readerIndex();
        if (dialled == null
                && in.isReadable(Integer.BYTES)
                && in.getInt(start) == ClusterSecret.JOIN_MAGIC) {
            readJoinRequest(context, in);
            return;
        }
        if (in.readableBytes() >= Integer.BYTES
                && in.getInt(start) != Credentials.MAGIC
                && in.getInt(start) != Credentials.MAGIC_TLS) {
            refuse(context, "uses an unknown protocol");
            return;
        }
        if (in.readableBytes() <= HELLO_BYTES) {
            return;
        }
        int version = in.getUnsignedShort(start + Integer.BYTES);
        int idBytes = in.getUnsignedByte(start + HELLO_BYTES);
        if (in.readableBytes() < HELLO_BYTES + 1 + idBytes) {
            return;
        }
        if (version == 0) {
            refuse(context, "uses version " + version + " of the protocol");
            return;
        }
        peerHello = new byte[HELLO_BYTES + 1 + idBytes];
        in.readBytes(peerHello);
        peerLevel = new FeatureLevel(version);
        boolean peerRequiresTls = in.getInt(start) == Credentials.MAGIC_TLS;
        if (!requiresTls && !peerRequiresTls) {
            sendProof(context);
        } else {
            // The TLS server must be a node that requires TLS, because only such a node is
            // guaranteed to have a certificate. If both require it, the acceptor is the server.
            startTls(context, in, requiresTls && (localSide == Side.ACCEPTOR || !peerRequiresTls));
        }
    }

    private void readJoinRequest(ChannelHandlerContext context, ByteBuf in) {
        if (hasBlock(in, in.readerIndex() + Integer.BYTES)) {
            byte[] request = new byte[in.skipBytes(Integer.BYTES).readUnsignedShort()];
            in.readBytes(request);
            end();
            callbacks.joinRequested(context.channel(), request);
        }
    }

    private void startTls(ChannelHandlerContext context, ByteBuf in, boolean isServer) {
        expected = Expected.TLS;
        SslHandler handler = tls.newHandler(isServer);
        handler.setHandshakeTimeoutMillis(0);
        handler.handshakeFuture()
                .addListener(done -> {
                    if (done.isSuccess()) {
                        onTlsEstablished(context);
                    } else {
                        refuse(context, "fails the TLS handshake: " + done.cause());
                    }
                });
        expireIn(context, Math.max(timeoutMs, TLS_TIMEOUT_MS), "does not finish the TLS handshake");
        // Bytes that arrived with the hello belong to the TLS handshake and must never be treated
        // as decrypted data.
        ByteBuf early = in.readBytes(in.readableBytes());
        context.pipeline().addFirst(handler).fireChannelRead(early);
    }

    private void onTlsEstablished(ChannelHandlerContext context) {
        if (expected != Expected.TLS) {
            return;
        }
        SSLSession session = context.pipeline().get(SslHandler.class).engine().getSession();
        try {
            binding = PeerTls.channelBinding(session);
            tls.rejection(session)
                    .ifPresentOrElse(reason -> refuse(context, reason), () -> sendProof(context));
        } catch (SSLException e) {
            refuse(context, "fails the TLS handshake: " + e);
        }
    }

    private void sendProof(ChannelHandlerContext context) {
        proofs =
                new ProofExchange(nodes.self(), secrets, localSide, localHello, peerHello, binding);
        proofs.prove(proof ->
                context.writeAndFlush(Unpooled.wrappedBuffer(proof), context.voidPromise()));
        expected = Expected.PROOF;
    }

    private void readProof(ChannelHandlerContext context, ByteBuf in) {
        if (in.readableBytes() < Credentials.PROOF_BYTES) {
            return;
        }
        byte[] peerProof = new byte[Credentials.PROOF_BYTES];
        in.readBytes(peerProof);
        if (!Objects.requireNonNull(proofs).verify(peerProof)) {
            misdialled();
            refuse(
                    context,
                    "does not have the same cluster secret (cluster.secret). A node that has missed"
                            + " a rotation needs 'waystation join-token redeem'");
            return;
        }
        int idOffset = HELLO_BYTES + 1;
        NodeId node =
                new NodeId(
                        new String(
                                peerHello,
                                idOffset,
                                peerHello.length - idOffset,
                                StandardCharsets.ISO_8859_1));
        String rejection = rejectionReason(node);
        if (rejection != null) {
            misdialled();
            refuse(context, rejection);
            return;
        }
        peer = node;
        Greeting greeting = callbacks.greeting();
        isProbe = greeting.isProbe();
        context.writeAndFlush(Unpooled.wrappedBuffer(greeting.encode()), context.voidPromise());
        expected = Expected.GREETING;
    }

    private void readGreeting(ChannelHandlerContext context, ByteBuf in) {
        if (!hasBlock(in, in.readerIndex())) {
            return;
        }
        NodeId node = Objects.requireNonNull(peer);
        Greeting greeting = Greeting.decode(in.readSlice(in.readUnsignedShort()));
        Optional<String> rejection =
                checks.admission()
                        .rejectionReason(node, greeting)
                        .or(() ->
                                checks.admission()
                                        .checkGenerations(node, greeting, this::disconnect));
        if (rejection.isPresent()) {
            misdialled();
            refuse(context, rejection.get());
            return;
        }
        process = PeerProcess.of(greeting, context.channel().remoteAddress());
        isProbe |= greeting.isProbe();
        peerGeneration = greeting.generation();
        expected = Expected.AGREEMENT;
        admit(context, node);
    }

    private void disconnect(NodeId replaced) {
        Link link = callbacks.link(replaced);
        if (link != null) {
            link.close("the node was replaced");
        }
    }

    /**
     * Returns whether the buffer contains a complete length-prefixed block at the index: a 2-byte
     * length followed by that many bytes.
     */
    private static boolean hasBlock(ByteBuf in, int index) {
        int available = in.writerIndex() - index - Short.BYTES;
        return available >= 0 && available >= in.getUnsignedShort(index);
    }

    /**
     * Accepts the connection by sending the agreement, unless the node is already connected. If the
     * existing connection belongs to a different process of that node, that process is pinged
     * first. A response means that the new process is a duplicate. If the old connection closes
     * instead, the node has restarted and is admitted.
     */
    private void admit(ChannelHandlerContext context, NodeId node) {
        if (expected != Expected.AGREEMENT) {
            return;
        }
        Link existing = callbacks.link(node);
        PeerProcess arriving = Objects.requireNonNull(process);
        boolean isOutOfTurn = nodes.isInitiatorFor(node) == (dialled == null);
        if (existing != null && existing.process().incarnation() != arriving.incarnation()) {
            existing.checkAlive(isAlive -> {
                if (isAlive) {
                    refuseDuplicate(context, node, existing.process(), arriving);
                } else {
                    admit(context, node);
                }
            });
        } else if (existing != null && isOutOfTurn && !isProbe) {
            refuse(context, "claims to be " + node + ", which is already connected");
        } else {
            context.writeAndFlush(
                    Unpooled.wrappedBuffer(new byte[] {AGREED}), context.voidPromise());
            hasAgreed = true;
            finish(context, node);
        }
    }

    private void refuseDuplicate(
            ChannelHandlerContext context, NodeId node, PeerProcess connected, PeerProcess copy) {
        checks.admission().refusedDuplicate(node, connected, copy);
        if (expected == Expected.AGREEMENT) {
            context.writeAndFlush(
                    Unpooled.wrappedBuffer(new byte[] {DUPLICATE}, connected.encode()),
                    context.voidPromise());
            refuse(context, "claims to be " + node + ", which runs at " + connected.address());
        }
    }

    private void misdialled() {
        if (dialled != null) {
            callbacks.misdialled(dialled);
        }
    }

    private void endProbe(ChannelHandlerContext context) {
        end();
        callbacks.probed();
        context.close();
    }

    /** Returns the reason for rejecting an authenticated node, or null to accept it. */
    private @Nullable String rejectionReason(NodeId node) {
        if (node.equals(nodes.self())) {
            return "claims this node's id, " + node;
        }
        if (dialled != null && !dialled.equals(node)) {
            return "claims to be "
                    + node
                    + ", which is not expected at that address (cluster.nodes)";
        }
        return checks.levels().check(node, peerLevel).orElse(null);
    }

    private void readAgreement(ChannelHandlerContext context, ByteBuf in) {
        NodeId node = peer;
        if (node == null || !in.isReadable()) {
            return;
        }
        if (in.getByte(in.readerIndex()) == DUPLICATE) {
            readDuplicate(context, node, in);
        } else if (hasPeerAgreed || in.readByte() != AGREED) {
            refuse(context, "aborted the handshake");
        } else {
            hasPeerAgreed = true;
            finish(context, node);
        }
    }

    private void readDuplicate(ChannelHandlerContext context, NodeId node, ByteBuf in) {
        if (hasBlock(in, in.readerIndex() + 1)) {
            PeerProcess other =
                    PeerProcess.decode(in.skipBytes(1).readSlice(in.readUnsignedShort()));
            callbacks.duplicated(node, other);
            refuse(
                    context,
                    "is connected to another node " + nodes.self() + ", at " + other.address());
        }
    }

    private void finish(ChannelHandlerContext context, NodeId node) {
        if (!hasAgreed || !hasPeerAgreed) {
            return;
        }
        if (isProbe) {
            endProbe(context);
            return;
        }
        end();
        checks.admission().connected(node, peerGeneration);
        boolean hasTls = context.pipeline().get(SslHandler.class) != null;
        ProofExchange proven = Objects.requireNonNull(proofs);
        if (!hasTls) {
            proven.startEncryption();
        }
        callbacks.agreed(
                context.channel(),
                node,
                peerLevel,
                requiresTls,
                Objects.requireNonNull(process),
                proven);
        // The handshake is complete. Removing this decoder passes any bytes that it has already
        // buffered to the next handler in the pipeline.
        context.pipeline().remove(this);
    }

    private void refuse(ChannelHandlerContext context, String reason) {
        if (expected != Expected.NOTHING) {
            end();
            callbacks.refused(context.channel(), reason);
            context.close();
        }
    }

    private void end() {
        expected = Expected.NOTHING;
        Future<?> running = timeout;
        timeout = null;
        if (running != null) {
            running.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        refuse(context, String.valueOf(cause.getMessage()));
    }
}
