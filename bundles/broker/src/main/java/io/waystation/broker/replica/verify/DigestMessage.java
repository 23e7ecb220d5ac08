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
 * The messages with which replicas compare logs. Big-endian: version (int8, 1), whether it is a
 * response (int8), then the record's components in order. Collections start with a uint16 count.
 */
sealed interface DigestMessage {
    int VERSION = 1;

    /** The sender's view of its own log. The ordinals are part of the protocol. */
    enum State {
        /** No difference is known. */
        CONSISTENT,
        /** A peer contradicts the last requested frame; the receiver should compare it too. */
        DISPUTED,
        /** The sender's log is wrong. */
        DIVERGED,
        /** The sender's files are damaged. It is rebuilt once enough other replicas are in sync. */
        DAMAGED
    }

    /** Requests the digests of the newest applied frames in a range. */
    record Request(long id, State state, long afterIndex, long throughIndex)
            implements DigestMessage {
        Request with(State other) {
            return new Request(id, other, afterIndex, throughIndex);
        }
    }

    /**
     * The response to the request with the same id.
     *
     * @param hasMaster whether the sender is or follows a master; a rebuilt replica does not until
     *     it has rejoined
     * @param inSync the in-sync replicas if the sender is master, otherwise empty
     * @param digests newest first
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
