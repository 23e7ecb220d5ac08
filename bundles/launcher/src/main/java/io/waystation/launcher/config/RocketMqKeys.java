package io.waystation.launcher.config;

import static java.util.Map.entry;

import io.waystation.importer.EquivalentSettings;
import io.waystation.spi.settings.Setting;

import java.util.Map;
import java.util.Optional;

/** Maps the keys of RocketMQ's {@code broker.conf} to Waystation settings. Stateless. */
public final class RocketMqKeys {

    /**
     * Advice for the operator, by RocketMQ key, for the keys whose values are not imported. Copying
     * those values could detach a node from its data or cluster, weaken its durability, or delete
     * unread messages.
     */
    private static final Map<String, String> ADVICE =
            Map.ofEntries(
                    entry("brokerClusterName", "set cluster.name on every node"),
                    entry(
                            "brokerName",
                            "set broker.group before the node's first start, or create a broker"
                                    + " group of that name"),
                    entry("brokerId", "not needed: masters are elected"),
                    entry(
                            "brokerRole",
                            "set broker.strategy: sync for SYNC_MASTER, async for ASYNC_MASTER"),
                    entry("enableDLegerCommitLog", "set broker.strategy to raft"),
                    entry("enableControllerMode", "not needed: every cluster has a controller"),
                    entry("minInSyncReplicas", "set broker.minInSync"),
                    entry("flushDiskType", "set store.flush: sync (the default) or async"),
                    entry("brokerIP1", "set advertised.address"),
                    entry("bindAddress", "set bind.address"),
                    entry("listenPort", "set broker.port"),
                    entry("haListenPort", "set transport.port"),
                    entry("namesrvAddr", "set nameserver.list to Waystation's name servers"),
                    entry("storePathRootDir", "choose the directory with --home"),
                    entry("storePathCommitLog", "choose the directory with --home"),
                    entry(
                            "fileReservedTime",
                            "consumed messages are deleted after 72 hours; set"
                                + " broker.retention.hours only if unread ones may be deleted too"),
                    entry("deleteWhen", "not needed: retention runs continuously"),
                    entry(
                            "diskMaxUsedSpaceRatio",
                            "see broker.retention.diskPercent, which also deletes unconsumed"
                                    + " messages"),
                    entry("timerMaxDelaySec", "set broker.timer.daysMax"),
                    entry(
                            "aclEnable",
                            "enable access control with 'waystation client-user access-control"
                                    + " on'"),
                    entry(
                            "authenticationEnabled",
                            "create client users, then run 'waystation client-user access-control"
                                    + " on'"),
                    entry("traceTopicEnable", "not needed: message tracing is always available"),
                    entry(
                            "enablePropertyFilter",
                            "not needed: SQL92 filters are always available"));

    private RocketMqKeys() {}

    /**
     * Returns the Waystation setting to which the value of a RocketMQ key can be copied unchanged,
     * if there is one.
     */
    public static Optional<Setting> equivalent(String key) {
        return Optional.ofNullable(EquivalentSettings.all().get(key))
                .filter(_ -> !ADVICE.containsKey(key));
    }

    /**
     * Returns advice on what to configure in Waystation instead of a RocketMQ key, or empty if the
     * key has no counterpart.
     */
    public static Optional<String> advice(String key) {
        return equivalent(key)
                .map(setting -> "set " + setting.key())
                .or(() -> Optional.ofNullable(ADVICE.get(key)));
    }
}
