package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.group.retention.RetentionControl;
import io.waystation.broker.group.state.StateDigest;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.CallTable;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.stats.Series;
import io.waystation.broker.stats.Traffic;
import io.waystation.internal.call.PreviousRelease;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.internal.call.ReplicaCalls.Clients;
import io.waystation.internal.call.ReplicaCalls.MessageCount;
import io.waystation.internal.call.ReplicaCalls.ZoneCounts;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.internal.status.ReplicaStatistics;
import io.waystation.internal.store.StoreStatus;
import io.waystation.spi.NodeId;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.body.TrafficStats;
import io.waystation.wire.net.RemotingChannel;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Reports the replica's status to management, and its runtime statistics and configuration under
 * the keys that RocketMQ's tools expect.
 */
public final class RuntimeProcessor {

    private static final int MS_PER_HOUR = 3_600_000;

    private final BrokerContext context;
    private final GroupAlarms alarms;
    private final RetentionControl retentionControl;
    private final MessageTotal messages;
    private final long startedMs;

    public RuntimeProcessor(
            BrokerContext context, GroupAlarms alarms, RetentionControl retentionControl) {
        this.context = context;
        this.alarms = alarms;
        messages = new MessageTotal(context);
        this.retentionControl = retentionControl;
        startedMs = context.clock().wallMs();
    }

    public void serve(CallTable calls) {
        calls.read(ReplicaCalls.STATUS, _ -> status());
        calls.read(ReplicaCalls.MESSAGE_COUNT, _ -> new MessageCount(messages.count()));
        calls.read(ReplicaCalls.CLIENTS, _ -> new Clients(context.clients().list()));
        calls.read(
                ReplicaCalls.ZONE_TRAFFIC,
                _ ->
                        new ZoneCounts(
                                context.options().zone(), context.traffic().zones().lastHour()));
    }

    public void runtime(RemotingChannel channel, RemotingCommand request) {
        if (request.has(PreviousRelease.DRAIN_FIELD)) {
            throw new WireException(ResponseCode.SERVICE_NOT_AVAILABLE, PreviousRelease.REFUSAL);
        }
        context.read(
                channel,
                request,
                () -> {
                    Map<String, String> table = table();
                    if (request.optionalBoolean("stateDigest", false)) {
                        addStateDigest(table);
                    }
                    String topic = request.optionalText("waitingFor");
                    if (topic != null) {
                        long waiting = context.view().pendingCount(topic);
                        table.put("waystation.waiting", Long.toString(waiting));
                    }
                    if (request.optionalBoolean("clients", false)) {
                        PreviousRelease.addClients(table, context.clients().list());
                    }
                    channel.respond(
                            request.response(ResponseCode.SUCCESS)
                                    .withBody(TextTable.encode(table)));
                });
    }

    /** Reads the status on a reader thread. There is none if its queue is full. */
    public CompletableFuture<BrokerStatus> readStatus() {
        CompletableFuture<BrokerStatus> status = new CompletableFuture<>();
        if (!context.readers().execute(() -> status.complete(status()))) {
            status.complete(BrokerStatus.NONE);
        }
        return status;
    }

    private BrokerStatus status() {
        GroupStatus status = context.replica().status();
        BrokerOptions options = context.options();
        NodeId master = status.master();
        return new BrokerStatus(
                context.setup().node().value(),
                options.zone(),
                context.replica().strategy(options.strategy()),
                options.replicas().options().minInSync(),
                status.role().name().toLowerCase(Locale.ROOT),
                status.term(),
                master == null ? "" : master.value(),
                status.inSync().stream().map(NodeId::value).toList(),
                status.committedPosition(),
                status.appendedPosition(),
                context.view().storeStatus().holeBytes(),
                statistics(status),
                alarms.list());
    }

    private ReplicaStatistics statistics(GroupStatus status) {
        Traffic traffic = context.traffic();
        return new ReplicaStatistics(
                Traffic.perSecond(traffic.in()),
                Traffic.perSecond(traffic.out()),
                usedRatio(context.setup().disk().get()),
                heapRatio(),
                traffic.latencyMs(),
                (double) traffic.in().total(),
                (double) traffic.out().total(),
                traffic.repeatsTotal(),
                (double) status.waitingBytes(),
                traffic.sendLatencies().snapshot(),
                context.rateLimits().counts());
    }

    private static double usedRatio(DiskUsage disk) {
        return (double) (disk.total() - disk.usable()) / disk.total();
    }

    private Map<String, String> table() {
        Map<String, String> table = new LinkedHashMap<>();
        addTraffic(table);
        addStore(table);
        addQueueMetrics(table);
        table.put("waystation.weakness", context.durability().weakness());
        alarms.list().forEach(alarm -> alarm.addTo(table));
        PreviousRelease.addStatus(table, status());
        return table;
    }

    private void addTraffic(Map<String, String> table) {
        Traffic traffic = context.traffic();
        Traffic.Days days = traffic.days();
        table.put("bootTimestamp", Long.toString(startedMs));
        traffic.addTo(table);
        Duration up = Duration.ofMillis(context.clock().wallMs() - startedMs);
        table.put(
                "runtime",
                "[ %s days, %s hours, %s minutes, %s seconds ]"
                        .formatted(
                                up.toDays(),
                                up.toHoursPart(),
                                up.toMinutesPart(),
                                up.toSecondsPart()));
        table.put("putMessageTimesTotal", Long.toString(traffic.in().total()));
        table.put("msgPutTotalYesterdayMorning", Long.toString(days.inBefore()));
        table.put("msgPutTotalTodayMorning", Long.toString(days.in()));
        table.put("msgPutTotalTodayNow", Long.toString(traffic.in().total()));
        table.put("msgGetTotalYesterdayMorning", Long.toString(days.outBefore()));
        table.put("msgGetTotalTodayMorning", Long.toString(days.out()));
        table.put("msgGetTotalTodayNow", Long.toString(traffic.out().total()));
    }

