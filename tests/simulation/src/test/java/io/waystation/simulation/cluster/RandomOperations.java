package io.waystation.simulation.cluster;

import static io.waystation.simulation.cluster.AcknowledgedHistory.TOPIC;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.wire.ResponseCode;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Runs a seeded random sequence of operator actions and faults on real brokers, and verifies the
 * replicas after every step. One member can stay down over many steps, so that it rejoins a group
 * that has changed. The seed determines the actions, but thread timing and election winners vary
 * between runs.
 */
final class RandomOperations {
    private static final int MESSAGES = 3;
    private static final int LOAD_PAUSE_MS = 10;
    private static final String FILLER = "x".repeat(256 << 10);

    /** The operator actions and faults from which each step is chosen. */
    enum Action {
        CHANGE_STRATEGY,
        HAND_OVER,
        ADD_REPLICA,
        REMOVE_REPLICA,
        UNCLEAN_ELECTION,
        RETENTION,
        FAIL_MASTER,
        FAIL_SLAVE,
        LOSE_DISK,
        RETURN,
        KILL_ALL
    }

    private enum Fault {
        KILL,
        STOP,
        PARTITION
    }

    private final SplittableRandom random;
    private final ThreeBrokers brokers;
    private final GroupOperator operator;
    private final AcknowledgedHistory history;
    private final List<NodeId> members = new ArrayList<>(ThreeBrokers.NODES);
    private final List<String> trace = new ArrayList<>();
    private final boolean staysWithRaft;
    private String strategy = "sync";
    private @Nullable NodeId absent;
    private boolean isAbsentRunning;

    RandomOperations(ThreeBrokers brokers, long seed) {
        this.brokers = brokers;
        random = new SplittableRandom(seed);
        staysWithRaft = seed % 3 == 0;
        operator = new GroupOperator(brokers);
        history = new AcknowledgedHistory(brokers);
    }

    /** Returns the steps taken so far. */
    List<String> trace() {
        return List.copyOf(trace);
    }

    void run(int steps) throws Throwable {
        sendAndCheck();
        if (random.nextBoolean()) {
            step(Action.UNCLEAN_ELECTION);
            assertTrue(brokers.status(brokers.awaitSettled()).committedPosition() > 1L << 32);
        }
        if (staysWithRaft) {
            step(Action.CHANGE_STRATEGY);
        }
        while (trace.size() < steps) {
            // Strategy changes get extra weight, because most combinations worth testing involve
            // one.
            step(
                    !staysWithRaft && random.nextInt(5) == 0
                            ? Action.CHANGE_STRATEGY
                            : pick(Stream.of(Action.values()).filter(this::isPossible)));
        }
        if (absent != null) {
            step(Action.RETURN);
        }
    }

    private boolean isPossible(Action action) {
        return switch (action) {
            case CHANGE_STRATEGY -> !staysWithRaft;
            case HAND_OVER -> true;
            // These actions are slow and add little coverage when repeated, so each runs at most
            // once.
            case RETENTION, KILL_ALL -> !trace.contains(action.name());
            case ADD_REPLICA -> members.size() < 4;
            case REMOVE_REPLICA -> brokers.reachableNodes().size() > 2;
            case UNCLEAN_ELECTION -> !strategy.equals("raft");
            case FAIL_MASTER, FAIL_SLAVE, LOSE_DISK -> absent == null && members.size() > 2;
            case RETURN -> absent != null;
        };
    }

    private void step(Action action) throws Throwable {
        trace.add(action.name());
        switch (action) {
            case CHANGE_STRATEGY -> underLoad(this::changeStrategy);
            case HAND_OVER -> underLoad(() -> operator.handOver(slave()));
            case ADD_REPLICA -> underLoad(this::addReplica);
            case REMOVE_REPLICA -> underLoad(this::removeReplica);
            case UNCLEAN_ELECTION -> electUnclean();
            case RETENTION -> expireOldSegments();
            case FAIL_MASTER -> failMaster();
            case FAIL_SLAVE -> underLoad(() -> fail(slave(), choose(Stream.of(Fault.values()))));
            case LOSE_DISK -> underLoad(this::loseDisk);
            case RETURN -> underLoad(this::recoverAbsentNode);
            case KILL_ALL -> underLoadUnlessAsync(this::killAll);
        }
        sendAndCheck();
    }

    private void sendAndCheck() throws Exception {
        history.add(operator.send(TOPIC, "step " + trace.size(), MESSAGES));
        history.check(absent == null);
    }

    private void underLoad(Executable action) throws Throwable {
        BackgroundProducer load =
                new BackgroundProducer(brokers.nameServer.endpoint(), TOPIC, 0, LOAD_PAUSE_MS);
        try (load) {
            brokers.await("load", () -> !load.acknowledged().isEmpty());
            action.execute();
            brokers.awaitSettled();
        }
        history.add(load);
    }

