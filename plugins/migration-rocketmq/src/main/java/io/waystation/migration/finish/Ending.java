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
 */
public record Ending(boolean ended, long deadLetters, List<Text> notes, List<Text> obstacles) {}
