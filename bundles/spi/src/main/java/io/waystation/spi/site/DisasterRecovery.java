package io.waystation.spi.site;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;

/**
 * The operations of a disaster-recovery link, as an OSGi service for the console and the HTTP API.
 * They work on any node of either site and block until they are done. Repeating a completed
 * switchover or failover changes nothing.
 */
@ConsumerType
public interface DisasterRecovery {
    /**
     * The replication lag of a mirror. Each figure is -1 if it is unknown.
     *
     * @param millis the age of the oldest record that the mirror lacks, by the primary's clock
     */
    record Lag(long messages, long bytes, long millis) {
        /** The lag of a mirror that cannot be compared with its primary. */
        public static final Lag UNKNOWN = new Lag(-1, -1, -1);
    }

    /**
     * The state of the link for one group.
     *
     * @param state {@code unlinked}, {@code mirroring}, {@code seeding}, {@code disconnected} or
     *     {@code blocked}
     * @param lag while disconnected, as of the last contact
     * @param detail what needs attention; empty if nothing does
     */
    record LinkState(
            GroupName group,
            String primary,
            String mirror,
            int epoch,
            String state,
            Lag lag,
            String detail) {}

    /**
     * The result of a switchover or failover.
     *
     * @param changed false if the site was already the primary
     * @param position the position up to which the new primary has the old primary's log
     * @param digests the digest of each site, as compared before a switchover; otherwise empty
     */
    record Transition(
            GroupName group,
            String primary,
            int epoch,
            boolean changed,
            long position,
            Map<String, LogSource.Digest> digests) {}

    /**
     * A node of either site, or the witness that arbitrates between the sites.
     *
     * @param node its id; empty if it has never responded
     * @param masterOf the groups whose master it is within its site
     */
    record SiteNode(
            String site,
            String address,
            String node,
            String zone,
            boolean reachable,
            List<String> masterOf) {}

    /**
     * The expected outcome of a failover.
     *
     * @param position the end of the site's copy of the log; -1 if it is unknown
     * @param lostMessages the number of messages that only the other site had at the last contact;
     *     -1 if it is unknown
     * @param detail complete sentences for the operator
     */
    record FailoverPreview(
            GroupName group, String site, long position, long lostMessages, String detail) {}

    /** Returns the state of every known group, ordered by name. */
    List<LinkState> status();

    /** Returns the state as of the latest poll. Does not block. */
    List<LinkState> lastStatus();

    /** Returns all configured nodes as of the latest poll. Does not block. */
    List<SiteNode> nodes();

    /** Moves the primary role to a site without loss. Both sites must be reachable. */
    Transition switchover(GroupName group, String site);

    /** Describes a {@link #failover} as of the latest poll. Does not block. */
    default FailoverPreview previewFailover(GroupName group, String site) {
        return new FailoverPreview(group, site, -1, -1, "The link cannot estimate the loss.");
    }

    /**
     * Makes the copy at a site the primary, and returns once it accepts writes. By calling this
     * method, the caller confirms that the other site no longer accepts writes.
     */
    Transition failover(GroupName group, String site);

    /**
     * Starts replacing the copy at a site with a snapshot of the other site. If neither site
     * accepts writes, the other site is first promoted to primary.
     */
    void reseed(GroupName group, String site);
}
