package io.waystation.internal.settings.catalog;

import static io.waystation.internal.settings.catalog.Sizes.GIB;
import static io.waystation.internal.settings.catalog.Sizes.TIB;

import io.waystation.internal.route.FloatingAddress;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.settings.ValueType.Choice;
import io.waystation.spi.settings.ValueType.Whole;
import io.waystation.spi.text.Coded;

import java.util.List;
import java.util.regex.Pattern;

/** The settings for replication strategies and the in-sync set. */
final class ReplicationSettings {

    private static final Setting MIN_IN_SYNC =
            Setting.node(
                    "broker.minInSync",
                    new ReplicaCount(),
                    2,
                    "Minimum number of in-sync replicas, including the master, for the sync"
                        + " strategy to accept writes. auto: 1, until a second replica is first in"
                        + " sync, and then 2.");

    private static final Setting BELOW_MINIMUM =
            Setting.node(
                    "broker.belowMinimum",
                    new Choice(List.of("refuse", "degrade")),
                    "refuse",
                    "Behaviour of the sync strategy with too few in-sync replicas. refuse: writes"
                            + " fail with a retryable error. degrade: writes continue, and a disk"
                            + " failure can then lose acknowledged messages.");

    private static final Setting IN_SYNC_LAG =
            Setting.node(
                    "broker.inSyncLagMs",
                    new Whole(1, 3_600_000),
                    1000,
                    "A replica that delays a commit for longer than this is removed from the"
                            + " in-sync set until it has caught up.");

    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "broker.strategy",
                            new StrategyName(),
                            "single",
                            "Replication strategy: single (no replication), sync, async, raft, or"
                                + " the name of a plugin's strategy. raft requires"
                                + " store.flush=sync. While its strategy is not installed, a group"
                                + " is read-only."),
                    MIN_IN_SYNC,
                    MIN_IN_SYNC.perGroup("minInSync"),
                    BELOW_MINIMUM,
                    BELOW_MINIMUM.perGroup("belowMinimum"),
                    IN_SYNC_LAG,
                    IN_SYNC_LAG.perGroup("inSyncLagMs"),
                    Setting.group(
                            "strategy",
                            new Choice(List.of("sync", "async", "raft")),
                            "When a send is acknowledged. sync: every in-sync replica has the"
                                    + " message. async: the master has it. raft: a majority of the"
                                    + " replicas has it, and the replicas elect their own master."
                                    + " Overrides broker.strategy."),
                    new Setting(
                            Scope.GROUP,
                            "minZones",
                            new Whole(1, 9),
                            "1",
                            "Number of zones that must store a message before the sync or raft"
                                    + " strategy acknowledges it."),
                    new Setting(
                            Scope.GROUP,
                            "belowMinZones",
                            new Choice(List.of("refuse", "degrade")),
                            "refuse",
                            "Behaviour while fewer than minZones zones are in sync. refuse: writes"
                                    + " fail. degrade: writes continue in the surviving zones."),
                    Setting.group(
                            FloatingAddress.OPTION,
                            new UnicastAddress(),
                            "Unused address in the replicas' subnet that follows the master, so"
                                    + " that clients need no new route after a failover."),
                    Setting.group(
                            PublishedAddress.OPTION,
                            new BalancerAddress(),
                            "Address of a TCP load balancer that follows the master. Applications"
                                + " get it instead of the master's address while the replicas can"
                                + " reach the master through it."),
                    Setting.group(
                            PublishedAddress.EXTERNAL_OPTION,
                            new BalancerAddress(),
                            "Address of the same load balancer for external clients, which use the"
                                    + " name servers' external.port."),
                    Setting.node(
                            "broker.quarantine.bytesMax",
                            new Whole(0, 16 * TIB),
                            GIB,
                            "Maximum size of a group's quarantine directory, where a replica keeps"
                                + " messages that the new master does not have. If they do not fit,"
                                + " the replica does not follow the new master."));

    private ReplicationSettings() {}

    private record ReplicaCount() implements ValueType, Coded {
        @Override
        public Object parse(String text) {
            return text.equals(GroupOptions.AUTO) ? text : new Whole(1, 99).parse(text).toString();
        }

        @Override
        public String range() {
            return text().toString();
        }

        @Override
        public io.waystation.spi.text.Text text() {
            return io.waystation.spi.text.Text.of(
                    "VALUES_REPLICA_COUNT", "an integer from 1 to 99, or auto");
        }
    }

    private record BalancerAddress() implements ValueType, Coded {
        private static final Pattern ADDRESS =
                Pattern.compile("([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+]):[1-9][0-9]*");
        private static final Pattern WILDCARD = Pattern.compile("([0.]+|\\[[0:]+]):.*");

        @Override
        public Object parse(String text) {
            if (!ADDRESS.matcher(text).matches() || WILDCARD.matcher(text).matches()) {
                throw new IllegalArgumentException(text);
            }
            Object _ = new ValueType.Endpoints().parse(text);
            return text;
        }

        @Override
        public String range() {
            return text().toString();
        }

        @Override
        public io.waystation.spi.text.Text text() {
            return io.waystation.spi.text.Text.of(
                    "VALUES_BALANCER", "one host and port, such as mq.example.com:10911");
        }
    }

    private record UnicastAddress() implements ValueType, Coded {
        @Override
        public Object parse(String text) {
            if (!FloatingAddress.isValid(text)) {
                throw new IllegalArgumentException(text);
            }
            return text;
        }

        @Override
        public String range() {
            return text().toString();
        }

        @Override
        public io.waystation.spi.text.Text text() {
            return io.waystation.spi.text.Text.of(
                    "VALUES_UNICAST", "a unicast IPv4 address without a prefix length");
        }
    }
}
