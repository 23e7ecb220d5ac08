package io.waystation.migration.assess;

import io.waystation.spi.text.Text;

import java.util.List;

/**
 * What a RocketMQ cluster has, and what became of it.
 *
 * @param items the topics, consumer groups and users, without RocketMQ's internal ones
 * @param sharedNames the broker names that both clusters use
 * @param obstacles why the migration cannot start; empty if it can
 * @param settings the settings whose values differ between the clusters
 */
public record Assessment(
        List<Item> items,
        List<Text> notes,
        List<String> sharedNames,
        List<Text> obstacles,
        List<SettingDifference> settings) {

    /**
     * A setting that changes what applications observe after a switch. A value is {@code ?} if it
     * is unknown, and a list if the brokers of a side disagree.
     *
     * @param key Waystation's key, which a start passes as {@code adopt}
     * @param adoptable whether RocketMQ has one value, which is valid here
     */
    public record SettingDifference(
            String key, String sourceKey, String sourceValue, String value, boolean adoptable) {}

    /** A row of the import report, with the results of {@code waystation import rocketmq}. */
    public record Item(String result, String kind, String name, String detail) {}
}
