package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.vendor.Advisories;
import io.waystation.bridge.vendor.JobScheduler;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.MessageRoute;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.jms.Destination;
import javax.jms.JMSException;

/**
 * Moves ActiveMQ Classic's scheduled messages to Waystation, each once. It stores a job with a
 * {@linkplain MovedJobs record}, and then removes it at the source
 * (docs/design/plugins.md#scheduled-messages). One thread calls {@link #run}.
 */
final class JobMover {
    /** A job that is due sooner fires at the source, and crosses as an ordinary message. */
    private static final long MARGIN_MS = 20_000;

    /** Covers the inexactness of a due time, and of the remote clock. */
    private static final long SAFETY_MS = 5_000;

    private static final long PAUSE_MS_MIN = 3_000;
    private static final long PAUSE_MS_MAX = 60_000;

    /** Each count downloads all of the broker's jobs, so most of the time is spent waiting. */
    private static final int PAUSE_FACTOR = 10;

    /** The headers that a browse of the jobs replaces. */
    private static final Pattern UNREVEALED = Pattern.compile("JMS(Type|DeliveryMode|MessageID)");

    private final Transfer transfer;
    private final Bridge bridge;
    private volatile @Nullable Map<JmsAddress, Long> counts;
    private volatile Text notice = Text.EMPTY;

    /** The remote broker's connections before the current count; null if they are unknown. */
    private @Nullable Set<String> connections;

    JobMover(Transfer transfer) {
        this.transfer = transfer;
        bridge = transfer.bridge;
    }

    /** Returns the number of jobs that remain, or -1 if it is unknown. Thread-safe. */
    long remaining() {
        Map<JmsAddress, Long> known = counts;
        return known == null ? -1 : known.values().stream().mapToLong(Long::longValue).sum();
    }

    long remaining(JmsAddress local) {
        Map<JmsAddress, Long> known = counts;
        return known == null ? -1 : known.getOrDefault(local, 0L);
    }

    /** Returns why jobs stay or are unknown; empty if neither is so. Thread-safe. */
    Text notice() {
        return notice;
    }

    void run() throws JMSException, InterruptedException {
        while (true) {
            try (JobScheduler scheduler = new JobScheduler(transfer.remote)) {
                while (true) {
                    transfer.pause(pass(scheduler));
                }
            } catch (JMSException e) {
                transfer.checkConnection();
                counts = null;
                notice = JobCensus.unknown(bridge, e);
                transfer.pause(PAUSE_MS_MIN);
            }
        }
    }

    /** Counts and moves the jobs, and returns how long to wait before the next pass. */
    private long pass(JobScheduler scheduler) throws JMSException, InterruptedException {
        transfer.peers.scheduler.lockInterruptibly();
        try {
            long startNs = System.nanoTime();
            JobCensus census = new JobCensus(bridge, transfer.peers, transfer.routing);
            scheduler.browse(0, census::count);
            long countingMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            Map<JmsAddress, Long> remaining = new ConcurrentHashMap<>(census.counts);
            counts = remaining.isEmpty() && !census.nameless().isEmpty() ? null : remaining;
            List<Text> notices = new ArrayList<>(List.of(census.periodic(), census.nameless()));
            Set<JmsAddress> movable = bridge.paused() ? Set.of() : movable(census, notices);
            Set<String> senders = movable.isEmpty() ? null : possibleSenders(notices);
            if (senders != null && scheduler.mayHideAny()) {
                // A hidden job can have the id of a visible one, and be removed in its place.
                notices.add(
                        Text.of(
                                "BRIDGE_JOBS_HELD",
                                "The scheduled messages stay at {0} while it may have some that it"
                                    + " does not show, because they have waited longer than their"
                                    + " time to live",
                                bridge.broker()));
            } else if (senders != null) {
                transfer.destinations.ensureOwn(transfer.movedJobs.queue());
                movable.forEach(
                        each -> census.reachOf(each).forEach(transfer.destinations::ensure));
                scheduler.browse(
                        scheduler.nowMs() + MARGIN_MS,
                        job -> {
                            JmsAddress local = census.destinationOf(job);
                            if (local != null
                                    && movable.contains(local)
                                    && !job.repeats()
                                    && hasLeft(job, local, senders, notices)
                                    && hasOwnId(job, local, census, notices)
                                    && move(scheduler, job, local, notices)) {
                                remaining.computeIfPresent(
                                        local, (_, count) -> Math.max(0, count - 1));
                            }
                        });
            }
            notice =
                    notices.stream().filter(each -> !each.isEmpty()).findFirst().orElse(Text.EMPTY);
            return Math.clamp(PAUSE_FACTOR * countingMs, PAUSE_MS_MIN, PAUSE_MS_MAX);
        } finally {
            transfer.peers.scheduler.unlock();
        }
    }

