package io.waystation.management.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

final class VoterChangeTest {
    @Test
    void aChangeMustNameANode() {
        Set<String> nodes = Set.of("n1", "n2");
        assertEquals(
                "VOTERS_EMPTY",
                VoterChange.adding(nodes, Set.of("n1"), List.of()).obstacle().code());
        assertEquals("VOTERS_EMPTY", VoterChange.removing(nodes, List.of()).obstacle().code());
    }
}
