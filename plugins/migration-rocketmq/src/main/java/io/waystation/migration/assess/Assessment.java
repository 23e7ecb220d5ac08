package io.waystation.migration.assess;

import io.waystation.spi.text.Text;

import java.util.List;

/**
 * What a RocketMQ cluster has, and what became of it.
 *
 * @param items the topics, consumer groups and users, without RocketMQ's internal ones
 * @param sharedNames the broker names that both clusters use
 * @param obstacles why the migration cannot start; empty if it can
 */
public record Assessment(
        List<Item> items, List<Text> notes, List<String> sharedNames, List<Text> obstacles) {

    /** A row of the import report, with the results of {@code waystation import rocketmq}. */
    public record Item(String result, String kind, String name, String detail) {}
}
