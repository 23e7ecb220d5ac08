package io.waystation.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.store.GroupStore;
import io.waystation.raft.SmallStores;
import io.waystation.spi.Term;
import io.waystation.spi.log.LogMeta;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.OptionalInt;

class MemberNumberTest {
    /**
     * Earlier releases stored no member number for a group's initial members. A joining member also
     * has no number if it stopped during initialization. The stored term distinguishes the two,
     * because such a joining member has none yet.
     */
    @Test
    void logWithVoteButNoNumberBelongsToFounder(@TempDir Path directory) {
        try (GroupStore store = SmallStores.open(directory)) {
            LogMeta meta = store.log().meta();
            LogMetaVotes votes = new LogMetaVotes(meta);
            votes.setTerm(0);
            assertEquals(OptionalInt.empty(), MemberNumber.of(meta, Term.NONE));
            votes.setTerm(1);
            assertEquals(OptionalInt.of(0), MemberNumber.of(meta, Term.NONE));
            MemberNumber.save(meta, Term.NONE, 7);
            assertEquals(OptionalInt.of(7), MemberNumber.of(meta, Term.NONE));
        }
    }
}
