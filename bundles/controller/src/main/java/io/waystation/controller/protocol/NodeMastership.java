package io.waystation.controller.protocol;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.Election;
import io.waystation.controller.RecordElection;
import io.waystation.controller.VoterSet;
import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.controller.admin.KeyValueStore;
import io.waystation.controller.admin.MastershipAdmin;
import io.waystation.controller.admin.TopologyAdmin;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.protocol.Message.CommandRequest;
import io.waystation.controller.protocol.Message.DesiredStateResponse;
import io.waystation.controller.protocol.Message.ElectionRecorded;
import io.waystation.controller.protocol.Message.HandOverRequest;
import io.waystation.controller.protocol.Message.HeartbeatRequest;
import io.waystation.controller.protocol.Message.HeartbeatResponse;
import io.waystation.controller.protocol.Message.PlacementUpdate;
import io.waystation.controller.protocol.Message.ReplicaUnavailable;
import io.waystation.controller.protocol.Message.StateDeltaResponse;
import io.waystation.controller.protocol.Message.StateResponse;
import io.waystation.controller.protocol.Message.VoterSetUpdate;
import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.mastership.Placement;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A node's client of the controller. It sends heartbeats for all local replicas to every voter and
 * dispatches the responses. Thread-safe; replicas receive all callbacks on one executor.
 */
public final class NodeMastership implements MastershipProvider, AutoCloseable {
    private static final int TASKS_MAX = 10_000;
    private static final long DESIRED_STATE_INTERVAL_NS = 500_000_000;
    private static final long REPORT_RETRY_NS = 1_000_000_000;
    private static final int REPORT_ATTEMPTS = 10;

    private final NodeId self;
    private final LeaseTimes times;
    private final NodeEnvironment environment;
    private final NodePorts ports;
    private final SerialExecutor executor;
    private final AdminClient admin;
    private final FalseFailovers falseFailovers;

    private volatile Consumer<Placement> placements = placement -> {};
    private volatile int failureDetectionMs = NodeTransport.DEFAULT_FAILURE_DETECTION_MS;

    // The following fields are confined to the executor.
    private VoterSet voters;
    private final Map<GroupName, ReplicaMastership> replicas = new TreeMap<>();

    /**
     * The replicas of groups that elect their own master, as under raft. These replicas send no
     * heartbeats and only request their desired state.
     */
    private final Map<GroupName, ReplicaMastership> selfElected = new TreeMap<>();

    /** The election reports that the controller leader has not acknowledged yet. */
    private final Set<RecordElection> unacknowledgedReports = new HashSet<>();

    /** Groups whose replica on this node cannot be opened. */
    private final Set<GroupName> unavailable = new ConcurrentSkipListSet<>();

    private long lastHeartbeatNumber;
    private boolean isHeartbeatQueued;
    private long desiredStateRequestedNs;

    /**
     * Creates the client and starts its heartbeats.
     *
     * @param voters the initial voters, from which the node learns the current voter set
     */
    public NodeMastership(
            NodeId self,
            List<NodeId> voters,
            LeaseTimes times,
            NodeEnvironment environment,
            NodePorts ports) {
        this.self = self;
        this.voters = initialVoterSet(voters);
        this.times = times;
        this.environment = environment;
        this.ports = ports;
        this.falseFailovers = new FalseFailovers(self, environment.clock());
        this.executor = environment.executor("mastership", TASKS_MAX);
        this.admin = new AdminClient(() -> this.voters.nodes(), ports, executor, this::reportCause);
        executor.execute(this::tickPeriodically);
    }

    /**
     * Returns a placeholder voter set with version 0. Voters confirm no heartbeat that carries this
     * version, and respond with the current voter set instead.
     */
    private static VoterSet initialVoterSet(List<NodeId> voters) {
        return new VoterSet(
                0, voters.stream().collect(Collectors.toMap(Function.identity(), voter -> 0)));
    }

    @Override
    public Mastership open(
            GroupName group,
            ReplicaIdentity identity,
            Supplier<LogEnd> logEnd,
            Map<String, String> ownOptions) {
        unavailable.remove(group);
        return new ReplicaMastership(
                new ReplicaMastership.Incarnation(
                        group, self, identity, logEnd, ownOptions, environment.random().nextLong()),
                this);
    }

    @Override
    public void reportUnavailable(GroupName group) {
        unavailable.add(group);
    }

    @Override
    public void watch(Consumer<Placement> watcher) {
        placements = watcher;
    }

    /**
     * Sets the failure detection time that this node reports as in effect. Its leases do not depend
     * on it, because the voters state their duration.
     */
    public void reportFailureDetectionMs(int timeMs) {
        failureDetectionMs = timeMs;
    }

    /**
     * Returns a replica's options, with this node's failure detection time unless it is the
     * default.
     */
    Map<String, String> withFailureDetection(Map<String, String> options) {
        if (failureDetectionMs == NodeTransport.DEFAULT_FAILURE_DETECTION_MS) {
            return options;
        }
        Map<String, String> all = new TreeMap<>(options);
        all.put(Configuration.FAILURE_DETECTION, Integer.toString(failureDetectionMs));
        return all;
    }

    public FalseFailovers falseFailovers() {
        return falseFailovers;
    }

    /** Returns the administrative operations for this node. */
    public MastershipAdmin admin() {
        return admin;
    }

    /** Returns this node's client of the configuration document. */
    public ConfigurationDocument configuration() {
        return new ConfigurationClient(admin, this);
    }

    /** Returns this node's client of the consoles' key-value store. */
    public KeyValueStore keyValues() {
        return new KeyValueClient(admin, this);
    }