    /** Returns the destinations whose jobs nobody at the remote broker would miss. */
    private Set<JmsAddress> movable(JobCensus census, List<Text> notices) throws JMSException {
        Peers peers = transfer.peers;
        Set<String> topics =
                census.single.stream()
                        .flatMap(each -> census.reachOf(each).stream())
                        .filter(each -> !each.isQueue())
                        .map(peers::remoteNameOf)
                        .collect(Collectors.toSet());
        Map<String, Advisories.Subscribers> subscribers = Map.of();
        try {
            subscribers = transfer.advisories.subscribers(topics);
        } catch (JMSException e) {
            notices.add(Remains.unknownSubscriptions(bridge, e));
        }
        Set<JmsAddress> movable = new HashSet<>(census.single);
        boolean areRoutesKnown = transfer.routing.isKnown();
        for (JmsAddress destination : census.single) {
            // A topic keeps no message for the targets of a route that Waystation lacks.
            if (!destination.isQueue() && !areRoutesKnown && movable.remove(destination)) {
                notices.add(
                        Text.of(
                                "BRIDGE_JOBS_ROUTES",
                                "The scheduled messages for the topic {0} stay at {1}, because its"
                                        + " routes are unknown. Import its configuration, or wait"
                                        + " until they are due",
                                destination.name(),
                                bridge.broker()));
            }
            for (JmsAddress reached : census.reachOf(destination)) {
                String name = peers.remoteNameOf(reached);
                Advisories.Subscribers some = subscribers.get(name);
                boolean hasMoved =
                        reached.isQueue()
                                ? peers.moving(reached, Bridge.Direction.INBOUND).isPresent()
                                : some != null
                                        && some.others() == 0
                                        && some.durable()
                                                <= Math.min(1, peers.subscriptionsTo(name));
                if (!hasMoved && movable.remove(destination)) {
                    notices.add(
                            Text.of(
                                    "BRIDGE_JOBS_NEEDED",
                                    "The scheduled messages for {0} stay at {1}, because they also"
                                            + " reach {2} there. Bridge that queue, or move the"
                                            + " subscribers of that topic",
                                    destination.name(),
                                    bridge.broker(),
                                    name));
                }
                for (MessageRoute route : transfer.routing.routes.from(reached)) {
                    if (UNREVEALED.matcher(route.selector()).find()
                            && movable.remove(destination)) {
                        notices.add(
                                Text.of(
                                        "BRIDGE_JOBS_SELECTED",
                                        "The scheduled messages for {0} stay at {1} until they are"
                                            + " due, because the route {2} selects by a header that"
                                            + " they would lose",
                                        destination.name(),
                                        bridge.broker(),
                                        route.name()));
                    }
                }
            }
        }
        return movable;
    }

    /** Returns the connections that were open before or after the count; null if unknown. */
    private @Nullable Set<String> possibleSenders(List<Text> notices) {
        Set<String> before = connections;
        try {
            Set<String> after = transfer.advisories.connections();
            connections = after;
            return before == null
                    ? null
                    : Stream.concat(before.stream(), after.stream()).collect(Collectors.toSet());
        } catch (JMSException e) {
            connections = null;
            notices.add(
                    Text.of(
                            "BRIDGE_SENDERS_UNKNOWN",
                            "The scheduled messages stay at {0}, because its connections are"
                                + " unknown ({1}). Turn its advisorySupport on, and let the user"
                                + " read ActiveMQ.Advisory.>",
                            bridge.broker(),
                            VendorErrors.summary(e)));
            return null;
        }
    }