    private void addStore(Map<String, String> table) {
        StoreStatus store = context.view().storeStatus();
        DiskUsage disk = context.setup().disk().get();
        table.put("brokerActive", Boolean.toString(context.replica().isMaster()));
        table.put("brokerVersionDesc", "Waystation");
        table.put("brokerVersion", Integer.toString(RemotingCommand.VERSION));
        table.put("commitLogMinOffset", Long.toString(store.trimmedPosition()));
        table.put("commitLogMaxOffset", Long.toString(store.appliedPosition()));
        table.put("waystation.unreadDeleted", Long.toString(retentionControl.unreadDeleted()));
        table.put("commitLogDirCapacity", capacity(disk));
        String used = Double.toString(usedRatio(disk));
        table.put("commitLogDiskRatio", used);
        table.put("consumeQueueDiskRatio", used);
        table.put(
                "dispatchBehindBytes",
                Long.toString(store.appendedPosition() - store.appliedPosition()));
        table.put(
                "earliestMessageTimeStamp",
                Long.toString(context.view().finder().earliestStoreTimeMs()));
    }

    private static String capacity(DiskUsage disk) {
        return "Total : "
                + (disk.total() >> 20)
                + " MiB, Free : "
                + (disk.usable() >> 20)
                + " MiB.";
    }

    /**
     * Adds the queued send bytes, and placeholders for RocketMQ's internal metrics. RocketMQ's
     * exporter fails if one of those is missing.
     */
    private void addQueueMetrics(Map<String, String> table) {
        table.put("pageCacheLockTimeMills", "0");
        table.put("dispatchMaxBuffer", "0");
        table.put("getMessageEntireTimeMax", "0");
        table.put("remainTransientStoreBufferNumbs", "0");
        table.put("startAcceptSendRequestTimeStamp", "0");
        table.put("remainHowManyDataToFlush", "0 B");
        for (String queue : new String[] {"send", "pull", "query"}) {
            table.put(queue + "ThreadPoolQueueSize", "0");
            table.put(queue + "ThreadPoolQueueCapacity", "0");
            table.put(queue + "ThreadPoolQueueHeadWaitTimeMills", "0");
        }
        table.put("waitingSendBytes", Long.toString(context.replica().status().waitingBytes()));
    }

    /**
     * Adds a digest of the state table for comparing replicas. It is omitted while the state is
     * changing.
     */
    private void addStateDigest(Map<String, String> table) {
        StateDigest digest = context.view().stateDigest();
        if (digest != null) {
            table.put("waystation.stateDigest", digest.position() + " " + digest.sha256());
        }
    }

    private static double heapRatio() {
        Runtime java = Runtime.getRuntime();
        return (double) (java.totalMemory() - java.freeMemory()) / java.maxMemory();
    }

    public void trim(RemotingChannel channel, RemotingCommand request) {
        retentionControl.trimExpired(Refusals.responder(channel, request));
    }

    public void config(RemotingChannel channel, RemotingCommand request) {
        GroupSetup setup = context.setup();
        StringBuilder text = new StringBuilder();
        line(text, "brokerName", setup.group().value());
        line(text, "brokerClusterName", setup.cluster());
        line(text, "brokerId", 0);
        line(text, "brokerIP1", context.storeHost().toSocketAddress().getHostString());
        line(text, "listenPort", context.storeHost().port());
        line(text, "autoCreateTopicEnable", context.rules().topics().createsTopics());
        line(text, "autoCreateSubscriptionGroup", context.rules().topics().createsGroups());
        line(text, "defaultTopicQueueNums", context.rules().topics().queues());
        line(text, "fileReservedTime", context.rules().retention().consumedAgeMs() / MS_PER_HOUR);
        line(text, "diskMaxUsedSpaceRatio", context.rules().retention().diskPercent());
        line(text, "maxMessageSize", context.rules().topics().bodyBytesMax());
        line(text, "traceTopicEnable", true);
        line(text, "enablePropertyFilter", true);
        channel.respond(
                request.response(ResponseCode.SUCCESS)
                        .add("version", context.view().storeStatus().appliedPosition())
                        .withBody(text.toString().getBytes(StandardCharsets.UTF_8)));
    }

    private static void line(StringBuilder text, String key, Object value) {
        text.append(key).append('=').append(value).append('\n');
    }

    public void refuseConfig(RemotingChannel channel, RemotingCommand request) {
        channel.respond(
                request.response(
                        ResponseCode.NO_PERMISSION,
                        "broker settings cannot be changed by this request: edit"
                                + " etc/waystation.properties and restart the node"));
    }

    public void traffic(RemotingChannel channel, RemotingCommand request) {
        String name = request.requiredText("statsName");
        String key = request.requiredText("statsKey");
        Series series = context.traffic().series(name, key);
        if (series == null) {
            throw new WireException(
                    ResponseCode.SYSTEM_ERROR,
                    "no statistics for " + Names.printable(name + " of " + key));
        }
        channel.respond(
                request.response(ResponseCode.SUCCESS)
                        .withBody(
                                new TrafficStats(
                                                series.lastMinute(),
                                                series.lastHour(),
                                                series.lastDay())
                                        .encode()));
    }
}
