package io.waystation.broker.group.config;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.settings.data.DefaultAge;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The data settings of a group in typed form. Immutable. */
public record DataRules(
        GroupSetup.Topics topics,
        GroupSetup.Retention retention,
        GroupSetup.Pending pending,
        TopicPolicies policies) {

    /** The rules of a node without settings. */
    public static final DataRules DEFAULT = of(Map.of());

    /**
     * Parses data settings and group options. A missing setting has its default.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public static DataRules of(Map<String, String> texts) {
        Values values = new Values(texts);
        return new DataRules(
                new GroupSetup.Topics(
                        values.flag("broker.autoCreateTopic"),
                        (int) values.number("broker.defaultQueues"),
                        values.flag("broker.autoCreateGroup"),
                        (int) values.number("broker.message.bytesMax")),
                values.retention().with(texts),
                new GroupSetup.Pending(
                        DelayLevels.parse(values.get("broker.delay.levels").toString()),
                        TimeUnit.DAYS.toMillis(values.number("broker.timer.daysMax")),
                        new GroupSetup.Transactions(
                                values.number("broker.transaction.timeoutMs"),
                                values.number("broker.transaction.checkIntervalMs"),
                                values.limit("broker.transaction.checksMax"),
                                TimeUnit.HOURS.toMillis(
                                        values.limit("broker.transaction.hoursMax")))),
                TopicPolicies.of(texts));
    }

    private record Values(Map<String, String> texts) {
        Object get(String key) {
            return SettingsCatalog.get(key).valueIn(texts);
        }

        GroupSetup.Retention retention() {
            long bytes = number("broker.retention.bytes");
            int diskPercent = (int) number("broker.retention.diskPercent");
            return get(DefaultAge.KEY) instanceof Long hours
                    ? new GroupSetup.Retention(TimeUnit.HOURS.toMillis(hours), bytes, diskPercent)
                    : new GroupSetup.Retention(
                            0, bytes, diskPercent, TimeUnit.HOURS.toMillis(DefaultAge.HOURS));
        }

        long number(String key) {
            return (Long) get(key);
        }

        long limit(String key) {
            return get(key) instanceof Long limit ? limit : GroupSetup.Transactions.UNLIMITED;
        }

        boolean flag(String key) {
            return (Boolean) get(key);
        }
    }
}
