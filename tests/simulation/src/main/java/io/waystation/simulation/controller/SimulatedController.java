package io.waystation.simulation.controller;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.protocol.Message;
import io.waystation.controller.protocol.MessageCodec;
import io.waystation.controller.protocol.VoterOptions;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.network.SimulatedNetwork;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** A simulated controller: its voters and their leader election. Not thread-safe. */
public final class SimulatedController {
    private static final int VACANCY_MIN_NS = 100_000_000;
    private static final int VACANCY_MAX_NS = 300_000_000;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final SimulatedNetwork network;
    private final LeaseTimes times;
    private final Consensus consensus;
    private final Map<NodeId, SimulatedVoter> voters = new TreeMap<>();
    private final SimulatedMembers members = new SimulatedMembers(this);
    private final Map<NodeId, SimulatedMastership> joined = new TreeMap<>();
    private Predicate<ControllerCommand> isDropped = command -> false;
    private @Nullable NodeId leader;
    private boolean isVacant;
    private VoterFaults faults = VoterFaults.NONE;

    /**
     * Creates a controller without voters.
     *
     * @param transition the function that applies commands to the state
     */
    public SimulatedController(
            EventLoop loop,
            RandomGenerator random,
            SimulatedNetwork network,
            LeaseTimes times,
            StateTransition transition) {
        this.loop = loop;
        this.random = random;
        this.network = network;
        this.times = times;
        this.consensus = new Consensus(loop, random, transition);
    }

    /**
     * Creates and starts the nodes that are eligible to vote.
     *
     * @param founders the subset of the nodes that forms the initial voter set
     */
    public void startVoters(List<NodeId> ids, List<NodeId> founders) {
        members.begin(founders);
        ids.forEach(id -> voters.put(id, new SimulatedVoter(id, this)));
        voters.values().forEach(SimulatedVoter::start);
    }

    /** Returns all nodes that are eligible to vote, whether or not they are currently voters. */
    public List<NodeId> voters() {
        return new ArrayList<>(voters.keySet());
    }

    public LeaseTimes times() {
        return times;
    }

    /** Returns the state after all committed commands. */
    public ControllerState state() {
        return consensus.state();
    }

    /**
     * Registers an observer that is called immediately after each committed command that the
     * controller's state machine accepts.
     */
    public void observe(Consumer<ControllerCommand> observer) {
        consensus.observe(observer);
    }

    /**
     * Sets a filter that drops commands before they are committed.
     *
     * @param filter matches the commands to drop
     */
    public void dropCommands(Predicate<ControllerCommand> filter) {
        isDropped = filter;
    }

    /** Gives all voters a deliberate bug. */
    public void plant(VoterFaults planted) {
        faults = planted;
    }

    VoterFaults faults() {
        return faults;
    }

    /** Commits an operator's command immediately. */
    public void commitNow(ControllerCommand command) {
        consensus.commit(command);
    }

    public void crash(NodeId voter) {
        voter(voter).crash();
    }

    public void start(NodeId voter) {
        voter(voter).start();
    }

    public boolean isUp(NodeId voter) {
        return voter(voter).isUp();
    }

    /** Returns the controller leader, or null if there is none. */
    public @Nullable NodeId leader() {
        return leader;
    }

    /** Wipes a crashed voter's disk if the other voters still form a majority. */
    public void wipe(NodeId voter) {
        if (members.hasMajorityWithout(voter)) {
            voter(voter).wipe();
        }
    }

    SimulatedVoter voter(NodeId id) {
        SimulatedVoter voter = voters.get(id);
        if (voter == null) {
            throw new IllegalStateException("no voter " + id);
        }
        return voter;
    }

    void joined(NodeId node, SimulatedMastership mastership) {
        joined.put(node, mastership);
    }

    VoterOptions options() {
        return new VoterOptions(members.founders(), times, Map.of());
    }

    /** Encodes and sends a message between nodes and voters. */
    void send(NodeId from, NodeId to, Message message) {
        ByteBuffer bytes = MessageCodec.encode(message);
        if (from.equals(to)) {
            deliver(from, to, bytes);
        } else {
            network.send(from, to, () -> deliver(from, to, bytes));
        }
    }

    private void deliver(NodeId from, NodeId to, ByteBuffer bytes) {
        switch (MessageCodec.decode(bytes)) {
            case Message.ToVoter message -> {
                if (voters.containsKey(to)) {
                    voter(to).receive(from, message);
                }
            }
            case Message.ToNode message -> {
                SimulatedMastership node = joined.get(to);
                if (node != null) {
                    node.receive(from, message);
                }
            }
        }
    }

    EventLoop loop() {
        return loop;
    }

    RandomGenerator random() {
        return random;
    }

    SimulatedNetwork network() {
        return network;
    }

    Consensus consensus() {
        return consensus;
    }

    void submit(ControllerCommand command) {
        consensus.submit(command, () -> hasMajority() && !isDropped.test(command));
    }

    SimulatedMembers members() {
        return members;
    }

    /** Returns all nodes to which the controller's voters can send messages. */
    Set<NodeId> nodes() {
        Set<NodeId> nodes = new TreeSet<>(voters.keySet());
        nodes.addAll(joined.keySet());
        return nodes;
    }

    private boolean hasMajority() {
        return voters.keySet().stream().anyMatch(members::hasMajority);
    }

    /**
     * Returns whether the voter is the leader. A leader that has lost its majority is deposed, and
     * a successor is elected after a random delay.
     */
    boolean isLeader(NodeId voter) {
        if (leader != null && !members.hasMajority(leader)) {
            leader = null;
        }
        if (leader == null && !isVacant) {
            isVacant = true;
            loop.after(VACANCY_MIN_NS + random.nextInt(VACANCY_MAX_NS), this::chooseLeader);
        }
        return voter.equals(leader);
    }

    /** Makes the current leader step down. */
    void resign() {
        leader = null;
    }

    private void chooseLeader() {
        isVacant = false;
        List<NodeId> candidates = voters.keySet().stream().filter(members::hasMajority).toList();
        if (!candidates.isEmpty()) {
            leader = candidates.get(random.nextInt(candidates.size()));
        }
    }
}
