package io.waystation.spi.mastership;

/**
 * The range of log positions that the controller reserves for a master, so that no position is
 * reused after an unclean election.
 *
 * @param start the start of the range, which is higher than any position that a lost replica may
 *     have used. If the master's log ends before it, the master first writes a {@linkplain
 *     io.waystation.spi.log.EntryKind#HOLE gap} up to this position
 * @param limit the exclusive end of the range, which the controller raises well before the log
 *     reaches it
 */
public record Reach(long start, long limit) {
    /** An unrestricted range, which lets a master use any log position. */
    public static final Reach ANY = new Reach(0, Long.MAX_VALUE);
}