    /** A sender that is still there may cancel its job, or send another that gets the same id. */
    private boolean hasLeft(
            JobScheduler.Job job, JmsAddress local, Set<String> senders, List<Text> notices) {
        boolean isConnected = senders.contains(job.sender());
        if (isConnected && notices.stream().allMatch(Text::isEmpty)) {
            notices.add(
                    Text.of(
                            "BRIDGE_JOBS_SENDER",
                            "Some scheduled messages for {0} stay at {1} until their sender has"
                                    + " left that broker",
                            local.name(),
                            bridge.broker()));
        }
        return !isConnected;
    }

    /** Where several jobs have an id, a removal can take the wrong one. */
    private boolean hasOwnId(
            JobScheduler.Job job, JmsAddress local, JobCensus census, List<Text> notices) {
        boolean isShared = census.sharedIds.contains(job.id());
        if (isShared && notices.stream().allMatch(Text::isEmpty)) {
            notices.add(
                    Text.of(
                            "BRIDGE_JOBS_SAME_ID",
                            "Some scheduled messages for {0} stay at {1} until they are due,"
                                    + " because others there have the same id",
                            local.name(),
                            bridge.broker()));
        }
        return !isShared;
    }

    private boolean move(
            JobScheduler scheduler, JobScheduler.Job job, JmsAddress local, List<Text> notices)
            throws JMSException {
        long dueMs = transfer.hasEnded() ? 0 : scheduler.dueMs(job).orElse(0);
        if (dueMs - scheduler.nowMs() < MARGIN_MS - SAFETY_MS) {
            return false;
        }
        String identity = JobScheduler.identityOf(job.message());
        if (!transfer.movedJobs.contains(identity)) {
            String refusal = store(job, identity, local, dueMs);
            if (!refusal.isEmpty()) {
                if (notices.stream().allMatch(Text::isEmpty)) {
                    notices.add(
                            Text.of(
                                    "BRIDGE_JOB_REFUSED",
                                    "A scheduled message for {0} cannot be moved ({1}). It stays at"
                                            + " {2} until the cause is removed or it is due",
                                    local.name(),
                                    refusal,
                                    bridge.broker()));
                }
                return false;
            }
            transfer.moved.add(local, 1);
        }
        scheduler.remove(job.id());
        if (dueMs - scheduler.nowMs() > SAFETY_MS) {
            transfer.movedJobs.forget(identity);
        }
        return true;
    }

    /** Stores a job with its record, and returns why that was refused; empty if it was not. */
    private String store(JobScheduler.Job job, String identity, JmsAddress local, long dueMs) {
        JmsFields envelope;
        try {
            envelope = envelopeOf(job, local, dueMs);
        } catch (JMSException | RuntimeException e) {
            return VendorErrors.summary(e);
        }
        List<byte[]> companions = new ArrayList<>(List.of(transfer.movedJobs.envelope(identity)));
        if (envelope.has(JmsField.REPLY_TO)) {
            companions.add(transfer.state.envelope(transfer.owed.expect(envelope)));
        }
        try {
            transfer.home.send(envelope, companions, Set.of());
            return "";
        } catch (WireException e) {
            if (!InboundLane.isRefusal(e)) {
                throw e;
            }
            return VendorErrors.summary(e);
        }
    }

    private JmsFields envelopeOf(JobScheduler.Job job, JmsAddress local, long dueMs)
            throws JMSException {
        JmsFields envelope = transfer.conversion.toEnvelope(job.message());
        Destination replyTo = job.message().getJMSReplyTo();
        long timestamp = envelope.get(JmsField.TIMESTAMP, 0L);
        long expiration = envelope.get(JmsField.EXPIRATION, 0L);
        if (timestamp > 0 && expiration > 0) {
            // Classic starts the time to live anew when a job fires.
            envelope.with(JmsField.EXPIRATION, dueMs + expiration - timestamp);
        }
        return envelope.with(JmsField.DESTINATION, local)
                .with(JmsField.MESSAGE_ID, job.id())
                .with(JmsField.TYPE, null)
                .with(JmsField.NON_PERSISTENT, false)
                .with(JmsField.DELIVERY_TIME, dueMs)
                .with(JmsField.ROUTE_WHEN_DUE, true)
                .with(
                        JmsField.REPLY_TO,
                        replyTo == null ? null : transfer.returnAddresses.aliasOf(replyTo));
    }
}