    /**
     * Runs an action while a producer sends. With the {@code async} strategy, runs it without load,
     * because a master failure may lose any in-flight send.
     */
    private void underLoadUnlessAsync(Executable action) throws Throwable {
        if (strategy.equals("async")) {
            action.execute();
        } else {
            underLoad(action);
        }
    }

    private void changeStrategy() {
        strategy =
                staysWithRaft
                        ? note("raft")
                        : choose(
                                Stream.of("sync", "async", "raft", "raft")
                                        .filter(other -> !other.equals(strategy)));
        operator.changeStrategy(strategy);
    }

    private void addReplica() {
        NodeId node =
                choose(
                        Stream.concat(ThreeBrokers.NODES.stream(), Stream.of(ThreeBrokers.FOURTH))
                                .filter(other -> !members.contains(other)));
        members.add(node);
        operator.addReplica(node);
    }

    private void removeReplica() throws IOException {
        NodeId node = choose(brokers.reachableNodes().stream().sorted());
        members.remove(node);
        operator.removeReplica(node);
    }

    private void failMaster() throws Throwable {
        NodeId master = note(brokers.awaitSettled());
        Fault fault = choose(Stream.of(Fault.values()));
        if (strategy.equals("async")) {
            brokers.cut(master);
            sendAtRisk(master);
        }
        underLoadUnlessAsync(() -> fail(master, fault));
    }

    private void fail(NodeId node, Fault fault) throws IOException {
        absent = node;
        isAbsentRunning = fault == Fault.PARTITION;
        switch (fault) {
            case KILL -> brokers.kill(node);
            case STOP -> brokers.stop(node);
            case PARTITION -> {
                brokers.cut(node);
                brokers.expireLease(node, 0);
            }
        }
    }

    private void loseDisk() throws IOException {
        NodeId node = slave();
        fail(node, Fault.KILL);
        brokers.wipe(node);
    }

    private void recoverAbsentNode() {
        NodeId node = note(Objects.requireNonNull(absent));
        absent = null;
        if (isAbsentRunning) {
            brokers.heal(node);
        } else {
            brokers.start(node);
        }
    }

    private void killAll() throws IOException {
        Set<NodeId> nodes = new TreeSet<>(brokers.reachableNodes());
        for (NodeId node : nodes) {
            brokers.kill(node);
        }
        nodes.forEach(brokers::start);
    }

    private void electUnclean() throws Exception {
        NodeId candidate = slave();
        brokers.kill(candidate);
        NodeId master = brokers.awaitSettled();
        sendAtRisk(master);
        Set<NodeId> others = new TreeSet<>(brokers.reachableNodes());
        for (NodeId node : others) {
            brokers.kill(node);
        }
        brokers.start(candidate);
        operator.electUnclean(candidate);
        if (random.nextBoolean() && absent == null && others.size() > 1) {
            note("without " + master);
            others.remove(master);
            absent = master;
            isAbsentRunning = false;
        }
        others.forEach(brokers::start);
    }

    private void sendAtRisk(NodeId master) throws Exception {
        try (RawClient client = new RawClient(brokers.broker(master).endpoint())) {
            for (int i = 0; i < MESSAGES; i++) {
                String body = "at risk " + trace.size() + " " + i;
                if (client.send(TOPIC, body).code() == ResponseCode.SUCCESS) {
                    history.addAtRisk(body);
                }
            }
        }
    }

    /**
     * Makes retention delete all existing segments, so that an absent or new member cannot catch up
     * from the log and must be rebuilt.
     */
    private void expireOldSegments() throws Exception {
        NodeId master = brokers.awaitSettled();
        brokers.await("a segment", () -> !brokers.segments(master).isEmpty());
        Path newest = brokers.segments(master).getLast();
        operator.send("filler", FILLER, 16);
        brokers.controller().set(GroupOptions.RETENTION_BYTES, Integer.toString(2 << 20));
        brokers.await(
                newest + " to be deleted",
                () -> {
                    operator.send("filler", "starts the next segment", 1);
                    try (RawClient client =
                            new RawClient(brokers.broker(brokers.awaitSettled()).endpoint())) {
                        client.applyRetention();
                    }
                    return !Files.exists(newest);
                });
        brokers.controller().set(GroupOptions.RETENTION_BYTES, "");
        operator.send("filler", "after the last trim", 1);
        try (RawClient client = new RawClient(brokers.broker(brokers.awaitSettled()).endpoint())) {
            history.expire(client.minOffset(TOPIC));
        }
    }

    private NodeId slave() {
        NodeId master = brokers.awaitSettled();
        return choose(
                brokers.reachableNodes().stream().filter(node -> !node.equals(master)).sorted());
    }

    private <T> T choose(Stream<T> options) {
        return note(pick(options));
    }

    private <T> T pick(Stream<T> options) {
        List<T> all = options.toList();
        return all.get(random.nextInt(all.size()));
    }

    private <T> T note(T detail) {
        trace.add(trace.removeLast() + " " + detail);
        return detail;
    }
}
