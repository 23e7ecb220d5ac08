package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.controller.GroupRecord;
import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Performs operator actions on a {@link ThreeBrokers} cluster. Each method blocks until its action
 * has taken effect.
 */
final class GroupOperator {
    private final ThreeBrokers brokers;
    private final SingleVoterController controller;

    GroupOperator(ThreeBrokers brokers) {
        this.brokers = brokers;
        this.controller = brokers.controller();
    }

    /**
     * Starts brokers that support the {@code sync}, {@code async} and {@code raft} strategies. The
     * group initially uses {@code sync}.
     */
    static ThreeBrokers startBrokers(Path directory) {
        return new ThreeBrokers(
                directory,
                List.of(
                        transport -> new SyncStrategy(),
                        transport -> new AsyncStrategy(),
                        ReplicatedBrokersTest::raft),
                GroupSetup.Retention.FOREVER);
    }

    void changeStrategy(String strategy) {
        controller.set(GroupOptions.STRATEGY, strategy);
        brokers.await(
                "strategy " + strategy,
                () -> {
                    GroupRecord group = controller.group();
                    return strategy.equals(group.options().get(GroupOptions.STRATEGY))
                            && group.strategyEpoch().isSelfElected() == strategy.equals("raft")
                            && brokers.status(brokers.awaitSettled())
                                            .term()
                                            .compareTo(group.strategyEpoch().since())
                                    > 0;
                });
    }

    void electUnclean(NodeId candidate) {
        brokers.await(
                "the unclean election of " + candidate,
                () -> {
                    controller.permitUnclean(candidate);
                    return candidate.equals(controller.group().master());
                });
        brokers.awaitSettled();
    }

    void handOver(NodeId candidate) {
        brokers.await(
                "the hand-over to " + candidate,
                () -> {
                    controller.handOver(candidate);
                    return brokers.awaitSettled().equals(candidate);
                });
    }

    void addReplica(NodeId node) {
        List<NodeId> members = new ArrayList<>(brokers.members());
        members.add(node);
        brokers.setDesiredMembers(members);
        brokers.start(node);
        awaitMembers(members);
        brokers.awaitSettled();
    }

    /** Removes a running replica and deletes its data. */
    void removeReplica(NodeId node) throws IOException {
        List<NodeId> members = new ArrayList<>(brokers.members());
        members.remove(node);
        if (brokers.awaitSettled().equals(node)) {
            handOver(
                    members.stream()
                            .filter(brokers.reachableNodes()::contains)
                            .findFirst()
                            .orElseThrow());
        }
        brokers.setDesiredMembers(members);
        awaitMembers(members);
        brokers.stop(node);
        brokers.wipe(node);
        brokers.awaitSettled();
    }

    /**
     * Waits until the controller reports the given nodes as the group's members. Unreachable nodes
     * may be missing from the report, because they may not become voting members until they
     * reconnect.
     */
    private void awaitMembers(List<NodeId> members) {
        brokers.await(
                "members " + members,
                () -> {
                    List<NodeId> actual = controller.group().members();
                    return members.containsAll(actual)
                            && members.stream()
                                    .filter(brokers.reachableNodes()::contains)
                                    .allMatch(actual::contains);
                });
    }

    /** Sends numbered messages to the master, retrying each until it is acknowledged. */
    Map<Long, String> send(String topic, String prefix, int count) {
        Map<Long, String> acknowledged = new TreeMap<>();
        brokers.await(
                count + " acknowledged sends",
                () -> {
                    try (RawClient client =
                            new RawClient(brokers.broker(brokers.awaitSettled()).endpoint())) {
                        while (acknowledged.size() < count) {
                            String body = prefix + " " + acknowledged.size();
                            RemotingCommand response = client.send(topic, body);
                            if (response.code() != ResponseCode.SUCCESS) {
                                return false;
                            }
                            acknowledged.put(RawClient.offset(response), body);
                        }
                        return true;
                    }
                });
        return acknowledged;
    }

    /** Asserts that a replica serves these bodies at these offsets. */
    void assertStored(NodeId node, String topic, Map<Long, String> expected) throws Exception {
        try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
            Map<Long, String> stored = client.read(topic, 0);
            stored.keySet().retainAll(expected.keySet());
            assertEquals(expected, stored, "messages on " + node);
        }
    }
}
