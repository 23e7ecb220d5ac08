package io.waystation.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.Credentials.Side;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The beginning of a connection. Both ends say hello at once, with a random challenge, then answer
 * the other's with an HMAC over both hellos and their side, then say that they agree. Nothing that
 * a peer says counts before its proof. A proof is worth nothing on another connection: the
 * challenges differ. On the I/O thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Handshake extends ByteToMessageDecoder {
    static final byte AGREED = 1;

    private static final int HELLO_BYTES =
            Integer.BYTES + Short.BYTES + Credentials.CHALLENGE_BYTES;

    /** What becomes of the connection. */
    interface Outcome {
        /** Whether there is a connection to a node already. */
        boolean isConnected(NodeId peer);

        /** Both agree: what comes next are frames. */
        void agreed(Channel channel, NodeId peer, FeatureLevel supported);

        /** Returns the feature level that a peer must support. */
        FeatureLevel requiredLevel();

        /** The connection is being closed. */
        void refused(Channel channel, String why);
    }

    private enum Expected {
        HELLO,
        PROOF,
        AGREEMENT,
        NOTHING
    }

    private final Credentials credentials;
    private final ClusterNodes nodes;
    private final @Nullable NodeId dialled;
    private final int timeoutMs;
    private final Side own;
    private final Outcome outcome;
    private final byte[] said;
    private byte[] heard = {};
    private @Nullable NodeId peer;
    private FeatureLevel peerLevel = FeatureLevel.V1;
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
            Outcome outcome) {
        this.credentials = credentials;
        this.nodes = nodes;
        this.dialled = dialled;
        this.timeoutMs = timeoutMs;
        own = dialled == null ? Side.CALLED : Side.CALLER;
        this.outcome = outcome;
        said = credentials.hello();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.writeAndFlush(Unpooled.wrappedBuffer(said), context.voidPromise());
        timeout =
                context.executor()
                        .schedule(
                                () -> refuse(context, "says nothing"),
                                timeoutMs,
                                TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        switch (expected) {
            case HELLO -> readHello(context, in);
            case PROOF -> readProof(context, in);
            case AGREEMENT -> readAgreement(context, in);
            case NOTHING -> in.skipBytes(in.readableBytes());
        }
    }

    private void readHello(ChannelHandlerContext context, ByteBuf in) {
        int start = in.readerIndex();
        if (in.readableBytes() >= Integer.BYTES && in.getInt(start) != Credentials.MAGIC) {
            refuse(context, "speaks something else");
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
            refuse(context, "speaks version " + version + " of the protocol");
            return;
        }
        heard = new byte[HELLO_BYTES + 1 + idBytes];
        in.readBytes(heard);
        peerLevel = new FeatureLevel(version);
        byte[] proof = credentials.proof(own, said, heard);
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
        if (!MessageDigest.isEqual(credentials.proof(other, heard, said), shown)) {
            refuse(context, "does not know the cluster's secret (cluster.secret)");
            return;
        }
        int idAt = HELLO_BYTES + 1;
        NodeId node =
                new NodeId(
                        new String(heard, idAt, heard.length - idAt, StandardCharsets.ISO_8859_1));
        String objection = objection(node);
        if (objection != null) {
            refuse(context, objection);
            return;
        }
        peer = node;
        context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {AGREED}), context.voidPromise());
        expected = Expected.AGREEMENT;
    }

    /** Why a node that knows the secret is not talked to; null = it is. */
    private @Nullable String objection(NodeId node) {
        if (node.equals(nodes.self())) {
            return "says that it is this node, " + node;
        }
        if (dialled != null && !dialled.equals(node)) {
            return "says that it is " + node + ", which should not be there (cluster.nodes)";
        }
        FeatureLevel required = outcome.requiredLevel();
        if (!peerLevel.isAtLeast(required)) {
            return "(node "
                    + node
                    + ") runs an older release that supports feature level "
                    + peerLevel
                    + ", but the cluster is at level "
                    + required
                    + ": upgrade that node";
        }
        boolean isOutOfTurn = nodes.isDialled(node) == (dialled == null);
        if (isOutOfTurn && outcome.isConnected(node)) {
            return "says that it is " + node + ", to which there is a connection";
        }
        return null;
    }

    private void readAgreement(ChannelHandlerContext context, ByteBuf in) {
        NodeId node = peer;
        if (node == null || !in.isReadable()) {
            return;
        }
        if (in.readByte() != AGREED) {
            refuse(context, "breaks off the handshake");
            return;
        }
        end();
        outcome.agreed(context.channel(), node, peerLevel);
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
