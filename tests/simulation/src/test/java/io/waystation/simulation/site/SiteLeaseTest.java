package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drlink.lease.VoteFiles;
import io.waystation.drlink.lease.VoteStore;
import io.waystation.simulation.Seeds;
import io.waystation.simulation.site.LeaseSimulation.Bug;
import io.waystation.simulation.site.LeaseSimulation.NetworkLink;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

@Tag("dr")
class SiteLeaseTest {
    private static final int SEEDS = Boolean.getBoolean("waystation.full") ? 2_000 : 100;

    @Test
    void onlyOneSiteWritesAndTheLossIsBounded() {
        List<Boolean> promotions =
                Seeds.run(
                        SEEDS,
                        seed -> {
                            LeaseSimulation run =
                                    new LeaseSimulation(seed, Bug.NONE)
                                            .withRandomFaults()
                                            .runSeconds(400);
                            assertEquals(Set.of(), run.violations);
                            return run.isPromoted;
                        });
        assertTrue(Collections.frequency(promotions, true) >= promotions.size() / 10);
    }

    @ParameterizedTest
    @CsvSource({
        "VOTES_NOT_DURABLE,both sites write",
        "PROMISE_TOO_SHORT,both sites write",
        "WITNESS_NOT_ASKED,both sites write",
        "LOSS_NOT_CHECKED,too much is lost"
    })
    void aPlantedBugIsFound(Bug bug, String violation) {
        assertTrue(
                LongStream.rangeClosed(1, 100)
                        .anyMatch(seed ->
                                new LeaseSimulation(seed, bug)
                                        .withRandomFaults()
                                        .runSeconds(400)
                                        .violations
                                        .contains(violation)));
    }

    @Test
    void aSynchronousGroupLosesNothingWhileSettingsAndVotersChange() {
        List<Boolean> promotions =
                Seeds.run(
                        SEEDS,
                        seed -> {
                            LeaseSimulation run = changing(seed, Bug.NONE);
                            // Whatever state the faults have left, the site is lost at the end.
                            run.heal()
                                    .runSeconds((int) (seed % 5))
                                    .partition(
                                            NetworkLink.PRIMARY_MIRROR, NetworkLink.PRIMARY_WITNESS)
                                    .runSeconds(30);
                            assertEquals(Set.of(), run.violations);
                            return run.isPromoted;
                        });
        int promoted = Collections.frequency(promotions, true);
        assertTrue(promoted >= promotions.size() / 10, promoted + " failovers");
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({
        "WAIVER_NOT_AWAITED,an acknowledged write is lost",
        "LAST_BALLOT_WINS,an acknowledged write is lost",
        "MIRROR_POSITION_NOT_CHECKED,an acknowledged write is lost",
        "WITNESS_NOT_ASKED,an acknowledged write is lost",
        "TAKEOVER_NOT_SUSPENDED,both sites write"
    })
    void aPlantedBugOfTheSynchronousModeIsFound(Bug bug, String violation) {
        assertTrue(
                LongStream.rangeClosed(1, 1_000)
                        .anyMatch(seed -> changing(seed, bug).violations.contains(violation)));
    }

    private static LeaseSimulation changing(long seed, Bug bug) {
        return new LeaseSimulation(seed, bug)
                .synchronous(true)
                .withRandomFaults()
                .withRandomChanges()
                .runSeconds(300);
    }

    @Test
    void aMirrorThatWasLeftBehindTakesOverOnlyAfterItHasCaughtUp() {
        LeaseSimulation run = new LeaseSimulation(1, Bug.NONE).synchronous(true);
        assertTrue(run.partition(NetworkLink.PRIMARY_MIRROR).runSeconds(5).unmirrored() > 0);
        assertFalse(run.partition(NetworkLink.PRIMARY_WITNESS).runSeconds(60).isPromoted);
        run.heal()
                .runSeconds(30)
                .partition(NetworkLink.PRIMARY_MIRROR, NetworkLink.PRIMARY_WITNESS);
        assertTrue(run.runSeconds(30).isPromoted);
        assertEquals(Set.of(), run.violations);
    }

    @Test
    void aPauseOfThePrimaryDoesNotCountAsALostMirror() {
        LeaseSimulation run = new LeaseSimulation(1, Bug.NONE).synchronous(true);
        run.pausePrimary(3).partition(NetworkLink.PRIMARY_MIRROR).runSeconds(1);
        assertFalse(run.isWaived());
        assertTrue(run.runSeconds(3).isWaived());
    }

    @Test
    void aPrimaryThatRefusesWritesCanStillBeReplaced() {
        LeaseSimulation run = new LeaseSimulation(1, Bug.NONE).synchronous(false);
        assertEquals(0, run.partition(NetworkLink.PRIMARY_MIRROR).runSeconds(60).unmirrored());
        assertTrue(run.partition(NetworkLink.PRIMARY_WITNESS).runSeconds(30).isPromoted);
        assertEquals(Set.of(), run.violations);
    }

    @Test
    void voteFilesKeepTheirFormatOfLevel3(@TempDir Path directory) throws IOException {
        VoteFiles files = new VoteFiles(directory);
        VoteStore.Promise promise = new VoteStore.Promise(3, false, 99, 3_500_000_000L, 70, -1);
        files.write(255, promise);
        assertEquals("2 3 false 99 3500000000 70 -1\n", Files.readString(directory.resolve("ff")));
        assertEquals(promise, files.read(255));
        Files.writeString(directory.resolve("ff"), "2 3 false 99\n");
        assertThrows(WaystationException.class, () -> files.read(255));
    }

    @ParameterizedTest
    @EnumSource(NetworkLink.class)
    void oneLostConnectionChangesNothing(NetworkLink link) {
        LeaseSimulation run = new LeaseSimulation(1, Bug.NONE).partition(link).runSeconds(120);
        assertFalse(run.isPromoted);
        assertEquals(0, run.refusedWrites);
    }

    @Test
    void anIsolatedPrimaryIsReplaced() {
        assertTrue(
                new LeaseSimulation(1, Bug.NONE)
                        .partition(NetworkLink.PRIMARY_MIRROR, NetworkLink.PRIMARY_WITNESS)
                        .runSeconds(30)
                        .isPromoted);
    }

    @Test
    void voteFilesKeepTheirReleasedFormat(@TempDir Path directory) throws IOException {
        VoteFiles files = new VoteFiles(directory);
        VoteStore.Promise promise = new VoteStore.Promise(3, true, 99);
        files.write(255, promise);
        assertEquals("1 3 true 99\n", Files.readString(directory.resolve("ff")));
        assertEquals(promise, files.read(255));
        Files.writeString(directory.resolve("ff"), "1 3 tr");
        assertThrows(WaystationException.class, () -> files.read(255));
    }
}
