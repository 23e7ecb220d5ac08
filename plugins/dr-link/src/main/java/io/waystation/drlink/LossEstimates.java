package io.waystation.drlink;

import io.waystation.drlink.protocol.ModeReport;
import io.waystation.drlink.protocol.ModeReport.Phase;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.DisasterRecovery.Protection;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Determines from the nodes' latest reports what a failover of one group would lose. There are two
 * proofs that it loses nothing: the report of a running primary, and the votes that would permit an
 * automatic failover. Thread-safe; does not block.
 */
final class LossEstimates {
    private final LinkOptions options;
    private final Topology topology;
    private final GroupName group;
    private final SiteEpoch epoch;
    private final String mirrorSite;

    /** The last reports of all replicas that were the primary site's master in the epoch. */
    private final List<ReplicaView> masters;

    private record Loss(String verdict, long messages, Text detail) {
        static Loss none(Text detail) {
            return new Loss("none", 0, detail);
        }

        static Loss unknown(Text detail) {
            return new Loss("unknown", -1, detail);
        }
    }

    LossEstimates(LinkOptions options, Topology topology, GroupName group, SiteEpoch epoch) {
        this.options = options;
        this.topology = topology;
        this.group = group;
        this.epoch = epoch;
        mirrorSite = options.otherThan(epoch.primary());
        masters =
                topology.known(epoch.primary(), group)
                        .filter(replica ->
                                replica.isPrimary()
                                        && replica.status().isMaster()
                                        && replica.status().epoch().equals(epoch))
                        .toList();
    }

    /**
     * Returns whether a failover to the given mirror must lose nothing. The sites adopt a new mode
     * at different times, so any sign of the synchronous mode counts.
     */
    boolean isSyncExpected(SiteStatus mirror) {
        ReplicaView primary = primary();
        return options.mode(group) == SiteConfiguration.Mode.SYNC
                || mirror.isSynchronous()
                || (primary != null
                        && (primary.status().isSynchronous()
                                || primary.group().mode().isSyncConfigured()));
    }

    /**
     * Returns whether the mirror's log or a report of the primary shows that the mirror may lack
     * acknowledged writes. The voters can miss that if they have just been replaced, or if the
     * mirror lost records after the last renewal of the lease.
     */
    boolean isContradicted(SiteStatus mirror) {
        return !mirror.isSynchronous()
                || masters.stream().anyMatch(master -> contradicts(master, mirror));
    }

    private static boolean contradicts(ReplicaView master, SiteStatus mirror) {
        return master.status().isSynchronous()
                ? master.group().mode().required() > mirror.committed().position()
                : master.status().committed().position() > mirror.synchronousFrom();
    }

    /** Returns the group's protection, given the mirror's lag at the last contact. */
    Protection estimate(DisasterRecovery.Lag lag) {
        ReplicaView primary = primary();
        ModeReport mode = primary == null ? ModeReport.NONE : primary.group().mode();
        boolean isSync =
                (primary != null && primary.isRecent())
                        ? mode.isSyncConfigured()
                        : options.mode(group) == SiteConfiguration.Mode.SYNC;
        Loss loss = loss(primary, lag);
        boolean isUnrecorded =
                primary != null
                        && primary.isRecent()
                        && mode.phase() == Phase.SYNC
                        && (!mode.reason().isEmpty()
                                || !isKnownToVoters(primary.status().synchronousFrom()));
        Text reason =
                isUnrecorded && mode.reason().isEmpty()
                        ? Text.of(
                                "FAILOVER_MODE_UNRECORDED",
                                "A failover is not automatic until the witness and the mirror's"
                                        + " nodes have recorded the mode.")
                        : mode.reason();
        return new Protection(
                isSync ? "sync" : "async",
                primary == null
                        ? "unknown"
                        : describe(isUnrecorded ? Phase.CATCHING_UP : mode.phase()),
                loss.verdict(),
                loss.messages(),
                Text.join(
                        " ",
                        Stream.of(loss.detail(), reason, isSync ? Text.EMPTY : manualNotice())
                                .filter(text -> !text.isEmpty())
                                .toList()));
    }

    /** Explains why an asynchronous group does not fail over although it has a witness. */
    private Text manualNotice() {
        boolean isManual =
                options.witness() != null
                        && !options.acceptsFailoverLoss()
                        && topology.master(mirrorSite, group).isPresent();
        return isManual
                ? Text.of(
                        "FAILOVER_NOT_AUTOMATIC",
                        "A failover is not automatic. Run 'waystation dr set mode=sync', or accept"
                                + " its loss with 'waystation dr set failoverLoss=accept'.")
                : Text.EMPTY;
    }

    /** Returns whether the voters know of a synchronous period, as far as they respond. */
    private boolean isKnownToVoters(long synchronousFrom) {
        return options.witness() == null
                || Stream.of(LinkOptions.WITNESS, mirrorSite)
                        .allMatch(site ->
                                topology.promises(site, epoch)
                                                .filter(promise ->
                                                        promise.isSynchronous()
                                                                && promise.required()
                                                                        >= synchronousFrom)
                                                .count()
                                        >= Math.min(
                                                topology.recentReports(site).size(),
                                                majority(site)));
    }

    private int majority(String site) {
        return options.sites().getOrDefault(site, List.of()).size() / 2 + 1;
    }

    private static String describe(Phase phase) {
        return switch (phase) {
            case ASYNC -> "async";
            case CATCHING_UP -> "catching-up";
            case SYNC, WAITING -> "sync";
            case REFUSING -> "refusing";
        };
    }

