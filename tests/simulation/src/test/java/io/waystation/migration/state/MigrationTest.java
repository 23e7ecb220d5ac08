package io.waystation.migration.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.migration.state.Placement.SourceQueues;
import io.waystation.migration.state.Placement.Stage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

final class MigrationTest {
    /** The stored format of feature level 4. */
    private static final String STORED =
            """
            {"source":{"nameServers":["old:9876"],"accessKey":"admin","secretKey":"secret",\
            "tls":false,"authorities":"","routeRefreshSeconds":30},"brokers":["broker-a"],\
            "topics":{"orders":["WAYSTATION","BARRIER",true,false,7]},\
            "splitGroups":["billing"],"copied":{"%DLQ%billing broker-a 0":32}}\
            """;

    @Test
    void keepsItsStoredFormat() {
        Map<String, String> values = Map.of(DocumentType.MIGRATION.key(), STORED);
        Migration migration =
                MigrationStore.STORED.read(new KeyValues(1, values, List.of())).orElseThrow();

        assertEquals(
                new Placement(Side.WAYSTATION, Stage.BARRIER, true, false, 7),
                migration.placement("orders"));
        assertEquals(values, MigrationStore.STORED.changes(migration));
        assertFalse(migration.toString().contains("secret"));
    }

    /** The stored format of feature level 5. */
    @ParameterizedTest
    @CsvSource({"1, WITHDRAWN", "2, KEPT"})
    void storesWhatHasBecomeOfTheSourceQueues(int stored, SourceQueues queues) {
        Map<String, String> values =
                Map.of(
                        DocumentType.MIGRATION.key(),
                        STORED.replace(
                                "\"BARRIER\",true,false,7", "\"SETTLED\",true,false,7," + stored));
        Migration migration =
                MigrationStore.STORED.read(new KeyValues(1, values, List.of())).orElseThrow();

        assertEquals(
                new Placement(Side.WAYSTATION, Stage.SETTLED, true, false, 7, queues),
                migration.placement("orders"));
        assertEquals(values, MigrationStore.STORED.changes(migration));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ";",
                "old",
                "old:0",
                "old:65536",
                ":9876",
                "http://old:9876",
                "old:9876;new"
            })
    void rejectsInvalidAddresses(String from) {
        Source source = new Source(Source.addresses(from), "", "", false, "", 30);
        assertEquals(
                "from", assertThrows(ManagementException.class, source::checked).text().field());
    }

    @Test
    void aMoveThatAdvancesDuringTheLastCheckConflictsOnlyIfItLeavesTheKeptSide() {
        Placement preparing =
                new Placement(Side.WAYSTATION, Placement.Stage.PREPARING, false, false, 1);
        Placement draining = preparing.next(2);

        assertTrue(draining.isSameOrCloserTo(Side.WAYSTATION, preparing));
        assertFalse(draining.isSameOrCloserTo(Side.ROCKETMQ, preparing));
        assertFalse(preparing.isSameOrCloserTo(Side.WAYSTATION, draining));
        assertFalse(draining.isSameOrCloserTo(Side.WAYSTATION, Placement.INITIAL));
    }
}
