package io.waystation.replication.masterslave;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.mastership.NoController;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

class InSyncSetTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");

    private final List<String> requests = new ArrayList<>();
    private final InSyncSet set =
            new InSyncSet(new RecordingMastership(), decision(5, Set.of(A, B)));

    @Test
    void requiresBothSetsWhileChangeIsInFlight() {
        set.propose(Set.of(A, C));
        assertTrue(set.isChanging());
        assertEquals(Set.of(A, B, C), set.requiredForCommit());
        assertEquals(Set.of(A, C), set.next());
    }

    @Test
    void resendsProposalUntilControllerDecides() {
        set.propose(Set.of(A));
        assertEquals(Set.of(A), set.next());
        set.sendProposal();
        assertEquals(List.of("5 [a]", "5 [a]"), requests);
        set.confirm(decision(6, Set.of(A)));
        set.sendProposal();
        assertEquals(2, requests.size());
        assertFalse(set.isChanging());
        assertEquals(Set.of(A), set.requiredForCommit());
    }

    @Test
    void usesDecidedSetInsteadOfProposedSet() {
        set.propose(Set.of(A));
        set.confirm(decision(6, Set.of(A, B)));
        assertEquals(Set.of(A, B), set.requiredForCommit());
    }

    private static GroupDecision decision(long version, Set<NodeId> inSync) {
        return new GroupDecision(
                new GroupName("g"),
                version,
                Term.of(0, 0, 1),
                A,
                inSync,
                Map.of(A, 1L, B, 2L, C, 3L));
    }

    private final class RecordingMastership extends NoController {
        @Override
        public void join(LogEnd end, Consumer<GroupDecision> decisions) {
            throw new AssertionError("joined");
        }

        @Override
        public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
            requests.add(expected.version() + " " + inSync);
        }

        @Override
        public long leaseUntilNs(Term term) {
            throw new AssertionError("leased");
        }

        @Override
        public void leave() {
            throw new AssertionError("left");
        }
    }
}
