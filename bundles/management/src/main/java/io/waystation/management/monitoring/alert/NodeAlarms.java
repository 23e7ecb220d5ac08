package io.waystation.management.monitoring.alert;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.management.core.rpc.LastResponses;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.FeatureLevel;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * Collects the alarms of this node's {@link NodeAlarmSource}s and serves them to the other nodes.
 * Runs on every node. Thread-safe.
 */
@Component(service = NodeAlarms.class, immediate = true)
public final class NodeAlarms {
    /** Maximum number of alarms that are read from one source. */
    static final int PER_SOURCE_MAX = 200;

    /** The request is the caller's latest feature level; release 1.2.0 sends a lower number. */
    private static final NodeCall<String, Response> CALL =
            new NodeCall<>("node.alarms", String.class, Response.class, Duration.ofSeconds(5))
                    .readOnly();

    record Response(List<ReplicaAlarm> alarms) {}

    private final LastResponses<String, Response> responses;
    private final List<NodeAlarmSource> sources = new CopyOnWriteArrayList<>();

    @Activate
    public NodeAlarms(@Reference NodeCalls calls) {
        responses = new LastResponses<>(calls, CALL);
        calls.serve(CALL, this::respond);
    }

    /**
     * Omits the warnings that the caller's release does not declare. It would take them for errors,
     * and fail its cluster check during a rolling upgrade.
     */
    private Response respond(String request) {
        int level = Integer.parseInt(request);
        return new Response(local().stream().filter(alarm -> isShownAt(level, alarm)).toList());
    }

    private static boolean isShownAt(int level, ReplicaAlarm alarm) {
        AlarmType type = AlarmCatalog.named(alarm.kind());
        return type.level() <= level || type.severity().isFault();
    }

    /** Registers an alarm source. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addSource(NodeAlarmSource source) {
        sources.add(source);
    }

    /** Unregisters an alarm source, so that it is no longer polled. */
    public void removeSource(NodeAlarmSource source) {
        sources.remove(source);
    }

    /** Returns the alarms of this node. Does not block. */
    public List<ReplicaAlarm> local() {
        return sources.stream().flatMap(NodeAlarms::poll).toList();
    }

    private static Stream<ReplicaAlarm> poll(NodeAlarmSource source) {
        try {
            List<ReplicaAlarm> alarms = source.alarms();
            return alarms.size() <= PER_SOURCE_MAX
                    ? alarms.stream()
                    : Stream.concat(
                            alarms.stream().limit(PER_SOURCE_MAX),
                            incomplete(source, "it has more than " + PER_SOURCE_MAX));
        } catch (RuntimeException e) {
            return incomplete(source, e.toString());
        }
    }

    private static Stream<ReplicaAlarm> incomplete(NodeAlarmSource source, String cause) {
        return Stream.of(
                new ReplicaAlarm(
                        "ALARMS_INCOMPLETE",
                        source.getClass().getName(),
                        0,
                        "Not all alarms of this component are listed: " + cause));
    }

    /**
     * Returns the alarms of all connected nodes, by node. One that fails to respond keeps its last
     * ones. Blocks for five seconds at most. An unreachable node is omitted, because a separate
     * check raises the alarm for it.
     */
    public Map<String, List<ReplicaAlarm>> ofCluster() {
        Map<String, List<ReplicaAlarm>> byNode = new TreeMap<>();
        responses
                .poll(Integer.toString(FeatureLevel.LATEST.number()))
                .forEach((node, response) -> byNode.put(node, response.alarms()));
        return byNode;
    }
}
