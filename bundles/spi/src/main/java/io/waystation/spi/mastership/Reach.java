package io.waystation.spi.mastership;

/**
 * The log positions reserved for a master, so that none is reused after an unclean election.
 *
 * @param start beyond all positions of lost replicas; a master with a shorter log first writes a
 *     {@linkplain io.waystation.spi.log.EntryKind#HOLE gap} up to it
 * @param limit the exclusive upper bound, which the controller advances well before it is reached
 */
public record Reach(long start, long limit) {
    /** No restriction. */
    public static final Reach ANY = new Reach(0, Long.MAX_VALUE);
}
