package io.waystation.store.lmdb.journal;

import java.security.SecureRandom;

/**
 * Decides during recovery whether a frame continues the journal. It checks the frame's chain
 * checksum, which links it to the previous frame, and its incarnation, which changes whenever the
 * journal is opened, truncated or reset. Stateless. The class is non-final only so that a test can
 * disable the check and show that it is needed.
 */
class ChainRule {
    private static final int COUNT_SHIFT = 32;

    /**
     * Returns the journal's next incarnation number: an incremented counter in the upper 32 bits
     * and a random value in the lower 32.
     */
    long nextIncarnation(long incarnation) {
        long random = new SecureRandom().nextInt() & 0xFFFF_FFFFL;
        return ((incarnation >>> COUNT_SHIFT) + 1) << COUNT_SHIFT | random;
    }

    /**
     * Returns whether an intact frame directly follows the end of the log. A frame after {@link
     * StartRecord#keptIndex} must have been written in the journal's current incarnation (since its
     * last open, truncation or reset). Frames up to that index may come from earlier incarnations.
     */
    boolean continues(FrameHeader frame, LogEnd tail, StartRecord start) {
        boolean isValidIncarnation =
                frame.index() > start.keptIndex()
                        ? frame.incarnation() == start.incarnation()
                        : frame.incarnation() >= tail.incarnation
                                && frame.incarnation() <= start.incarnation();
        return isValidIncarnation
                && frame.chain() == FrameHeader.chain(tail.chain, frame.crc(), frame.incarnation());
    }
}
