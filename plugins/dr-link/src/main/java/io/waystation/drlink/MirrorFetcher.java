package io.waystation.drlink;

import io.waystation.drlink.stream.MirrorAppender;
import io.waystation.drlink.stream.RecordReceiver;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;

/**
 * Receives the other site's records and appends them to the local log. Runs on a mirror's master.
 * Thread-safe.
 */
final class MirrorFetcher {
    /**
     * The prefix of the problem text that a mirror reports when its log has diverged from the
     * primary's.
     */
    static final String DIVERGED = "The mirror has records that the primary lacks";

    private static final Logger LOG = LoggerFactory.getLogger(MirrorFetcher.class);

    /** The silence after which a stream is replaced, which is five missed heartbeats. */
    private static final int SILENCE_MS = 500;

    private final LinkContext context;

    /**
     * The site epoch in which this log was last found to have diverged from the primary's, or null.
     */
    private volatile @Nullable SiteEpoch divergedIn;

    MirrorFetcher(LinkContext context) {
        this.context = context;
    }

    /** Returns whether this log had diverged from the primary's at the last contact. */
    boolean hasDiverged(SiteStatus own) {
        return own.role() == SiteRole.MIRROR && own.epoch().equals(divergedIn);
    }

    /** Called while the log is being replaced. A slave would otherwise never learn of the end. */
    void forgetDivergence() {
        divergedIn = null;
    }

    /**
     * Replicates from the other site until either site changes its master or this site's epoch
     * changes, or the connection breaks.
     *
     * @param onProgress called whenever the link has made progress or is caught up
     */
    void follow(Runnable onProgress) {
        SiteStatus own = context.group().status().orElse(null);
        ReplicaView source = context.peer().orElse(null);
        if (own == null || own.role() != SiteRole.MIRROR) {
            divergedIn = null;
        }
        if (own != null && source == null && own.isMaster() && hasDiverged(own)) {
            throw new WaystationException(Category.RETRY, DIVERGED);
        }
        if (own == null || source == null || !shouldFollow(own, source)) {
            return;
        }
        checkFeatureLevel(own, source);
        if (isUnrelated(own, source.status())) {
            replaceIfUnused(own, source);
            return;
        }
        LogPoint after = own.committed();
        if (own.role() == SiteRole.FENCED
                && after.position() > 0
                && after.position() != source.status().epoch().forkPosition()) {
            // This site is a former primary, and its log does not end at the position where the new
            // primary's epoch branched off. It therefore cannot catch up just by fetching records.
            recover(own, source, LogSource.Match.UNAVAILABLE);
            return;
        }
        MirrorAppender appender =
                new MirrorAppender(context.group().authority(), after, onProgress);
        try (RecordReceiver feed = open(own, source, appender)) {
            for (Optional<LogSource.Read> read = feed.next();
                    read.isPresent();
                    read = feed.next()) {
                if (read.get().match() != LogSource.Match.PREFIX) {
                    if (appender.received().equals(after)) {
                        recover(own, source, read.get().match());
                    }
                    break;
                }
                divergedIn = null;
                // After a switchover, the other site can send back records that this site wrote.
                if (context.status().role() != own.role()) {
                    break;
                }
                appender.append(read.get().records());
            }
        }
        appender.drain();
    }

    private RecordReceiver open(SiteStatus own, ReplicaView source, MirrorAppender appender) {
        return new RecordReceiver(
                context.group(),
                own.epoch(),
                new RecordReceiver.Primary(
                        source.remote().client(), context.bandwidth(), SILENCE_MS),
                appender,
                () -> context.workers().pause(0) && isUnchanged(own, source));
    }

    /**
     * Marks this site's log as stale at an operator's request, so that it is replaced by a snapshot
     * from the primary. The existing data will be quarantined.
     */
    void reseed() {
        context.topology().refresh();
        ReplicaView source = context.requirePeer();
        Check.input(
                source.isPrimary(),
                "Site %s is not the primary of group %s",
                source.node().site(),
                context.name());
        SiteStatus own = context.status();
        SiteEpoch theirs = source.status().epoch();
        boolean isSameLog = own.epoch().logId() == theirs.logId();
        if (own.role() == SiteRole.STALE && isSameLog) {
            return;
        }
        Check.input(
                own.role() != SiteRole.PRIMARY
                        || !isSameLog
                        || own.epoch().number() <= theirs.number(),
                "Site %s has a later epoch of group %s than site %s",
                context.options().site(),
                context.name(),
                source.node().site());
        SiteAuthority authority = context.group().authority();
        // Pause writes while the logs are compared. If the two sites have unrelated logs, this site
        // may also be accepting writes as a primary.
        LogPoint end = Workers.await(authority.pause(Switchover.PAUSE_MS));
        try {
            boolean isPrefix = new ForkSearch(context, source).commonPosition() == end.position();
            Workers.await(
                    authority.invalidate(theirs, isPrefix ? end.position() : ForkSearch.UNKNOWN));
        } finally {
            authority.resume();
        }
    }

