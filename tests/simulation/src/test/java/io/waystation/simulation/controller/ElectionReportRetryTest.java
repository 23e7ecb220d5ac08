package io.waystation.simulation.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.Election;
import io.waystation.controller.RecordElection;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.lease.MasterLease.Moment;
import io.waystation.controller.protocol.Message;
import io.waystation.controller.protocol.Message.CommandRequest;
import io.waystation.controller.protocol.Message.ElectionRecorded;
import io.waystation.controller.protocol.NodeMastership;
import io.waystation.controller.protocol.NodePorts;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.simulation.env.DriftingClock;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.env.SimulatedEnvironment;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Tests how long a new master retries reporting its election to the voters. */
final class ElectionReportRetryTest implements NodePorts {
    private static final NodeId MASTER = new NodeId("a");
    private static final NodeId VOTER = new NodeId("b");
    private static final long SECOND_NS = 1_000_000_000;

    private final EventLoop loop = new EventLoop();
    private final DriftingClock clock = new DriftingClock(loop, 0, 0);
    private final SimulatedEnvironment environment =
            new SimulatedEnvironment(loop, clock, new SplittableRandom(1));
    private final NodeMastership node =
            new NodeMastership(MASTER, List.of(VOTER), LeaseTimes.DEFAULT, environment, this);
    private boolean isVoterReachable;
    private int reportsSent;
    private final List<Election.Cause> causes = new ArrayList<>();

    @Test
    void stopsRetryingOnceRecorded() {
        beginToServe();
        loop.runUntil(3 * SECOND_NS);
        int before = reportsSent;
        isVoterReachable = true;
        loop.runUntil(60 * SECOND_NS);
        assertEquals(before + 1, reportsSent);
    }

    @Test
    void stopsAfterTenAttemptsWithoutLeader() {
        beginToServe();
        loop.runUntil(60 * SECOND_NS);
        assertEquals(10, reportsSent);
    }

    @Test
    void retriesTheCauseOfAHandOver() {
        node.admin()
                .recordCause(new GroupName("g"), Term.of(0, 0, 2), Election.Cause.AUTO_BALANCED);
        loop.runUntil(60 * SECOND_NS);
        assertEquals(Collections.nCopies(10, Election.Cause.AUTO_BALANCED), causes);
    }

    private void beginToServe() {
        node.open(
                        new GroupName("g"),
                        new ReplicaIdentity("replica", "disk", "", true, false),
                        () -> LogEnd.EMPTY,
                        Map.of())
                .serves(Term.of(0, 0, 1));
    }

    @Override
    public void send(NodeId to, Message message) {
        if (message instanceof CommandRequest request
                && request.command() instanceof RecordElection note) {
            reportsSent++;
            causes.add(note.election().cause());
            if (isVoterReachable) {
                node.receive(to, new ElectionRecorded(note));
            }
        }
    }

    @Override
    public Moment moment() {
        return new Moment(clock.monotonicNs(), clock.bootNs());
    }
}
