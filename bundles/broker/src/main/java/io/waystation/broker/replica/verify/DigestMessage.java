package io.waystation.broker.replica.verify;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The messages with which replicas compare their logs. The format is big-endian: the version (int8,
 * currently 1), a response flag (int8), and then the record's components in order. Collections
 * start with a uint16 count.
 */
sealed interface DigestMessage {
    int VERSION = 1;

    /** The sender's view of its own log. The ordinals are part of the protocol. */
    enum State {
        /** The sender knows of no difference between its log and those of its peers. */
        CONSISTENT,
        /**
         * A peer's copy of the last frame in the requested range differs from the sender's. The
         * receiver should compare that frame too.
         */
        DISPUTED,
        /** The sender's log has diverged from the logs of the other replicas. */
        DIVERGED,
        /** The sender's files are damaged. It is rebuilt once enough other replicas are in sync. */
        DAMAGED
    }

    /**
     * Requests the digests (term, position and checksum) of the newest applied log frames in an
     * index range.
     */
    record Request(long id, State state, long afterIndex, long throughIndex)
            implements DigestMessage {
        Request with(State other) {
            return new Request(id, other, afterIndex, throughIndex);
        }
    }

    /**
     * The response to the request with the same id.
     *
     * @param hasMaster whether the sender is the master or follows one; false for a rebuilt replica
     *     until it has rejoined the group
     * @param inSync the in-sync replicas if the sender is master, otherwise empty
     * @param digests the digests of the requested log frames, newest first
     */
    record Response(
            long id,
            boolean isDiverged,
            boolean hasMaster,
            long appliedPosition,
            Set<NodeId> inSync,
            List<FrameDigest> digests)
            implements DigestMessage {
        boolean isFromMaster() {
            return !inSync.isEmpty();
        }
    }

    default ByteBuffer encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeBoolean(this instanceof Response);
            switch (this) {
                case Request request -> write(out, request);
                case Response response -> write(out, response);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    private static void write(DataOutputStream out, Request request) throws IOException {
        out.writeLong(request.id);
        out.writeByte(List.of(State.values()).indexOf(request.state));
        out.writeLong(request.afterIndex);
        out.writeLong(request.throughIndex);
    }

    private static void write(DataOutputStream out, Response response) throws IOException {
        out.writeLong(response.id);
        out.writeBoolean(response.isDiverged);
        out.writeBoolean(response.hasMaster);
        out.writeLong(response.appliedPosition);
        out.writeShort(response.inSync.size());
        for (NodeId node : response.inSync) {
            out.writeUTF(node.value());
        }
        out.writeShort(response.digests.size());
        for (FrameDigest digest : response.digests) {
            out.writeLong(digest.index());
            out.writeLong(digest.term().value());
            out.writeLong(digest.position());
            out.writeInt(digest.checksum());
        }
    }

    /**
     * Parses a message.
     *
     * @throws WaystationException if it is malformed or has an unknown version
     */
    static DigestMessage decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readUnsignedByte();
            Check.input(version == VERSION, "Unsupported digest message version %s", version);
            return in.readBoolean() ? readResponse(in) : readRequest(in);
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, "Malformed digest message", e);
        }
    }

    private static Request readRequest(DataInputStream in) throws IOException {
        long id = in.readLong();
        int state = in.readUnsignedByte();
        Check.input(state < State.values().length, "Unknown replica state %s", state);
        return new Request(id, State.values()[state], in.readLong(), in.readLong());
    }

    private static Response readResponse(DataInputStream in) throws IOException {
        long id = in.readLong();
        boolean isDiverged = in.readBoolean();
        boolean hasMaster = in.readBoolean();
        long appliedPosition = in.readLong();
        Set<NodeId> inSync = new TreeSet<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            inSync.add(new NodeId(in.readUTF()));
        }
        List<FrameDigest> digests = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            digests.add(
                    new FrameDigest(
                            in.readLong(), new Term(in.readLong()), in.readLong(), in.readInt()));
        }
        return new Response(id, isDiverged, hasMaster, appliedPosition, inSync, digests);
    }
}
