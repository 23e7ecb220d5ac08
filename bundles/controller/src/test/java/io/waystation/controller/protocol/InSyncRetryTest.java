package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.GroupCommand.AlterInSync;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.lease.MasterLease.Moment;
import io.waystation.controller.protocol.Message.CommandRequest;
import io.waystation.controller.protocol.Message.HeartbeatRequest;
import io.waystation.controller.protocol.Message.ReplicaHeartbeat;
import io.waystation.controller.protocol.Message.ReplicaResponse;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Tests that retries of a change of the in-sync set do not multiply a slow controller's work. */
final class InSyncRetryTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final ReplicaIdentity IDENTITY =
            new ReplicaIdentity("data", "volume", "boot", true, true);

    private final SingleVoter voter = new SingleVoter(GROUP, List.of(A, B));
    private final RecordingPorts ports = new RecordingPorts();
    private GroupDecision elected;

    @BeforeEach
    void elect() {
        voter.tick();
        ReplicaReport report = new ReplicaReport(IDENTITY, LogEnd.EMPTY);
        var heartbeat = new ReplicaHeartbeat(GROUP, 1, report, null, 0, LogEnd.EMPTY, Map.of(), 0);
        voter.receive(A, new HeartbeatRequest(1, 0, List.of(heartbeat)));
        voter.receive(B, new HeartbeatRequest(1, 0, List.of(heartbeat)));
        voter.tick();
        elected = voter.state().group(GROUP).decision();
        assertEquals(A, elected.master());
    }

    @Test
    void nodeSendsARepeatedChangeOnceAndAnotherChangeAtOnce() {
        var environment = new ThreadEnvironment((_, _) -> {});
        try (var node = new NodeMastership(A, List.of(A), LeaseTimes.DEFAULT, environment, ports)) {
            // The replica does not join, so no heartbeat resends its command.
            var replica =
                    new ReplicaMastership(
                            new ReplicaMastership.Incarnation(
                                    GROUP, A, IDENTITY, () -> LogEnd.EMPTY, Map.of(), 1),
                            node);
            ReplicaResponse notice = new ReplicaResponse(GROUP, 1, null, elected);
            replica.onHeartbeatResponse(
                    A, new Message.HeartbeatResponse(0, List.of(notice), 0), notice);

            replica.alterInSync(elected, Set.of(A, B));
            replica.alterInSync(elected, Set.of(A, B));
            replica.alterInSync(elected, Set.of(A));
            CompletableFuture.runAsync(() -> {}, node.executor()::execute).join();
        }

        assertEquals(List.of(request(Set.of(A, B)), request(Set.of(A))), ports.sent);
    }

    private CommandRequest request(Set<NodeId> inSync) {
        return new CommandRequest(
                new AlterInSync(GROUP, A, elected.term(), elected.version(), inSync), false);
    }

    private static final class RecordingPorts implements NodePorts {
        private final List<Message> sent = new ArrayList<>();

        @Override
        public void send(NodeId to, Message message) {
            sent.add(message);
        }

        @Override
        public Moment moment() {
            return new Moment(0, 0);
        }
    }
}
