package io.waystation.migration.finish;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;

final class BlockersTest {
    private static final Text REASON = Text.plain("reason");

    @Test
    void aWaiverCoversOnlyItsExactName() {
        Blockers blockers = new Blockers(false, List.of("backlog:a", "*", "producer:x_y"));

        assertFalse(blockers.add("backlog:a:g", REASON));
        assertTrue(blockers.add("producer:x,y", REASON));
        assertEquals(
                "[reason (to accept this, waive backlog:a:g)]", blockers.obstacles().toString());
        assertTrue(blockers.result(false, 0).notes().getLast().toString().endsWith("backlog:a, *"));
    }

    @Test
    void unlistedBlockersStillBlock() {
        Blockers blockers = new Blockers(false, List.of("0"));
        for (int i = 0; i < Blockers.LISTED_MAX + 3; i++) {
            blockers.add(Integer.toString(i), REASON);
        }

        Ending ending = blockers.result(false, 0);
        assertEquals(Blockers.LISTED_MAX + 1, ending.blockers().size());
        assertEquals(
                "Further blockers, which are not listed: 2",
                ending.obstacles().getLast().toString());
    }

    @Test
    void forceWaivesAllAndNamesThem() {
        Blockers blockers = new Blockers(true, List.of());

        assertTrue(blockers.add("transactions", REASON));
        assertEquals(List.of(), blockers.obstacles());
        assertEquals("[Waived transactions: reason]", blockers.result(true, 0).notes().toString());
    }

    @Test
    void limitsTheWaivers() {
        for (List<String> waivers :
                List.of(Collections.nCopies(1_001, "a"), List.of("a".repeat(701)))) {
            assertEquals(
                    "waive",
                    assertThrows(ManagementException.class, () -> new Blockers(false, waivers))
                            .text()
                            .field());
        }
    }
}
