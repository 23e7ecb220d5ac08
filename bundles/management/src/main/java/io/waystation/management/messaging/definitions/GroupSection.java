package io.waystation.management.messaging.definitions;

import io.waystation.client.Settings;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.DeliverySettings;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.message.Names;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The consumer groups, without their offsets. */
final class GroupSection implements Section {
    private static final String RETRY_DELAYS = "retryDelays";

    private final ConsumerGroups groups;
    private final Map<String, ConsumerGroup> existing = new TreeMap<>();

    /** The consumer groups of each broker group. They differ after a change that failed halfway. */
    private final List<Map<String, SubscriptionGroupConfig>> stored;

    GroupSection(ConsumerGroups groups, Cluster cluster) {
        this.groups = groups;
        Settings<SubscriptionGroupConfig> all = cluster.completeAdmin().groups(Settings.unknown());
        stored =
                cluster.brokerGroups().requireAll().values().stream()
                        .map(host -> all.at(host.master()))
                        .toList();
        groups.list().forEach(group -> existing.put(group.name(), group));
    }

    @Override
    public Stream<Map<String, Object>> export() {
        return existing.values().stream()
                .map(group -> Section.named(group.name(), settings(DeliverySettings.of(group))));
    }

    private static Map<String, Object> settings(DeliverySettings delivery) {
        return new TreeMap<>(
                Map.of(
                        "retriesMax",
                        delivery.retriesMax(),
                        "ordered",
                        delivery.ordered(),
                        RETRY_DELAYS,
                        delivery.retryDelays()));
    }

    @Override
    public Step plan(Fields entry) {
        entry.allowOnly(Section.named("", settings(DeliverySettings.DEFAULT)).keySet());
        String name = entry.text(NAME);
        entry.require(
                ConsumerGroup.isValidName(name),
                NAME,
                Text.plain(Names.groupProblem(name) + ": '" + name + "'"));
        if (name.equals(Cluster.CONSOLE_GROUP)) {
            throw Rejection.ALREADY_EXISTS.exception(name);
        }
        ConsumerGroup seen = existing.get(name);
        if (seen == null) {
            DeliverySettings desired = read(entry, DeliverySettings.DEFAULT);
            return new Step(
                    name, null, settings(desired), Text.EMPTY, () -> groups.create(name, desired));
        }
        DeliverySettings base =
                inEachBrokerGroup(name)
                        .filter(own -> !own.equals(read(entry, own)))
                        .findFirst()
                        .orElse(DeliverySettings.of(seen));
        return new Step(
                name,
                settings(base),
                settings(read(entry, base)),
                Text.EMPTY,
                () -> groups.change(seen, own -> read(entry, own)));
    }

    /** A broker group that lacks a consumer group would create it with the default settings. */
    private Stream<DeliverySettings> inEachBrokerGroup(String name) {
        return stored.stream()
                .map(table -> table.get(name))
                .map(own ->
                        own == null
                                ? DeliverySettings.DEFAULT
                                : DeliverySettings.of(ConsumerGroup.of(own)));
    }

    private static DeliverySettings read(Fields entry, DeliverySettings base) {
        DeliverySettings written =
                new DeliverySettings(
                        entry.number("retriesMax", 0, Integer.MAX_VALUE, base.retriesMax()),
                        entry.flag("ordered", base.ordered()),
                        entry.text(RETRY_DELAYS, base.retryDelays()));
        return entry.at(RETRY_DELAYS, written::normalized);
    }
}
