package io.waystation.controller.protocol;

import io.waystation.controller.ConfigurationDocument;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.Election;
import io.waystation.controller.KeyValueStore;
import io.waystation.controller.LeaseTimes;
import io.waystation.controller.MastershipAdmin;
import io.waystation.controller.NoteElection;
import io.waystation.controller.TopologyAdmin;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.Message.Beats;
import io.waystation.controller.protocol.Message.Electorate;
import io.waystation.controller.protocol.Message.HandOverOrder;
import io.waystation.controller.protocol.Message.Knowledge;
import io.waystation.controller.protocol.Message.Noted;
import io.waystation.controller.protocol.Message.Placed;
import io.waystation.controller.protocol.Message.Request;
import io.waystation.controller.protocol.Message.Told;
import io.waystation.controller.protocol.Message.Unavailable;
import io.waystation.controller.protocol.Message.Wished;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.MastershipProvider;
import io.waystation.spi.mastership.Placement;
import io.waystation.spi.mastership.ReplicaIdentity;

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
 * A node's end of mastership, for all of its replicas: beats to every voter, and hands over what
 * comes back. Thread-safe; what replicas hear they hear on one thread.
 */
public final class NodeMastership implements MastershipProvider, AutoCloseable {
    private static final int TASKS_MAX = 10_000;
    private static final long ASK_AGAIN_NS = 500_000_000;
    private static final long TELL_AGAIN_NS = 1_000_000_000;
    private static final int TELL_TRIES = 10;

    private final NodeId self;
    private final LeaseTimes times;
    private final NodeEnvironment environment;
    private final NodePorts ports;
    private final SerialExecutor executor;
    private final Inquiries inquiries;

    private volatile Consumer<Placement> placements = placement -> {};

    // By tasks of the executor alone:
    private VoterSet voters;
    private final Map<GroupName, ReplicaMastership> replicas = new TreeMap<>();

    /** Those whose strategy elects by itself: they only ask what is wanted of them. */
    private final Map<GroupName, ReplicaMastership> selfElected = new TreeMap<>();

    /** What was told of elections, and perhaps nobody has kept yet. */
    private final Set<NoteElection> untold = new HashSet<>();

    /** Groups whose replica on this node cannot be opened. */
    private final Set<GroupName> unavailable = new ConcurrentSkipListSet<>();

    private long lastBeat;
    private boolean isBeatDue;
    private long askedNs;

    /**
     * @param voters with whom the controller begins; those that there are tell of others
     */
    public NodeMastership(
            NodeId self,
            List<NodeId> voters,
            LeaseTimes times,
            NodeEnvironment environment,
            NodePorts ports) {
        this.self = self;
        this.voters = begunWith(voters);
        this.times = times;
        this.environment = environment;
        this.ports = ports;
        this.executor = environment.executor("mastership", TASKS_MAX);
        this.inquiries = new Inquiries(() -> this.voters.nodes(), ports, executor);
        executor.execute(this::beatAgain);
    }

