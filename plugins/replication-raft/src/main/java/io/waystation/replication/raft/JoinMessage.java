package io.waystation.replication.raft;

import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.nio.ByteBuffer;

/**
 * A message that replicas exchange outside Raft while one of them is not an active member of the
 * group. It consists of four big-endian fields: the format version (int8, currently 2), the message
 * type (int8), the base term (int64) and the member number (int32).
 *
 * @param baseTerm identifies the sender's strategy epoch, which is the period since the group last
 *     changed its replication strategy. Each strategy epoch is a separate Raft group.
 * @param number the sender's Raft member number, or 0 if the message type does not need it
 */
record JoinMessage(Kind kind, Term baseTerm, int number) {
    private static final byte VERSION = 2;
    private static final int LENGTH = 14;

    /** The message types. The tags are part of the wire protocol. */
    enum Kind {
        /** The sender has no Raft state, and queries whether the group has been formed. */
        QUERY(1),
        /**
         * The response of a replica that has never voted, and so has no evidence that the group has
         * been formed.
         */
        NOT_FORMED(2),
        /** The response of a replica whose group has been formed. */
        FORMED(3),
        /** The sender announces its member number, because it has no leader. */
        ANNOUNCE_MEMBER(4);

        private final int tag;

        Kind(int tag) {
            this.tag = tag;
        }
    }

    ByteBuffer encode() {
        return ByteBuffer.allocate(LENGTH)
                .put(VERSION)
                .put((byte) kind.tag)
                .putLong(baseTerm.value())
                .putInt(number)
                .flip();
    }

    /**
     * Decodes a message.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or of an
     *     unknown version
     */
    static JoinMessage decode(ByteBuffer in) {
        Check.input(in.remaining() == LENGTH, "a greeting of %s bytes", in.remaining());
        int version = in.get();
        Check.input(version == VERSION, "a greeting of version %s", version);
        int tag = in.get();
        for (Kind kind : Kind.values()) {
            if (kind.tag == tag) {
                return new JoinMessage(kind, new Term(in.getLong()), in.getInt());
            }
        }
        throw new WaystationException(Category.ERROR, "a greeting of kind " + tag);
    }
}
