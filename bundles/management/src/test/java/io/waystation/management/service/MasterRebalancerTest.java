package io.waystation.management.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.alert.Setting;
import io.waystation.management.cluster.MasterBalanceTest;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.state.H2Database;
import io.waystation.management.state.KeyValueCache;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** When masters are spread by themselves: five minutes after the last change, unless set. */
final class MasterRebalancerTest {
    private static final List<BrokerGroup> SPREAD = groups("n2", "n1", "n2");
    private static final List<BrokerGroup> CROWDED = groups("n1", "n1", "n2");

    private H2Database database;
    private KeyValueCache settings;
    private MasterRebalancer masters;
    private int count;
    private boolean isDoer = true;

    @BeforeEach
    void open(@TempDir Path folder) {
        database = ConsoleSynchronizer.openDatabase(folder.resolve("new"));
        settings = new KeyValueCache(database, Optional.empty());
        masters = new MasterRebalancer(settings, () -> isDoer, () -> count++, Runnable::run);
    }

    @AfterEach
    void close() {
        database.close();
    }

    /** Two groups; n1 is master of the first. */
    private static List<BrokerGroup> groups(String second, String... inSync) {
        return List.of(
                MasterBalanceTest.group("g1", "n1", inSync),
                MasterBalanceTest.group("g2", second, inSync));
    }

    private int spreadAt(int second, List<BrokerGroup> groups) {
        masters.look(second * 1_000L, groups);
        return count;
    }

    @Test
    void whenNothingHasChangedForAWhile() {
        assertEquals(0, spreadAt(0, CROWDED));
        assertEquals(0, spreadAt(299, CROWDED));
        assertEquals(1, spreadAt(300, CROWDED));
        assertEquals(1, spreadAt(599, CROWDED));
        assertEquals(2, spreadAt(600, CROWDED));
    }

    @Test
    void aReplicaThatComesBackBeginsTheWhileAnew() {
        assertEquals(0, spreadAt(0, groups("n1", "n1")));
        assertEquals(0, spreadAt(200, CROWDED));
        assertEquals(0, spreadAt(499, CROWDED));
        assertEquals(1, spreadAt(500, CROWDED));
    }

    @Test
    void notWhenTheyAreSpreadOrAnotherNodeDoes() {
        assertEquals(0, spreadAt(0, SPREAD));
        assertEquals(0, spreadAt(1_000, SPREAD));
        isDoer = false;
        assertEquals(0, spreadAt(1_001, CROWDED));
        assertEquals(0, spreadAt(2_000, CROWDED));
    }

    @Test
    void asItIsSet() {
        settings.change(seen -> Map.of(Setting.SPREAD_SECONDS.key(), "0"));
        assertEquals(0, spreadAt(0, CROWDED));
        assertEquals(0, spreadAt(1_000, CROWDED));
        settings.change(seen -> Map.of(Setting.SPREAD_SECONDS.key(), "2000"));
        assertEquals(0, spreadAt(1_999, CROWDED));
        assertEquals(1, spreadAt(2_000, CROWDED));
    }
}
