package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.vendor.JobScheduler;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.JmsAddress;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import javax.jms.JMSException;

/** Counts the jobs at ActiveMQ Classic that concern an inbound bridge. Not thread-safe. */
final class JobCensus {
    private static final int NAMES_MAX = 5;

    private final Bridge bridge;
    private final Peers peers;
    private final Routing routing;
    private final Map<JmsAddress, Set<JmsAddress>> reaches = new HashMap<>();

    /** By the destination in Waystation. */
    final Map<JmsAddress, Long> counts = new HashMap<>();

    /** The destinations of the jobs that fire once. */
    final Set<JmsAddress> single = new HashSet<>();

    /** The ids that several of the broker's jobs have. */
    final Set<String> sharedIds = new HashSet<>();

    private final Set<String> ids = new HashSet<>();
    private final Set<String> periodic = new TreeSet<>();
    private long nameless;

    JobCensus(Bridge bridge, Peers peers, Routing routing) {
        this.bridge = bridge;
        this.peers = peers;
        this.routing = routing;
    }

    void count(JobScheduler.Job job) throws JMSException {
        if (!ids.add(job.id())) {
            sharedIds.add(job.id());
        }
        if (job.destination() == null
                ? !job.isTemporary()
                : bridge.takesAllQueues() && peers.localOf(job.destination()) == null) {
            nameless++;
        }
        JmsAddress local = destinationOf(job);
        if (local != null) {
            counts.merge(local, 1L, Long::sum);
            boolean _ = job.repeats() ? periodic.add(local.name()) : single.add(local);
        }
    }

    /**
     * Returns a job's destination in Waystation, or null if the job does not concern the bridge.
     */
    @Nullable JmsAddress destinationOf(JobScheduler.Job job) {
        JmsAddress remote = job.destination();
        JmsAddress local = remote == null ? null : peers.localOf(remote);
        if (local == null || Bridge.isReserved(local.name())) {
            return null;
        }
        return bridge.takesAllQueues() || reachOf(local).stream().anyMatch(bridge::covers)
                ? local
                : null;
    }

    /** Returns the remote destinations that a message would reach when it fires. */
    Set<JmsAddress> reachOf(JmsAddress local) {
        return reaches.computeIfAbsent(local, _ -> routing.remoteReach(local, _ -> true));
    }

    /** Returns the notice of the jobs that can never move; empty if there are none. */
    Text periodic() {
        return periodic.isEmpty()
                ? Text.EMPTY
                : Text.of(
                        "BRIDGE_PERIODIC_JOBS",
                        "{0} has periodic or cron schedules for {1}, which Waystation does not"
                                + " support. They stay there. Replace them with an application that"
                                + " sends the messages, and delete them",
                        bridge.broker(),
                        some(periodic));
    }

    /** Returns the notice of the jobs without an address in Waystation; empty if there are none. */
    Text nameless() {
        return nameless == 0
                ? Text.EMPTY
                : Text.of(
                        "BRIDGE_JOBS_NAMELESS",
                        "{0} has scheduled messages whose destination is unknown, or cannot have"
                            + " its name in Waystation ({1}). Wait until they are due, or delete"
                            + " them there",
                        bridge.broker(),
                        nameless);
    }

    static Text unknown(Bridge bridge, Throwable cause) {
        return Text.of(
                "BRIDGE_JOBS_UNKNOWN",
                "The scheduled messages at {0} are unknown ({1}). Let the user send to the topic"
                        + " ActiveMQ.Scheduler.Management and create temporary queues there",
                bridge.broker(),
                VendorErrors.summary(cause));
    }

    /** Returns the first of some names, for a message. */
    static String some(Collection<String> names) {
        return names.stream()
                        .sorted()
                        .limit(NAMES_MAX)
                        .map(each -> each.replaceAll("\\p{Cc}", "?"))
                        .collect(Collectors.joining(", "))
                + (names.size() > NAMES_MAX ? ", ... (" + names.size() + ")" : "");
    }
}
