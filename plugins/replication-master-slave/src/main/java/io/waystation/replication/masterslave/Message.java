package io.waystation.replication.masterslave;

import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages between a master and its slaves.
 *
 * <p>All values are big-endian. Each message starts with a header: the format version (int8,
 * currently 1), the message type (int8), the term (int64) and the session id (int64). The
 * type-specific fields follow. A slave starts a session with a random id. Starting a new session
 * ends the previous one.
 *
 * <ol>
 *   <li>A new master announces itself with an {@link Invite}.
 *   <li>The slave sends a {@link Hello} with its last index and the term at that index.
 *   <li>The master responds with a {@link Probe}, which contains its own term at that index or an
 *       earlier one. Steps 2 and 3 repeat with lower indexes until the terms match.
 *   <li>The slave truncates the frames after the matching index, and confirms with a {@link
 *       Follow}.
 *   <li>The master streams consecutive frames in {@link Append} messages. The slave reports its
 *       durable index in {@link Ack} messages.
 * </ol>
 *
 * <p>A master with no records after the probed index may send an {@link Offer} instead of a probe.
 * If the slave has all of the master's records and additional ones, it requests a hand-over with an
 * {@link Accept}.
 *
 * <p>The master sends a {@link Rebuild} at any time if it has trimmed frames that the slave lacks.
 */
sealed interface Message {
    byte VERSION = 1;
    int HEADER_LENGTH = 2 + 2 * Long.BYTES;
    int FRAME_HEADER_LENGTH = Long.BYTES + 1 + Integer.BYTES;
    int OFFER_LENGTH = 3 * Long.BYTES + Integer.BYTES + 1;

    Term term();

    long session();

    /**
     * Announces that the sender is the master, and invites the receiver to send a {@link Hello}.
     */
    record Invite(Term term, long session) implements Message {}

    /**
     * Sent by a slave to propose an index at which its log may match the master's.
     *
     * @param registration the slave's registration with the controller, which changes when the
     *     slave restarts
     * @param index the highest index of the slave's log that can still match
     * @param indexTerm the term of the frame at that index
     */
    record Hello(Term term, long session, long registration, long index, Term indexTerm)
            implements Message {}

    /**
     * The master's response to a {@link Hello}. It contains the master's term at an index that is
     * no higher than the slave's proposed index.
     *
     * @param isLossless whether the master has every record that was acknowledged in the previous
     *     term. It is encoded as an optional trailing byte.
     */
    record Probe(Term term, long session, long index, Term indexTerm, boolean isLossless)
            implements Message {
        Probe(Term term, long session, long index, Term indexTerm) {
            this(term, session, index, indexTerm, false);
        }
    }

    /**
     * A {@link Probe} that also offers the master role to the slave, provided that the slave has
     * all of the master's records and additional ones.
     *
     * @param position the end of the master's last record, which is at or before the probed index
     * @param crc the checksum of that record; 0 if there is none
     * @param isStarted whether the master has written frames after the probed index. The master
     *     would then have to be rebuilt after a hand-over, so the slave accepts only if its
     *     additional records are committed.
     */
    record Offer(Probe probe, long position, int crc, boolean isStarted) implements Message {
        @Override
        public Term term() {
            return probe.term();
        }

        @Override
        public long session() {
            return probe.session();
        }
    }

    /** Sent by a slave to accept the master's hand-over {@link Offer} in this session. */
    record Accept(Term term, long session) implements Message {}

    /**
     * Reports that the master has trimmed frames that the slave lacks, so the slave must be
     * rebuilt.
     */
    record Rebuild(Term term, long session) implements Message {}

    /** Confirms that the logs are identical up to the index, at which the slave's log now ends. */
    record Follow(Term term, long session, long index, long durableIndex) implements Message {}

    /**
     * Carries consecutive frames to a slave.
     *
     * @param previousIndex the index before the first frame
     * @param committedIndex the master's commit index
     * @param frames the frames; empty for a heartbeat
     */
    record Append(
            Term term, long session, long previousIndex, long committedIndex, List<LogFrame> frames)
            implements Message {}

    /** Reports the index up to which the slave's log is durable. */
    record Ack(Term term, long session, long durableIndex) implements Message {}

    default ByteBuffer encode() {
        return switch (this) {
            case Invite invite -> header(invite, 0, 0).flip();
            case Hello hello ->
                    header(hello, 1, 3 * Long.BYTES)
                            .putLong(hello.registration)
                            .putLong(hello.index)
                            .putLong(hello.indexTerm.value())
                            .flip();
            case Probe probe ->
                    header(probe, 2, 2 * Long.BYTES + flag(probe).length)
                            .putLong(probe.index)
                            .putLong(probe.indexTerm.value())
                            .put(flag(probe))
                            .flip();
            case Follow follow ->
                    header(follow, 3, 2 * Long.BYTES)
                            .putLong(follow.index)
                            .putLong(follow.durableIndex)
                            .flip();
            case Append append -> encode(append);
            case Ack ack -> header(ack, 5, Long.BYTES).putLong(ack.durableIndex).flip();
            case Rebuild rebuild -> header(rebuild, 6, 0).flip();
            case Offer offer ->
                    header(offer, 7, OFFER_LENGTH + flag(offer.probe).length)
                            .putLong(offer.probe.index)
                            .putLong(offer.probe.indexTerm.value())
                            .putLong(offer.position)
                            .putInt(offer.crc)
                            .put((byte) (offer.isStarted ? 1 : 0))
                            .put(flag(offer.probe))
                            .flip();
            case Accept accept -> header(accept, 8, 0).flip();
        };
    }

