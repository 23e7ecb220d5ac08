package io.waystation.management.cluster.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.site.SiteConfiguration;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;

final class FileChangesTest {
    private static final String HOURS = "broker.retention.hours";
    private static final int STANDALONE = 0;
    private static final int CLUSTER = 3;

    private Path baseline;
    private FileChanges file;

    @BeforeEach
    void locate(@TempDir Path etc) {
        baseline = etc.resolve("baseline");
    }

    /** Starts a node and lets its change reach the logs. Returns the change, if there is one. */
    private String start(int clusterNodes, String hours) {
        file =
                new FileChanges(
                        baseline,
                        new FileChanges.Start(
                                "n1",
                                hours.isEmpty() ? Map.of() : Map.of(HOURS, hours),
                                clusterNodes),
                        SiteConfiguration.NONE,
                        InstantSource.fixed(Instant.EPOCH));
        DataSetting change = file.pending().get(HOURS);
        file.update(SiteConfiguration.NONE, 0, (_, _) -> true);
        if (change == null) {
            return "";
        }
        return (change.value().isEmpty() ? "not set" : change.value())
                + (change.requested() ? " requested" : "");
    }

    @Test
    void onlyAnEditedValueChangesACluster() throws IOException {
        assertEquals("", start(CLUSTER, "24"), "a new node");
        String outdated = Files.readString(baseline);
        assertEquals("168", start(CLUSTER, "168"));
        assertEquals("", start(CLUSTER, ""), "a lost line");
        assertEquals("", start(CLUSTER, "168"), "the line is put back");
        Files.writeString(baseline, outdated);
        assertEquals("", start(CLUSTER, "24"), "an outdated etc");
        Files.writeString(baseline, outdated.substring(0, outdated.length() / 2));
        assertEquals("", start(CLUSTER, "24"), "a damaged baseline");
    }

    @Test
    void aStandaloneNodeFollowsItsFileUntilItJoins() {
        assertEquals("168", start(STANDALONE, "168"));
        assertEquals("", start(STANDALONE, "168"));
        assertEquals("not set", start(STANDALONE, ""));
        assertEquals("24 requested", start(STANDALONE, "24"));
        file.request(Map.of(HOURS, "1"), "ann");
        assertEquals("", start(CLUSTER, "1"));
    }

    @Test
    void aSavedValueWaitsForTheStartUnlessTheNodeHasIt() {
        assertEquals("", start(CLUSTER, "168"));
        file.request(Map.of(HOURS, ""), "ann");
        assertEquals(Map.of(), file.pending());
        assertEquals("not set requested", start(CLUSTER, ""));

        file.update(SiteConfiguration.NONE, 500, (_, _) -> false);
        file.request(Map.of(HOURS, ""), "ann");
        assertEquals(Map.of(HOURS, new DataSetting("", 501, "ann", true)), file.pending());
    }

    @Test
    void readsTheFormatOfLevel4() throws IOException {
        Files.writeString(
                baseline,
"""
pairing=
request.broker.retention.hours=48|7|true|ann
standalone=false
value.broker.retention.hours=168
version=7
""");
        assertEquals("48 requested", start(CLUSTER, "48"));
    }
}
