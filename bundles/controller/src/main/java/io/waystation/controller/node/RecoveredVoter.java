package io.waystation.controller.node;

import io.waystation.internal.file.DurableFiles;
import io.waystation.raft.RaftGroupOptions;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftTimes;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Completes an {@link OfflineRecovery} at the next start, when SOFAJRaft is available. */
final class RecoveredVoter {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveredVoter.class);

    private RecoveredVoter() {}

    /**
     * Creates a single-member Raft group from the database. It is safe to repeat this after a
     * crash.
     */
    static void createGroup(
            NodeId self, VoterDirectory directory, RaftGroups groups, RaftTimes times) {
        try (ControllerDatabase database = ControllerDatabase.open(directory.path())) {
            VoterMachine machine = new VoterMachine(database, () -> {});
            Map<NodeId, Integer> voters = machine.state().voters().members();
            Check.input(voters.containsKey(self), "The recovery was not made for node %s", self);
            RaftMember member = new RaftMember(self, voters.getOrDefault(self, 0));
            VoterDirectory.delete(directory.raft());
            groups.seed(
                    new RaftGroupOptions(
                            VoterHost.RAFT_GROUP, member, List.of(member), directory.raft(), times),
                    machine,
                    machine.appliedIndex());
            DurableFiles.delete(directory.recoveredMarker());
            LOG.warn("The controller continues from this node after 'waystation cluster recover'");
        } catch (IOException e) {
            throw new WaystationException(
                    Category.FATAL,
                    "Cannot complete the recovery in " + directory.path() + ": " + e,
                    e);
        }
    }
}
