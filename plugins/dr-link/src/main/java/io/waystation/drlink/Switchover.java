package io.waystation.drlink;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Moves the primary role of a broker group to the other site without data loss. Runs on the
 * primary's master. The only durable step is the commit of the record that names the new primary.
 * If the switchover fails before that commit, this site resumes writing. If it fails later, the
 * other site takes over as soon as it has fetched the record.
 */
record Switchover(LinkContext context) {
    /**
     * The maximum time for which a switchover pauses writes. The broker resumes writes after this
     * time, even if the plugin has been stopped.
     */
    static final long PAUSE_MS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(Switchover.class);
    private static final long STEP_TIMEOUT_MS = 15_000;

    DisasterRecovery.Transition run() {
        context.topology().refresh();
        SiteStatus own = context.status();
        ReplicaView mirror = context.requirePeer();
        String target = mirror.node().site();
        Check.input(
                own.role() == SiteRole.PRIMARY && mirror.mirrors(own.epoch()),
                Text.of(
                        "SWITCHOVER_NOT_MIRRORING",
                        "Site {0} is not mirroring group {1}; see 'waystation dr status'",
                        target,
                        context.name()));
        Check.input(
                own.featureLevel() == mirror.status().featureLevel(),
                "The sites are at different feature levels; finalize the upgrade at both");
        awaitMirror(mirror, own.committed());
        LogSource.Digest digest = handOver(mirror);
        int epoch = own.epoch().number() + 1;
        LOG.info(
                "Group {} is handed to site {} in epoch {}: {}",
                context.name(),
                target,
                epoch,
                digest);
        awaitTakeover(mirror, epoch);
        return new DisasterRecovery.Transition(
                context.name(),
                target,
                epoch,
                true,
                digest.position(),
                Map.of(context.options().site(), digest, target, digest));
    }

    /**
     * Pauses writes, verifies that the logs of both sites have the same digest, and makes the
     * mirror site the primary. Returns that digest.
     */
    private LogSource.Digest handOver(ReplicaView mirror) {
        SiteAuthority authority = context.group().authority();
        LogPoint end = Workers.await(authority.pause(PAUSE_MS));
        try {
            LogSource.Digest own = context.group().source().digest();
            awaitMirror(mirror, end);
            LogSource.Digest theirs =
                    context.workers()
                            .retry(STEP_TIMEOUT_MS, () -> mirror.remote().digest(context.name()));
            Check.input(
                    own.equals(theirs),
                    "The switchover of group %s was cancelled because the sites differ: primary %s,"
                            + " mirror %s",
                    context.name(),
                    own,
                    theirs);
            Workers.await(authority.assign(mirror.node().site(), end));
            return own;
        } finally {
            authority.resume();
        }
    }

    private void awaitMirror(ReplicaView mirror, LogPoint end) {
        await(
                mirror,
                status -> status.committed().position() >= end.position(),
                Text.of(
                        "SWITCHOVER_TIMED_OUT",
                        "The switchover of group {0} was cancelled because the mirror did not catch"
                                + " up",
                        context.name()));
    }

    private void awaitTakeover(ReplicaView mirror, int epoch) {
        SiteStatus taken =
                await(
                        mirror,
                        status -> status.epoch().number() >= epoch && status.obstacle().isEmpty(),
                        Text.of(
                                "SWITCHOVER_UNCONFIRMED",
                                "Group {0} was handed to site {1}, which has not confirmed yet. It"
                                    + " takes over when the link works; if it is lost, fail over to"
                                    + " site {2}",
                                context.name(),
                                mirror.node().site(),
                                context.options().site()));
        context.group()
                .authority()
                .observe(
                        epoch,
                        taken.isMaster() ? taken.address() : "",
                        mirror.node().zone(),
                        mirror.group().externalAddress());
    }

    private SiteStatus await(ReplicaView mirror, Predicate<SiteStatus> condition, Text failure) {
        try {
            return context.workers()
                    .retry(
                            STEP_TIMEOUT_MS,
                            () ->
                                    mirror.remote().report().groups().stream()
                                            .filter(group -> group.name().equals(context.name()))
                                            .flatMap(group -> Stream.ofNullable(group.status()))
                                            .filter(condition)
                                            .findFirst()
                                            .orElseThrow(() ->
                                                    new WaystationException(
                                                            Category.RETRY, "timed out")));
        } catch (WaystationException e) {
            throw new WaystationException(
                    Category.RETRY, Text.concat(failure, " (", e.text(), ")"), e);
        }
    }
}
