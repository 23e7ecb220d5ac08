package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.Waystation;
import io.waystation.system.drill.TestCluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The homes of a {@link Fixture} after a later release has run them without finalizing the upgrade,
 * and has added {@link SampleData} of its own.
 */
record UnfinalizedHome(Fixture origin, Released ranBy) {
    static final List<UnfinalizedHome> ALL =
            List.of(
                    new UnfinalizedHome(new Fixture(Released.THIRD, "single"), Released.SIXTH),
                    new UnfinalizedHome(new Fixture(Released.THIRD, "sync"), Released.SIXTH),
                    new UnfinalizedHome(new Fixture(Released.FIRST, "raft"), Released.SIXTH));

    /** The file in the archive that describes the added data. */
    static final String ADDED = "added.json";

    private static final Duration DELAY = Duration.ofSeconds(30);

    private Path archive() {
        String name = "home-%s-at-level-%d.zip".formatted(origin.name(), origin.release().level());
        return ranBy.recorded().resolve(name);
    }

    void record(Path directory) throws Exception {
        try (Deployment nodes = origin.deploy(ranBy.installed(), directory)) {
            Fixture.Expected expected = origin.unpack(directory);
            nodes.reopen();
            nodes.start();
            try (Waystation client = nodes.connect()) {
                SampleData added = SampleData.write(client, "Added", DELAY);
                TestCluster.JSON.writeValue(directory.resolve(ADDED).toFile(), added);
            }
            assertEquals(origin.release().level(), nodes.featureLevel(Deployment.FIRST));
            if (!nodes.isStandalone()) {
                nodes.cluster().awaitSameState(Deployment.GROUP, Deployment.TIMEOUT);
            }
            nodes.cluster().killAll();
            Fixture.pack(nodes, expected, archive());
        }
    }

    /** Starts empty nodes on these homes, and verifies what both releases have written. */
    void openAndVerify(Deployment nodes) throws Exception {
        origin.openAndVerify(nodes, archive());
        try (Waystation client = nodes.connect()) {
            TestCluster.JSON
                    .readValue(nodes.directory().resolve(ADDED).toFile(), SampleData.class)
                    .verify(client);
        }
    }
}
