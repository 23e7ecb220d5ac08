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
 * What replicas say to each other. Big-endian: int8 version (1), int8 kind, int64 term, int64
 * session, then what the kind has. A session is begun by the slave, with a number of its choice,
 * and ends with the next one it begins.
 *
 * <pre>
 *  master                         slave
 *    INVITE     ------------------>          "I am master now"
 *               <------------------  HELLO   "my log ends here, in this term"
 *    PROBE      ------------------>          "there mine has that term": as often as needed,
 *               <------------------  HELLO   "mine has another: how about there?"
 *               <------------------  FOLLOW  "the same here; I have cut off what was behind"
 *    OFFER      ------------------>          a PROBE from a master without later records
 *               <------------------  ACCEPT  "I have those and more: make me master"
 *    REBUILD    ------------------>          "what you lack I keep no longer", at any time
 *    APPEND     ------------------>          frames behind that, without a gap
 *               <------------------  ACK     durable up to here
 * </pre>
 *
 * <p>A slave of an earlier release drops an OFFER and repeats its HELLO until it gets a PROBE.
 */
sealed interface Message {
    byte VERSION = 1;
    int HEADER_LENGTH = 2 + 2 * Long.BYTES;
    int FRAME_HEADER_LENGTH = Long.BYTES + 1 + Integer.BYTES;
    int OFFER_LENGTH = 3 * Long.BYTES + Integer.BYTES + 1;

    Term term();

    long session();

    /** The sender is master, and takes who greets it. */
    record Invite(Term term, long session) implements Message {}

    /**
     * @param registration of the slave's life with the controller
     * @param index in the slave's log, behind which nothing need be looked at
     * @param indexTerm of the frame there
     */
    record Hello(Term term, long session, long registration, long index, Term indexTerm)
            implements Message {}

    /**
     * The master's log has a frame of this term at this index, at or before what was greeted.
     *
     * @param isLossless whether the master has all that was acknowledged in the term before its
     *     own; an optional last byte, which earlier releases ignore
     */
    record Probe(Term term, long session, long index, Term indexTerm, boolean isLossless)
            implements Message {
        Probe(Term term, long session, long index, Term indexTerm) {
            this(term, session, index, indexTerm, false);
        }
    }

    /**
     * A probe, and an offer to hand over to a slave that has all of the master's records and more.
     *
     * @param position the end of the master's last record, which is at or before the probed index
     * @param crc the checksum of that record; 0 without one
     * @param isStarted whether the master has written frames after the probed index; it then needs
     *     a rebuild, so only committed records justify the hand-over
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

    /** The slave accepts the offer of this session. */
    record Accept(Term term, long session) implements Message {}

    /** The master no longer keeps the frames that the slave lacks. */
    record Rebuild(Term term, long session) implements Message {}

    /** Up to the index the logs are the same; the slave's ends there. */
    record Follow(Term term, long session, long index, long durableIndex) implements Message {}

    /**
     * @param previousIndex before the first frame
     * @param committedIndex of the master
     * @param frames perhaps none
     */
    record Append(
            Term term, long session, long previousIndex, long committedIndex, List<LogFrame> frames)
            implements Message {}

    record Ack(Term term, long session, long durableIndex) implements Message {}

    default ByteBuffer encode() {
        return switch (this) {
            case Invite invite -> begin(invite, 0, 0).flip();
            case Hello hello ->
                    begin(hello, 1, 3 * Long.BYTES)
                            .putLong(hello.registration)
                            .putLong(hello.index)
                            .putLong(hello.indexTerm.value())
                            .flip();
            case Probe probe ->
                    begin(probe, 2, 2 * Long.BYTES + flag(probe).length)
                            .putLong(probe.index)
                            .putLong(probe.indexTerm.value())
                            .put(flag(probe))
                            .flip();
            case Follow follow ->
                    begin(follow, 3, 2 * Long.BYTES)
                            .putLong(follow.index)
                            .putLong(follow.durableIndex)
                            .flip();
            case Append append -> encode(append);
            case Ack ack -> begin(ack, 5, Long.BYTES).putLong(ack.durableIndex).flip();
            case Rebuild rebuild -> begin(rebuild, 6, 0).flip();
            case Offer offer ->
                    begin(offer, 7, OFFER_LENGTH + flag(offer.probe).length)
                            .putLong(offer.probe.index)
                            .putLong(offer.probe.indexTerm.value())
                            .putLong(offer.position)
                            .putInt(offer.crc)
                            .put((byte) (offer.isStarted ? 1 : 0))
                            .put(flag(offer.probe))
                            .flip();
            case Accept accept -> begin(accept, 8, 0).flip();
        };
    }

    private static byte[] flag(Probe probe) {
        return probe.isLossless ? new byte[] {1} : new byte[0];
    }

    private static ByteBuffer begin(Message message, int kind, int length) {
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
                begin(append, 4, length)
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
     * @param in read from its position on; payloads are slices of it
     * @throws WaystationException ({@code ERROR}) when this is no message of a version that is
     *     known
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
            Term of = term(in);
            FrameKind kind = frameKind(in.get());
            int length = in.getInt();
            Check.input(length >= 0 && length <= in.remaining(), "a frame of %s bytes", length);
            frames.add(new LogFrame(previous + 1 + i, of, kind, in.slice(in.position(), length)));
            in.position(in.position() + length);
        }
        return new Append(term, session, previous, committed, frames);
    }

    /** What another node sends is no reason for this one to fail. */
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
