package io.waystation.internal.site;

import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;

/**
 * The operations of the disaster-recovery link between two sites, provided as an OSGi service for
 * the console and the HTTP API. They work on any node of either site and block until they are done.
 * Repeating a completed switchover or failover changes nothing.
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
     * How well a broker group is protected against the loss of its primary site.
     *
     * @param mode the configured mode: {@code async} or {@code sync}
     * @param modeInForce what the primary does, or last reported: {@code async}; {@code
     *     catching-up} while it already waits for a mirror that is not yet known to be complete, or
     *     until the voters of an automatic failover have recorded that; {@code sync}; {@code
     *     refusing} while it refuses writes because the mirror is lost; or {@code unknown}
     * @param loss whether a failover now would lose acknowledged writes: {@code none}, which is
     *     reported only with proof, {@code some} or {@code unknown}
     * @param lostMessages the number of messages that the mirror lacked at the last contact if
     *     {@code loss} is {@code some}; 0 if it is {@code none}; otherwise -1
     * @param detail complete sentences that give the reason for {@code loss}, and say why the
     *     configured mode is not in force
     */
    record Protection(
            String mode, String modeInForce, String loss, long lostMessages, Text detail) {
        /** Returns whether a failover now is proven to lose no acknowledged write. */
        public boolean isLossless() {
            return loss.equals("none");
        }
    }

    /**
     * The state of the disaster-recovery link for one broker group.
     *
     * @param state {@code unlinked}, {@code mirroring}, {@code seeding}, {@code disconnected} or
     *     {@code blocked}
     * @param lag the mirror's replication lag. While the sites are disconnected, it is the lag at
     *     their last contact
     * @param detail what needs an operator's attention; empty if nothing does
     * @param seeding the mirror's current or last transfer of a snapshot from the primary, as long
     *     as the node that received it keeps running
     */
    record LinkState(
            GroupName group,
            String primary,
            String mirror,
            int epoch,
            String state,
            Lag lag,
            Text detail,
            Protection protection,
            SeedingProgress seeding) {}

    /**
     * The result of a switchover or failover.
     *
     * @param changed false if the target site was already the primary
     * @param position the position up to which the new primary has the old primary's log
     * @param digests each site's digest of its data, as compared before a switchover; otherwise
     *     empty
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
     * @param node the node's id; empty if the node has never responded
     * @param masterOf the broker groups for which this node is the master within its site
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

    /**
     * Returns the state of the disaster-recovery link for every known broker group, ordered by
     * group name.
     */
    List<LinkState> status();

    /**
     * Returns the state of the disaster-recovery link for every broker group, as of the latest
     * poll. Does not block.
     */
    List<LinkState> lastStatus();

    /**
     * Returns the configured nodes of both sites, with their state as of the latest poll. Does not
     * block.
     */
    List<SiteNode> nodes();

    /**
     * Returns the {@code host:port} at which clients reach each replica of a broker group at a
     * site, as far as the replicas have reported it. Does not block.
     */
    List<String> clientAddresses(GroupName group, String site);

    /** Returns a broker group's newest known epoch, or {@link SiteEpoch#NONE}. Does not block. */
    SiteEpoch epoch(GroupName group);

    /**
     * Returns how many milliseconds ago a site last reported the state of a broker group, or -1 if
     * this node has no such report. Does not block.
     */
    long reportAgeMs(GroupName group, String site);

    /**
     * Moves a broker group's primary role to the given site without losing data. Both sites must be
     * reachable.
     */
    Transition switchover(GroupName group, String site);

    /**
     * Returns the expected outcome of a {@link #failover}, based on the latest poll of the sites.
     * Does not block.
     */
    FailoverPreview previewFailover(GroupName group, String site);

    /**
     * Promotes the given site to primary of a broker group, and returns once that site accepts
     * writes. By calling this method, the caller confirms that the other site no longer accepts
     * writes.
     */
    Transition failover(GroupName group, String site);

    /**
     * Starts replacing the given site's copy of a broker group with a snapshot from the other site.
     * If neither site accepts writes, the other site is first promoted to primary.
     */
    void reseed(GroupName group, String site);
}
