package io.waystation.migration.move;

import io.waystation.spi.text.Text;

import java.util.List;

/**
 * A switch or rollback, as previewed or as begun.
 *
 * @param topics the selected topics, including those that are already at the target
 * @param obstacles why the move is refused; empty if it is possible
 */
public record MovePlan(List<String> topics, List<Text> notes, List<Text> obstacles) {}
