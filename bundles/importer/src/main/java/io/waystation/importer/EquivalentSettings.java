package io.waystation.importer;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.spi.settings.Setting;

import java.util.Map;
import java.util.TreeMap;

/** The keys of RocketMQ's {@code broker.conf} whose values can be copied unchanged. Stateless. */
public final class EquivalentSettings {
    private static final Map<String, String> KEYS =
            Map.of(
                    "autoCreateTopicEnable", "broker.autoCreateTopic",
                    "autoCreateSubscriptionGroup", "broker.autoCreateGroup",
                    "defaultTopicQueueNums", "broker.defaultQueues",
                    "maxMessageSize", "broker.message.bytesMax",
                    "fileReservedTime", "broker.retention.hours",
                    "messageDelayLevel", "broker.delay.levels",
                    "transactionTimeOut", "broker.transaction.timeoutMs",
                    "transactionCheckInterval", "broker.transaction.checkIntervalMs",
                    "transactionCheckMax", "broker.transaction.checksMax");

    private EquivalentSettings() {}

    /** Returns Waystation's settings, sorted by RocketMQ's keys. */
    public static Map<String, Setting> all() {
        Map<String, Setting> settings = new TreeMap<>();
        KEYS.forEach((theirs, ours) -> settings.put(theirs, SettingsCatalog.get(ours)));
        return settings;
    }
}
