package io.waystation.spi.mastership;

/**
 * The range of log positions that the controller reserves for a master, so that no position is
 * reused after an unclean election.
 *
 * @param start a position beyond all those that lost replicas may have used. A master whose log
 *     ends earlier first writes a {@linkplain io.waystation.spi.log.EntryKind#HOLE gap} up to this
 *     position
 * @param limit the exclusive upper bound, which the controller advances well before it is reached
 */
public record Reach(long start, long limit) {
    /** An unrestricted range, which lets a master use any log position. */
    public static final Reach ANY = new Reach(0, Long.MAX_VALUE);
}
