package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.log.MessageLimits;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;

/** A message of the highest configurable size passes every layer that copies the log. */
final class LargeMessageTest {

    @TempDir Path directory;

    @Test
    void survivesAMasterFailoverAndASwitchover() throws Exception {
        survives("sync", "single");
    }

    @Test
    @Tag("full")
    void survivesUnderRaft() throws Exception {
        survives("raft", "sync");
    }

    private void survives(String primary, String mirror) throws Exception {
        byte[] noise = new byte[MessageLimits.BODY_BYTES_MAX / 4 * 3];
        new Random(1).nextBytes(noise);
        String body = Base64.getEncoder().encodeToString(noise);
        try (TwoSites sites = new TwoSites(directory, primary, mirror)) {
            sites.start();
            sites.await(
                    "an acknowledgement",
                    () -> sites.a.trySend(body).code() == ResponseCode.SUCCESS);
            sites.awaitMirrored();

            sites.a.stop(sites.a.master());
            sites.a.send("after the failover", 1);
            assertTrue(sites.a.read().containsValue(body));

            sites.awaitMirrored();
            sites.b.link().switchover(LinkedSite.GROUP, "b");
            assertTrue(sites.b.read().containsValue(body));
        }
    }
}
