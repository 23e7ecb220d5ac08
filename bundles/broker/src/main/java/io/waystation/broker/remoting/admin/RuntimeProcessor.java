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
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.stats.Series;
import io.waystation.broker.stats.Traffic;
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
import java.util.stream.Collectors;

/**
 * Reports the broker's runtime statistics and configuration under the keys that RocketMQ's tools
 * expect.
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

    public void runtime(RemotingChannel channel, RemotingCommand request) {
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
                    if (request.optionalBoolean("zoneTraffic", false)) {
                        table.putAll(context.traffic().zones().lastHour());
                    }
                    if (request.optionalBoolean("messageCount", false)) {
                        table.put("waystation.messages", Long.toString(messages.count()));
                    }
                    if (request.optionalBoolean("clients", false)) {
                        table.putAll(context.clients().describe());
                    }
                    channel.respond(
                            request.response(ResponseCode.SUCCESS)
                                    .withBody(TextTable.encode(table)));
                });
    }

    /** Reads the runtime statistics on a reader thread. They are empty if its queue is full. */
    public CompletableFuture<Map<String, String>> status() {
        CompletableFuture<Map<String, String>> status = new CompletableFuture<>();
        if (!context.readers().execute(() -> status.complete(table()))) {
            status.complete(Map.of());
        }
        return status;
    }

    private Map<String, String> table() {
        Map<String, String> table = new LinkedHashMap<>();
        addTraffic(table);
        addStore(table);
        addQueueMetrics(table);
        addReplica(table);
        alarms.list().forEach(alarm -> alarm.addTo(table));
        return table;
    }

    private void addTraffic(Map<String, String> table) {
        Traffic traffic = context.traffic();
        Traffic.Days days = traffic.days();
        table.put("bootTimestamp", Long.toString(startedMs));
        table.put("waystation.sendLatencyUs", traffic.sendLatencies().encode());
        traffic.addTo(table);
        context.rateLimits().addTo(table);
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
        String used = Double.toString((double) (disk.total() - disk.usable()) / disk.total());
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

    /** Adds this replica's role, term and replication positions. The term is 0 if none is known. */
    private void addReplica(Map<String, String> table) {
        GroupStatus status = context.replica().status();
        BrokerOptions options = context.options();
        NodeId master = status.master();
        table.put("waystation.latencyMs", Double.toString(context.traffic().latencyMs()));
        table.put("waystation.heapRatio", Double.toString(heapRatio()));
        table.put("waystation.zone", options.zone());
        table.put("waystation.strategy", context.replica().strategy(options.strategy()));
        table.put("waystation.weakness", context.durability().weakness());
        table.put(
                "waystation.minInSync", Integer.toString(options.replicas().options().minInSync()));
        table.put("waystation.node", context.setup().node().value());
        table.put("waystation.role", status.role().name().toLowerCase(Locale.ROOT));
        table.put("waystation.term", Long.toString(status.term().value()));
        table.put("waystation.master", master == null ? "" : master.value());
        table.put(
                "waystation.inSync",
                status.inSync().stream().map(NodeId::value).collect(Collectors.joining(",")));
        table.put("waystation.committed", Long.toString(status.committedPosition()));
        table.put("waystation.appended", Long.toString(status.appendedPosition()));
        table.put("waystation.holes", Long.toString(context.view().storeStatus().holeBytes()));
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