    private static byte[] flag(Probe probe) {
        return probe.isLossless ? new byte[] {1} : new byte[0];
    }

    private static ByteBuffer header(Message message, int kind, int length) {
        return ByteBuffer.allocate(HEADER_LENGTH + length)
                .put(VERSION)
                .put((byte) kind)
                .putLong(message.term().value())
                .putLong(message.session());
    }

    private static ByteBuffer encode(Append append) {
        int length = 2 * Long.BYTES + Integer.BYTES;
        for (LogFrame frame : append.frames) {
            length += FRAME_HEADER_LENGTH + frame.payload().remaining();
        }
        ByteBuffer out =
                header(append, 4, length)
                        .putLong(append.previousIndex)
                        .putLong(append.committedIndex)
                        .putInt(append.frames.size());
        for (LogFrame frame : append.frames) {
            out.putLong(frame.term().value())
                    .put(frame.kind().tag())
                    .putInt(frame.payload().remaining())
                    .put(frame.payload().duplicate());
        }
        return out.flip();
    }

    /**
     * Decodes a message.
     *
     * @param in read from its position; the frames' payloads are slices of it
     * @throws WaystationException ({@code ERROR}) if the message is malformed or of an unknown
     *     version
     */
    static Message decode(ByteBuffer in) {
        Check.input(in.remaining() >= HEADER_LENGTH, "a message of %s bytes", in.remaining());
        int version = in.get();
        Check.input(version == VERSION, "a message of version %s", version);
        int kind = in.get();
        Term term = new Term(in.getLong() & Long.MAX_VALUE);
        long session = in.getLong();
        int rest =
                switch (kind) {
                    case 0, 6, 8 -> 0;
                    case 1 -> 3 * Long.BYTES;
                    case 2, 3 -> 2 * Long.BYTES;
                    case 4 -> 2 * Long.BYTES + Integer.BYTES;
                    case 5 -> Long.BYTES;
                    case 7 -> OFFER_LENGTH;
                    default ->
                            throw new WaystationException(
                                    Category.ERROR, "A message of kind " + kind);
                };
        Check.input(in.remaining() >= rest, "a message of kind %s is truncated", kind);
        return switch (kind) {
            case 0 -> new Invite(term, session);
            case 1 -> new Hello(term, session, in.getLong(), in.getLong(), term(in));
            case 2 -> new Probe(term, session, in.getLong(), term(in), optionalFlag(in));
            case 3 -> new Follow(term, session, in.getLong(), in.getLong());
            case 4 -> decodeAppend(term, session, in);
            case 6 -> new Rebuild(term, session);
            case 7 -> decodeOffer(term, session, in);
            case 8 -> new Accept(term, session);
            default -> new Ack(term, session, in.getLong());
        };
    }

    private static Offer decodeOffer(Term term, long session, ByteBuffer in) {
        long index = in.getLong();
        Term indexTerm = term(in);
        long position = in.getLong();
        int crc = in.getInt();
        boolean isStarted = in.get() != 0;
        Probe probe = new Probe(term, session, index, indexTerm, optionalFlag(in));
        return new Offer(probe, position, crc, isStarted);
    }

    private static boolean optionalFlag(ByteBuffer in) {
        return in.hasRemaining() && in.get() != 0;
    }

    private static Append decodeAppend(Term term, long session, ByteBuffer in) {
        long previous = in.getLong();
        long committed = in.getLong();
        int count = in.getInt();
        Check.input(
                count >= 0 && count <= in.remaining() / FRAME_HEADER_LENGTH,
                "%s frames in %s bytes",
                count,
                in.remaining());
        List<LogFrame> frames = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Check.input(in.remaining() >= FRAME_HEADER_LENGTH, "a frame is truncated");
            Term frameTerm = term(in);
            FrameKind kind = frameKind(in.get());
            int length = in.getInt();
            Check.input(length >= 0 && length <= in.remaining(), "a frame of %s bytes", length);
            frames.add(
                    new LogFrame(
                            previous + 1 + i, frameTerm, kind, in.slice(in.position(), length)));
            in.position(in.position() + length);
        }
        return new Append(term, session, previous, committed, frames);
    }

    /**
     * Parses a frame kind. An unknown tag is a non-fatal error, because a peer's input must not
     * stop this replica.
     */
    private static FrameKind frameKind(byte tag) {
        try {
            return FrameKind.of(tag);
        } catch (WaystationException e) {
            throw new WaystationException(Category.ERROR, "A frame of kind " + tag, e);
        }
    }

    private static Term term(ByteBuffer in) {
        return new Term(in.getLong() & Long.MAX_VALUE);
    }
}