    /** Returns the latest master. A deposed master has no more of the log than its successor. */
    private @Nullable ReplicaView primary() {
        return masters.stream()
                .max(
                        Comparator.comparingLong((ReplicaView master) ->
                                        master.status().committed().position())
                                .thenComparingLong(ReplicaView::requestedNs))
                .orElse(null);
    }

    private Loss loss(@Nullable ReplicaView primary, DisasterRecovery.Lag lag) {
        ReplicaView mirror =
                topology.master(mirrorSite, group).filter(ReplicaView::isRecent).orElse(null);
        SiteStatus copy = mirror != null && mirror.hasPrefixOf(epoch) ? mirror.status() : null;
        if (copy != null && primary != null && isProvenByPrimary(primary, copy)) {
            return Loss.none(Text.of("LOSS_NONE", "The mirror has every acknowledged write."));
        }
        if (copy != null && isProvenByVoters(copy)) {
            return Loss.none(
                    Text.of(
                            "LOSS_NONE_BY_WITNESS",
                            "The witness confirms that the mirror has every acknowledged write,"
                                    + " unless the primary has dropped its witness through 'dr"
                                    + " continue-alone' or a rollback."));
        }
        if (primary != null && lag.bytes() > 0 && isLagAcknowledged(primary, copy)) {
            return new Loss(
                    "some",
                    lag.messages(),
                    Text.of(
                            "LOSS_AT_LAST_CONTACT",
                            "At the last contact, the mirror lacked {0} messages and {1} bytes.",
                            lag.messages(),
                            lag.bytes()));
        }
        if (mirror == null) {
            return Loss.unknown(
                    Text.of(
                            "LOSS_MASTER_UNREACHABLE",
                            "The master at site {0} does not respond.",
                            mirrorSite));
        }
        return Loss.unknown(
                copy != null
                        ? doubt(primary, copy)
                        : Text.of(
                                "LOSS_NO_COPY",
                                "Site {0} has no current copy of the group.",
                                mirrorSite));
    }

    /** The lag of a synchronous log normally consists of writes that have not been acknowledged. */
    private static boolean isLagAcknowledged(ReplicaView primary, @Nullable SiteStatus mirror) {
        ModeReport mode = primary.group().mode();
        return !primary.status().isSynchronous()
                || (mirror != null
                        && !(primary.isRecent() && mode.phase() == Phase.SYNC)
                        && mirror.committed().position() < mode.required());
    }

    private boolean isProvenByPrimary(ReplicaView primary, SiteStatus mirror) {
        ModeReport mode = primary.group().mode();
        // Under load, the mirror's report can be older than the confirmation that the primary
        // reports.
        // A master that cannot write may have a successor that this node does not reach.
        return primary.isRecent()
                && primary.isWritable()
                && primary.status().isSynchronous()
                && mirror.synchronousFrom() == primary.status().synchronousFrom()
                && !isWaived(mirror)
                && (mode.phase() == Phase.SYNC
                        || (mode.phase() != Phase.ASYNC
                                && mirror.committed().position() >= mode.required()));
    }

    private boolean isProvenByVoters(SiteStatus mirror) {
        // During a change, the primary can be one step ahead and use another witness or none.
        return !options.configuration().isTakeoverSuspended()
                && masters.stream().allMatch(master -> master.node().hasWitness())
                && !isContradicted(mirror)
                && votesFor(LinkOptions.WITNESS, mirror) == 1
                && votesFor(mirrorSite, mirror) >= majority(mirrorSite);
    }

    private long votesFor(String site, SiteStatus mirror) {
        return topology.promises(site, epoch)
                .filter(promise -> promise.isComplete(mirror.committed().position()))
                .count();
    }

    private boolean isWaived(SiteStatus mirror) {
        return options.witness() != null
                && topology.waived(mirrorSite, epoch) >= mirror.synchronousFrom();
    }

    private Text doubt(@Nullable ReplicaView primary, SiteStatus mirror) {
        if (!mirror.isSynchronous() || (primary != null && !primary.status().isSynchronous())) {
            return Text.of(
                    "LOSS_ASYNCHRONOUS",
                    "The link is asynchronous: a failover loses what the primary acknowledged after"
                            + " the mirror's last record.");
        }
        if (isWaived(mirror)) {
            return Text.of(
                    "LOSS_PRIMARY_RELEASED",
                    "The voters have recorded that the primary may acknowledge writes without the"
                            + " mirror.");
        }
        if (primary != null && primary.isRecent()) {
            return Text.of(
                    "LOSS_UNCONFIRMED",
                    "The mirror has not confirmed all acknowledged writes yet.");
        }
        if (options.witness() == null) {
            return Text.of(
                    "LOSS_NO_WITNESS",
                    "The mirror has every acknowledged write unless the primary has continued"
                            + " without it. Without a witness, only the primary knows.");
        }
        if (options.configuration().isTakeoverSuspended()) {
            return Text.of(
                    "LOSS_CHANGE_PENDING",
                    "A change of the sites has not ended, so a failover is not automatic, and the"
                            + " primary may have continued without telling the witness.");
        }
        boolean isBehind =
                isContradicted(mirror)
                        || Stream.concat(
                                        topology.promises(LinkOptions.WITNESS, epoch),
                                        topology.promises(mirrorSite, epoch))
                                .anyMatch(promise ->
                                        promise.required() > mirror.committed().position());
        return isBehind
                ? Text.of(
                        "LOSS_LOG_SHORT",
                        "The mirror's log ends before the last acknowledged write.")
                : Text.of(
                        "LOSS_VOTERS_UNCONFIRMED",
                        "The witness or a majority of the mirror's nodes has not confirmed that the"
                                + " primary still waited for the mirror.");
    }
}
