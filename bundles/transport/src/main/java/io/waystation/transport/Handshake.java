package io.waystation.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.Credentials.Side;
import io.waystation.transport.tls.PeerTls;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * The beginning of a connection. Both ends say hello at once, with a random challenge, then answer
 * the other's with an HMAC over both hellos and their side, then say that they agree. Nothing that
 * a peer says counts before its proof. A proof is worth nothing on another connection: the
 * challenges differ. If either hello requires TLS, TLS starts after the hellos and the proofs are
 * bound to its session. Releases that support feature level 3 exchange a {@link Greeting} after the
 * proofs, and may respond with {@link #DUPLICATE} instead of agreeing. On the I/O thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Handshake extends ByteToMessageDecoder {
    static final byte AGREED = 1;

    /** Precedes the {@link PeerProcess} that is already connected under the receiver's node id. */
    static final byte DUPLICATE = 2;

    /** Allows for the first TLS handshake of a JVM on a busy machine. */
    private static final int TLS_TIMEOUT_MS = 10_000;

    private static final int HELLO_BYTES =
            Integer.BYTES + Short.BYTES + Credentials.CHALLENGE_BYTES;

    /** What becomes of the connection. */
    interface Outcome {
        /** Returns the existing connection to a node, if there is one. */
        @Nullable Link link(NodeId peer);

        /** Returns this node's greeting for this connection. */
        Greeting greeting();

        /** Both agree: what comes next are frames. The process is null for an earlier release. */
        void agreed(
                Channel channel,
                NodeId peer,
                FeatureLevel supported,
                boolean requiredTls,
                @Nullable PeerProcess process);

        /** A peer has responded to this node's probe, and has no objection. */
        void probed();

        /** A peer is connected to another process under this node's id. */
        void duplicated(NodeId peer, PeerProcess other);

        /** The address that was dialled belongs to another node. */
        void misdialled(NodeId dialled);

        /** The connection is being closed. */
        void refused(Channel channel, String why);
    }

    private enum Expected {
        HELLO,
        TLS,
        PROOF,
        GREETING,
        AGREEMENT,
        NOTHING
    }

    private final Credentials credentials;
    private final ClusterNodes nodes;
    private final @Nullable NodeId dialled;
    private final int timeoutMs;
    private final Side own;
    private final Outcome outcome;
    private final PeerChecks checks;
    private final PeerTls tls;
    private final boolean requiresTls;
    private final byte[] said;
    private byte[] binding = {};
    private byte[] heard = {};
    private @Nullable NodeId peer;
    private FeatureLevel peerLevel = FeatureLevel.V1;
    private @Nullable PeerProcess process;
    private boolean isProbe;
    private boolean hasAgreed;
    private boolean hasPeerAgreed;
    private Expected expected = Expected.HELLO;
    private @Nullable Future<?> timeout;

    /**
     * @param dialled the node that is called; null = this node is called
     */
    Handshake(
            Credentials credentials,
            ClusterNodes nodes,
            @Nullable NodeId dialled,
            int timeoutMs,
            PeerChecks checks,
            Outcome outcome) {
        this.credentials = credentials;
        this.nodes = nodes;
        this.dialled = dialled;
        this.timeoutMs = timeoutMs;
        own = dialled == null ? Side.CALLED : Side.CALLER;
        this.outcome = outcome;
        this.checks = checks;
        tls = checks.tls();
        requiresTls = tls.isRequired();
        said = credentials.hello(requiresTls);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.writeAndFlush(Unpooled.wrappedBuffer(said), context.voidPromise());
        expireIn(context, timeoutMs, "says nothing");
    }

    private void expireIn(ChannelHandlerContext context, int delayMs, String why) {
        if (timeout != null) {
            timeout.cancel(false);
        }
        timeout =
                context.executor()
                        .schedule(() -> refuse(context, why), delayMs, TimeUnit.MILLISECONDS);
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
                // Content may be delivered before the handshake's listener has run.
                secured(context);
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
        if (version < FeatureLevel.V1.number()) {
            refuse(context, "uses version " + version + " of the protocol");
            return;
        }
        heard = new byte[HELLO_BYTES + 1 + idBytes];
        in.readBytes(heard);
        peerLevel = new FeatureLevel(version);
        boolean peerRequiresTls = in.getInt(start) == Credentials.MAGIC_TLS;
        if (!requiresTls && !peerRequiresTls) {
            sendProof(context);
        } else if (!peerLevel.isAtLeast(FeatureLevel.V2)) {
            refuse(context, "runs a release without TLS: upgrade that node, or disable TLS here");
        } else {
            // Only an end that requires TLS is sure to have a certificate.
            startTls(context, in, requiresTls && (own == Side.CALLED || !peerRequiresTls));
        }
    }

    private void startTls(ChannelHandlerContext context, ByteBuf in, boolean isServer) {
        expected = Expected.TLS;
        SslHandler handler = tls.newHandler(isServer);
        handler.setHandshakeTimeoutMillis(0);
        handler.handshakeFuture()
                .addListener(
                        done -> {
                            if (done.isSuccess()) {
                                secured(context);
                            } else {
                                refuse(context, "fails the TLS handshake: " + done.cause());
                            }
                        });
        expireIn(context, Math.max(timeoutMs, TLS_TIMEOUT_MS), "does not finish the TLS handshake");
        // Bytes that arrived with the hello belong to TLS and must never count as its content.
        ByteBuf early = in.readBytes(in.readableBytes());
        context.pipeline().addFirst(handler).fireChannelRead(early);
    }

    private void secured(ChannelHandlerContext context) {
        if (expected != Expected.TLS) {
            return;
        }
        SSLSession session = context.pipeline().get(SslHandler.class).engine().getSession();
        try {
            binding = PeerTls.channelBinding(session);
            tls.rejection(session)
                    .ifPresentOrElse(why -> refuse(context, why), () -> sendProof(context));
        } catch (SSLException e) {
            refuse(context, "fails the TLS handshake: " + e);
        }
    }

    private void sendProof(ChannelHandlerContext context) {
        byte[] proof = credentials.proof(own, said, heard, binding);
        context.writeAndFlush(Unpooled.wrappedBuffer(proof), context.voidPromise());
        expected = Expected.PROOF;
    }

    private void readProof(ChannelHandlerContext context, ByteBuf in) {
        if (in.readableBytes() < Credentials.PROOF_BYTES) {
            return;
        }
        byte[] shown = new byte[Credentials.PROOF_BYTES];
        in.readBytes(shown);
        Side other = own == Side.CALLER ? Side.CALLED : Side.CALLER;
        if (!MessageDigest.isEqual(credentials.proof(other, heard, said, binding), shown)) {
            misdialled();
            refuse(context, "does not have the same cluster secret (cluster.secret)");
            return;
        }
        int idAt = HELLO_BYTES + 1;
        NodeId node =
                new NodeId(
                        new String(heard, idAt, heard.length - idAt, StandardCharsets.ISO_8859_1));
        String objection = objection(node);
        if (objection != null) {
            misdialled();
            refuse(context, objection);
            return;
        }
        peer = node;
        Greeting greeting = outcome.greeting();
        isProbe = greeting.isProbe();
        if (peerLevel.isAtLeast(FeatureLevel.V3)) {
            context.writeAndFlush(Unpooled.wrappedBuffer(greeting.encode()), context.voidPromise());
            expected = Expected.GREETING;
        } else if (isProbe) {
            // An earlier release would take the probe for a connection.
            endProbe(context);
        } else {
            expected = Expected.AGREEMENT;
            admit(context, node);
        }
    }

    private void readGreeting(ChannelHandlerContext context, ByteBuf in) {
        if (!hasBlock(in, in.readerIndex())) {
            return;
        }
        NodeId node = Objects.requireNonNull(peer);
        Greeting greeting = Greeting.decode(in.readSlice(in.readUnsignedShort()));
        Optional<String> objection = checks.admission().objection(node, greeting);
        if (objection.isPresent()) {
            misdialled();
            refuse(context, objection.get());
            return;
        }
        process = PeerProcess.of(greeting, context.channel().remoteAddress());
        isProbe |= greeting.isProbe();
        expected = Expected.AGREEMENT;
        admit(context, node);
    }

    /** Returns whether a length of 2 bytes and as many bytes have arrived. */
    private static boolean hasBlock(ByteBuf in, int index) {
        int available = in.writerIndex() - index - Short.BYTES;
        return available >= 0 && available >= in.getUnsignedShort(index);
    }

    /**
     * Agrees, unless the node is connected already. A restarted node differs from a copy in that
     * its previous process no longer responds.
     */
    private void admit(ChannelHandlerContext context, NodeId node) {
        if (expected != Expected.AGREEMENT) {
            return;
        }
        Link existing = outcome.link(node);
        PeerProcess connected = existing == null ? null : existing.process();
        PeerProcess arriving = process;
        boolean isOutOfTurn = nodes.isDialled(node) == (dialled == null);
        if (existing != null
                && connected != null
                && arriving != null
                && connected.incarnation() != arriving.incarnation()) {
            existing.checkAlive(
                    isAlive -> {
                        if (isAlive) {
                            refuseDuplicate(context, node, connected, arriving);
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
            outcome.misdialled(dialled);
        }
    }

    private void endProbe(ChannelHandlerContext context) {
        end();
        outcome.probed();
        context.close();
    }

    /** Why a node that knows the secret is not talked to; null = it is. */
    private @Nullable String objection(NodeId node) {
        if (node.equals(nodes.self())) {
            return "claims this node's id, " + node;
        }
        if (dialled != null && !dialled.equals(node)) {
            return "claims to be "
                    + node
                    + ", which is not expected at that address (cluster.nodes)";
        }
        FeatureLevel required = checks.levels().required();
        if (!peerLevel.isAtLeast(required)) {
            return "(node "
                    + node
                    + ") runs an older release that supports feature level "
                    + peerLevel
                    + ", but the cluster is at level "
                    + required
                    + ": upgrade that node";
        }
        return null;
    }

    private void readAgreement(ChannelHandlerContext context, ByteBuf in) {
        NodeId node = peer;
        if (node == null || !in.isReadable()) {
            return;
        }
        if (process != null && in.getByte(in.readerIndex()) == DUPLICATE) {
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
            outcome.duplicated(node, other);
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
        outcome.agreed(context.channel(), node, peerLevel, requiresTls, process);
        // Hands on what was read behind the agreement.
        context.pipeline().remove(this);
    }

    private void refuse(ChannelHandlerContext context, String why) {
        if (expected != Expected.NOTHING) {
            end();
            outcome.refused(context.channel(), why);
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
