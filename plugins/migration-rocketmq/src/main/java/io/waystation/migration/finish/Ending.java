package io.waystation.migration.finish;

import io.waystation.spi.text.Text;

import java.util.List;

/**
 * The end of a migration, as previewed or as performed.
 *
 * @param ended false for a preview, and if dead letters are left to copy; repeat the request then
 * @param deadLetters how many this request has copied, or would copy
 * @param notes what remains on the other side, or cannot be known
 * @param obstacles why the migration cannot end; empty if it can
 * @param blockers up to 100 that are not waived, and up to 100 that are
 */
public record Ending(
        boolean ended,
        long deadLetters,
        List<Text> notes,
        List<Text> obstacles,
        List<Blocker> blockers) {

    /**
     * A reason not to end the migration.
     *
     * @param name what a request names to waive it, such as {@code backlog:orders:billing}
     */
    public record Blocker(String name, Text reason, boolean waived) {}
}
