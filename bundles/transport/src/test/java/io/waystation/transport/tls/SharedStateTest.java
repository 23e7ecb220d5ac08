package io.waystation.transport.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.tls.TlsPolicy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class SharedStateTest {
    private final TlsIdentity key =
            SharedState.decode(
                            Files.readString(Path.of("src/test/resources/tls-format-1.properties")))
                    .authority()
                    .current();
    private final SharedState founder =
            SharedState.initial(key).with(TlsPolicy.ENFORCING, 100).clustered(200);
    private final SharedState cluster = founder.merge(founder);

    SharedStateTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(longs = {1, 1_000})
    void joiningNodeChangesNothingRegardlessOfItsClock(long nowMs) {
        SharedState joiner =
                SharedState.initial(key).with(TlsPolicy.DISABLED, nowMs).clustered(nowMs);

        assertMerged(cluster, cluster, joiner);
    }

    @Test
    void concurrentChangesOfModeAndAuthorityBothSurvive() {
        SharedState relaxed = cluster.with(TlsPolicy.PERMISSIVE, 400);
        SharedState prepared = cluster.with(cluster.authority().with(key, key, 300));

        assertMerged(relaxed.with(prepared.authority()), relaxed, prepared);
    }

    private static void assertMerged(SharedState expected, SharedState one, SharedState other) {
        assertEquals(expected, one.merge(other));
        assertEquals(expected, other.merge(one));
    }
}