    private static boolean shouldFollow(SiteStatus own, ReplicaView source) {
        if (!own.isMaster() || (own.role() != SiteRole.MIRROR && own.role() != SiteRole.FENCED)) {
            return false;
        }
        SiteEpoch theirs = source.status().epoch();
        if (source.isPrimary()) {
            return theirs.number() >= own.epoch().number() || theirs.logId() != own.epoch().logId();
        }
        // Also fetch from the other site if it is a mirror that is one epoch ahead. During a
        // switchover, the old primary becomes a mirror before this site has fetched its last
        // record.
        return own.role() == SiteRole.MIRROR
                && own.epoch().isLinked()
                && source.status().role() == SiteRole.MIRROR
                && theirs.number() == own.epoch().number() + 1;
    }

    private boolean isUnchanged(SiteStatus own, ReplicaView source) {
        SiteStatus now = context.status();
        return now.isMaster()
                && now.role() == own.role()
                && now.epoch().equals(own.epoch())
                && context.peer()
                        .filter(peer ->
                                peer.remote().equals(source.remote())
                                        && peer.status().featureLevel()
                                                == source.status().featureLevel())
                        .isPresent();
    }

    static void checkFeatureLevel(SiteStatus own, ReplicaView primary) {
        primary.requireSupported();
        SiteStatus source = primary.status();
        Check.input(
                own.featureLevel() >= source.featureLevel(),
                "The primary is at feature level %s and the mirror at level %s. Upgrade and"
                        + " finalize the mirror site with 'waystation cluster finalize-upgrade'",
                source.featureLevel(),
                own.featureLevel());
    }

    private static boolean isUnrelated(SiteStatus own, SiteStatus source) {
        return own.committed().position() > 0
                && (!own.epoch().isLinked() || own.epoch().logId() != source.epoch().logId());
    }

    /**
     * Has an unrelated log seeded if it never held a message. Its store is quarantined if users
     * have defined anything in it.
     */
    private void replaceIfUnused(SiteStatus own, ReplicaView source) {
        SiteGroup.Content content = context.group().content();
        Check.input(
                content != SiteGroup.Content.MESSAGES
                        && own.role() == SiteRole.MIRROR
                        && source.isPrimary(),
                Text.of(
                        "MIRROR_UNRELATED",
                        "The sites hold unrelated logs. Check dr.nodes, or replace the mirror with"
                                + " {0}",
                        reseedCommand()));
        // If a write is still in flight, seeding finds it and quarantines it.
        long divergence = content == SiteGroup.Content.NONE ? 0 : ForkSearch.UNKNOWN;
        Workers.await(context.group().authority().invalidate(source.status().epoch(), divergence));
        LOG.info(
                "Group {} never held a message at this site, and will be seeded from site {}",
                context.name(),
                source.node().site());
    }

    private void recover(SiteStatus own, ReplicaView source, LogSource.Match match) {
        SiteEpoch theirs = source.status().epoch();
        boolean isSameEpoch = theirs.equals(own.epoch());
        // If the logs have diverged within one epoch, the mirror may have the better copy, so an
        // operator must decide which one to keep.
        if (!source.isPrimary() || (isSameEpoch && match == LogSource.Match.DIVERGED)) {
            throw diverged(own, source);
        }
        long common = new ForkSearch(context, source).commonPosition();
        if (isSameEpoch && common != ForkSearch.UNKNOWN && common < own.committed().position()) {
            throw diverged(own, source);
        }
        Workers.await(context.group().authority().invalidate(theirs, common));
        LOG.info(
                "Group {} cannot resume from its log (common position: {}) and will be seeded from"
                        + " site {}",
                context.name(),
                common,
                theirs.primary());
    }

    private WaystationException diverged(SiteStatus own, ReplicaView source) {
        divergedIn = own.epoch();
        return new WaystationException(
                Category.ERROR,
                source.isPrimary()
                        ? DIVERGED
                                + ", as after an unclean election or a restore. Stop the primary"
                                + " and fail over, or replace the mirror with "
                                + reseedCommand()
                                + ". Either way, the other copy's messages are quarantined"
                        : "Each site has records that the other lacks");
    }

    private String reseedCommand() {
        return Advice.reseed(context.options().site(), context.name());
    }
}
