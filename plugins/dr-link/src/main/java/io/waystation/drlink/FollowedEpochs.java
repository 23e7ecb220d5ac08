package io.waystation.drlink;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.spi.GroupName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Records on disk that the other site has rejoined after a failover, so that a later network
 * partition is not mistaken for the loss of that site. There is one empty file for each site epoch
 * that the other site has joined. Used only without a witness. Thread-safe if a single thread calls
 * {@link #record}.
 */
record FollowedEpochs(LinkOptions options, Topology topology) {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedEpochs.class);

    /**
     * Creates a marker file for each site epoch that began with a failover to this site, once the
     * other site has joined that epoch.
     */
    void record() {
        for (GroupName group : topology.groups()) {
            topology.lastKnown(options.peerSite(), group)
                    .map(peer -> peer.status().epoch())
                    .filter(epoch -> epoch.primary().equals(options.site()))
                    .filter(epoch -> epoch.forkPosition() < epoch.position() && !contains(epoch))
                    .ifPresent(this::write);
        }
    }

    boolean contains(SiteEpoch epoch) {
        return Files.exists(file(epoch));
    }

    private void write(SiteEpoch epoch) {
        try {
            Files.createDirectories(options.votes());
            DurableFiles.fsync(options.votes().resolve(".."));
            DurableFiles.replace(file(epoch), "");
        } catch (IOException e) {
            LOG.warn("Failed to write {}; will retry: {}", file(epoch), e.toString());
        }
    }

    private Path file(SiteEpoch epoch) {
        return options.votes()
                .resolve(
                        "followed-%x-%x-%x"
                                .formatted(epoch.logId(), epoch.number(), epoch.position()));
    }
}