    /** No voter confirms anything that counts by that: it tells of the set that there is. */
    private static VoterSet begunWith(List<NodeId> voters) {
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
                new ReplicaMastership.Life(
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

    /** What an operator at this node can ask. */
    public MastershipAdmin admin() {
        return inquiries;
    }

    /** The configuration document, for an operator at this node. */
    public ConfigurationDocument configuration() {
        return new ConfigurationChanges(inquiries, this);
    }

    /** What the consoles of the cluster share, for the one of this node. */
    public KeyValueStore keyValues() {
        return new KeyValueChanges(inquiries, this);
    }

    /** Returns the means to change the topology from this node. */
    public TopologyAdmin topology() {
        return new TopologyChanges(inquiries, this);
    }

    /** A message has come from a node, perhaps from this one. */
    public void receive(NodeId from, Message.ToNode message) {
        executor.execute(
                () -> {
                    switch (message) {
                        case Told told -> told(from, told);
                        case Knowledge knowledge -> inquiries.answered(from, knowledge);
                        case HandOverOrder order -> {
                            ReplicaMastership replica =
                                    replicas.getOrDefault(
                                            order.group(), selfElected.get(order.group()));
                            if (replica != null) {
                                replica.handOver(order);
                            }
                        }
                        case Electorate electorate -> changeVoters(electorate.voters());
                        case Placed placed -> placements.accept(placed.placement());
                        case Wished wished -> {
                            ReplicaMastership replica = selfElected.get(wished.group());
                            if (replica != null) {
                                replica.want(wished.wish());
                            }
                        }
                        case Noted noted -> untold.remove(noted.note());
                    }
                });
    }

    private void changeVoters(VoterSet now) {
        if (now.version() > voters.version()) {
            voters = now;
            replicas.values().forEach(replica -> replica.changeVoters(now.nodes()));
            beatSoon();
        }
    }

    private void told(NodeId voter, Told told) {
        told.answers()
                .forEach(
                        answer -> {
                            ReplicaMastership replica = replicas.get(answer.group());
                            if (replica != null) {
                                replica.told(voter, told.number(), answer);
                            }
                        });
    }

    @Override
    public void close() {
        executor.close();
    }

    // --- for replicas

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

    void joined(ReplicaMastership replica) {
        replicas.put(replica.group(), replica);
        beatSoon();
    }

    void ordered(ReplicaMastership replica) {
        selfElected.put(replica.group(), replica);
    }

    void left(ReplicaMastership replica) {
        replicas.remove(replica.group(), replica);
        selfElected.remove(replica.group(), replica);
    }

    /** Asks all voters, of which some may be gone, until the sender hears that it is decided. */
    void request(ControllerCommand command) {
        voters.nodes().forEach(voter -> ports.send(voter, new Request(command, false)));
    }

    /**
     * Tells something for the history of a group until the voter that leads has it, for ten seconds
     * at the most: perhaps none does now.
     */
    void tell(GroupName group, Election election) {
        NoteElection note = new NoteElection(group, election);
        executor.execute(
                () -> {
                    untold.add(note);
                    tell(note, TELL_TRIES);
                });
    }

    private void tell(NoteElection note, int tries) {
        if (tries > 0 && untold.contains(note)) {
            request(note);
            executor.schedule(TELL_AGAIN_NS, () -> tell(note, tries - 1));
        } else {
            untold.remove(note);
        }
    }

    /** Does not wait for the next beat; one for all that want it. */
    void beatSoon() {
        if (!isBeatDue) {
            isBeatDue = true;
            executor.execute(this::beat);
        }
    }

    private void beatAgain() {
        beat();
        askWhatIsWanted();
        sendUnavailable();
        executor.schedule(times.beatNs(), this::beatAgain);
    }

    /** Before level 3, elections wait for these replicas as for any missing one. */
    private void sendUnavailable() {
        if (!unavailable.isEmpty() && environment.features().isEnabled(FeatureLevel.V3)) {
            for (GroupName group : unavailable) {
                voters.nodes().forEach(voter -> ports.send(voter, new Unavailable(group)));
            }
        }
    }

    private void askWhatIsWanted() {
        long nowNs = ports.moment().monotonicNs();
        if (!selfElected.isEmpty() && nowNs - askedNs >= ASK_AGAIN_NS) {
            askedNs = nowNs;
            selfElected
                    .values()
                    .forEach(
                            replica ->
                                    voters.nodes()
                                            .forEach(
                                                    voter ->
                                                            ports.send(voter, replica.question())));
        }
    }

    private void beat() {
        isBeatDue = false;
        if (replicas.isEmpty()) {
            return;
        }
        lastBeat++;
        Beats beats =
                new Beats(
                        lastBeat,
                        voters.version(),
                        replicas.values().stream().map(replica -> replica.beat(lastBeat)).toList());
        voters.nodes().forEach(voter -> ports.send(voter, beats));
    }
}