    /** Returns this node's client for topology changes. */
    public TopologyAdmin topology() {
        return new TopologyClient(admin, this);
    }

    /** Handles a message from any node, including this one, on the executor. */
    public void receive(NodeId from, Message.ToNode message) {
        executor.execute(() -> {
            switch (message) {
                case HeartbeatResponse response -> onHeartbeatResponse(from, response);
                case StateResponse stateResponse -> admin.onStateResponse(from, stateResponse);
                case StateDeltaResponse delta -> admin.onStateDeltaResponse(from, delta);
                case HandOverRequest handOver -> {
                    ReplicaMastership replica =
                            replicas.getOrDefault(
                                    handOver.group(), selfElected.get(handOver.group()));
                    if (replica != null) {
                        replica.handOver(handOver);
                    }
                }
                case VoterSetUpdate voterSetUpdate -> changeVoters(voterSetUpdate.voters());
                case PlacementUpdate placementUpdate ->
                        placements.accept(placementUpdate.placement());
                case DesiredStateResponse desiredStateResponse -> {
                    ReplicaMastership replica = selfElected.get(desiredStateResponse.group());
                    if (replica != null) {
                        replica.onDesiredState(desiredStateResponse.desiredState());
                    }
                }
                case ElectionRecorded recorded -> unacknowledgedReports.remove(recorded.note());
            }
        });
    }

    private void changeVoters(VoterSet newVoters) {
        if (newVoters.version() > voters.version()) {
            voters = newVoters;
            replicas.values().forEach(replica -> replica.changeVoters(newVoters.nodes()));
            queueHeartbeat();
        }
    }

    private void onHeartbeatResponse(NodeId voter, HeartbeatResponse response) {
        response.replicas()
                .forEach(replicaResponse -> {
                    ReplicaMastership replica = replicas.get(replicaResponse.group());
                    if (replica != null) {
                        replica.onHeartbeatResponse(voter, response, replicaResponse);
                    }
                });
    }

    @Override
    public void close() {
        executor.close();
    }

    SerialExecutor executor() {
        return executor;
    }

    LeaseTimes times() {
        return times;
    }

    NodePorts ports() {
        return ports;
    }

    NodeEnvironment environment() {
        return environment;
    }

    Set<NodeId> voters() {
        return voters.nodes();
    }

    void addReplica(ReplicaMastership replica) {
        replicas.put(replica.group(), replica);
        queueHeartbeat();
    }

    void addSelfElectedReplica(ReplicaMastership replica) {
        selfElected.put(replica.group(), replica);
    }

    void removeReplica(ReplicaMastership replica) {
        replicas.remove(replica.group(), replica);
        selfElected.remove(replica.group(), replica);
    }

    /**
     * Sends a command to all voters, because some may be unreachable. The caller must retry until
     * it observes the outcome.
     */
    void sendCommand(ControllerCommand command) {
        voters.nodes().forEach(voter -> ports.send(voter, new CommandRequest(command, false)));
    }

    /**
     * Sends a report for a group's election history. It is retried for up to ten seconds until the
     * leader acknowledges it, because there may be no leader at the moment.
     */
    void reportElection(GroupName group, Election election) {
        RecordElection note = new RecordElection(group, election);
        executor.execute(() -> {
            unacknowledgedReports.add(note);
            reportElection(note, REPORT_ATTEMPTS);
        });
    }

    /** Reports why a term began. */
    void reportCause(GroupName group, Term term, Election.Cause cause) {
        reportElection(group, Election.causedBy(term, cause));
    }

    private void reportElection(RecordElection note, int attemptsLeft) {
        if (attemptsLeft > 0 && unacknowledgedReports.contains(note)) {
            sendCommand(note);
            executor.schedule(REPORT_RETRY_NS, () -> reportElection(note, attemptsLeft - 1));
        } else {
            unacknowledgedReports.remove(note);
        }
    }

    /**
     * Sends a heartbeat without waiting for the next interval. Calls before it is sent are
     * coalesced.
     */
    void queueHeartbeat() {
        if (!isHeartbeatQueued) {
            isHeartbeatQueued = true;
            executor.execute(this::sendHeartbeat);
        }
    }

    private void tickPeriodically() {
        falseFailovers.onHeartbeat(ports.moment().bootNs());
        sendHeartbeat();
        requestDesiredStates();
        sendUnavailable();
        executor.schedule(times.heartbeatIntervalNs(), this::tickPeriodically);
    }

    /** Reports the replicas that cannot be opened, so that elections do not wait for them. */
    private void sendUnavailable() {
        for (GroupName group : unavailable) {
            voters.nodes().forEach(voter -> ports.send(voter, new ReplicaUnavailable(group)));
        }
    }

    private void requestDesiredStates() {
        long nowNs = ports.moment().monotonicNs();
        if (!selfElected.isEmpty()
                && nowNs - desiredStateRequestedNs >= DESIRED_STATE_INTERVAL_NS) {
            desiredStateRequestedNs = nowNs;
            selfElected
                    .values()
                    .forEach(replica ->
                            voters.nodes()
                                    .forEach(voter ->
                                            ports.send(voter, replica.desiredStateRequest())));
        }
    }

    private void sendHeartbeat() {
        isHeartbeatQueued = false;
        if (replicas.isEmpty()) {
            return;
        }
        lastHeartbeatNumber++;
        HeartbeatRequest heartbeat =
                new HeartbeatRequest(
                        lastHeartbeatNumber,
                        voters.version(),
                        replicas.values().stream()
                                .map(replica -> replica.nextHeartbeat(lastHeartbeatNumber))
                                .toList());
        voters.nodes().forEach(voter -> ports.send(voter, heartbeat));
    }
}
