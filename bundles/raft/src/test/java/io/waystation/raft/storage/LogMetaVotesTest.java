package io.waystation.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;

import io.waystation.internal.store.GroupStore;
import io.waystation.raft.SmallStores;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

final class LogMetaVotesTest {
    /** A member that forgot its vote could elect a second leader in the same term. */
    @Test
    void theTermAndTheVoteOutlastARestart(@TempDir Path directory) {
        PeerId candidate = new PeerId("n2", 1, 7);
        try (GroupStore store = SmallStores.open(directory)) {
            LogMetaVotes votes = new LogMetaVotes(store.log().meta());
            votes.setTerm(5);
            votes.setVotedFor(candidate);
        }
        try (GroupStore store = SmallStores.open(directory)) {
            LogMetaVotes votes = new LogMetaVotes(store.log().meta());
            assertTrue(votes.init(new RaftMetaStorageOptions()));
            assertEquals(5, votes.getTerm());
            assertEquals(candidate, votes.getVotedFor());
        }
    }
}
