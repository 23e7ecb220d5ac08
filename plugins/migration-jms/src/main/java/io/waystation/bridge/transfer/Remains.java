package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.HomeDestinations;
import io.waystation.bridge.vendor.Advisories;
import io.waystation.bridge.vendor.Classic;
import io.waystation.bridge.vendor.JobScheduler;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import javax.jms.Connection;
import javax.jms.JMSException;
import javax.jms.QueueBrowser;
import javax.jms.Session;

/** Finds what the deletion of a stopped bridge would leave behind at its source. */
public final class Remains {
    private static final int BROWSERS = 16;
    private static final long LOCK_TIMEOUT_S = 5;

    private final Bridge bridge;
    private final HomeDestinations home;
    private final Peers peers;

    public Remains(HomeSide side, Peers peers) {
        this.peers = peers;
        bridge = side.bridge;
        home = side.destinations;
    }

    /** Returns whether what remains is not this bridge's to move. */
    public boolean isIrrelevant() {
        return bridge.stopped()
                || (bridge.paused()
                        && peers.all().stream()
                                .anyMatch(each -> each.moves() && bridge.isReversedBy(each)));
    }

    /** Returns the obstacles of an outbound bridge. */
    public List<Text> inWaystation() {
        Map<JmsAddress, HomeDestinations.Backlog> all = home.backlogs();
        List<String> filled = new ArrayList<>();
        List<String> scheduled = new ArrayList<>();
        all.forEach((address, backlog) -> {
            if (address.isQueue() && bridge.covers(address)) {
                if (backlog.due() > 0) {
                    filled.add(address.name());
                }
                if (backlog.scheduled() > 0) {
                    scheduled.add(address.name());
                }
            }
        });
        // With an opposite, the topic may as well be moving to Waystation.
        if (peers.all().stream().noneMatch(bridge::isOppositeOf)) {
            unpublished(bridge, home, all).keySet().forEach(each -> scheduled.add(each.name()));
        }
        List<Text> obstacles = new ArrayList<>();
        if (!filled.isEmpty()) {
            obstacles.add(filled("Waystation", filled));
        }
        if (!scheduled.isEmpty()) {
            obstacles.add(
                    Text.of(
                            "BRIDGE_SCHEDULED_HERE",
                            "Waystation has scheduled messages for {0}, which cross only when they"
                                    + " are due. Wait for them, or cancel them",
                            JobCensus.some(scheduled)));
        }
        Set<String> subscribed = bridge.takesAllQueues() ? home.topicsWithBacklog() : Set.of();
        if (!subscribed.isEmpty()) {
            obstacles.add(
                    Text.of(
                            "BRIDGE_BACKLOG_HERE",
                            "Waystation's durable subscriptions to {0} hold messages, which no"
                                + " bridge moves. Let their subscribers consume them, or delete the"
                                + " subscriptions",
                            JobCensus.some(subscribed)));
        }
        return obstacles;
    }

    /** Counts the scheduled messages of the topics that feed an outbound bridge. */
    static Map<JmsAddress, Long> unpublished(
            Bridge bridge, HomeDestinations home, Map<JmsAddress, HomeDestinations.Backlog> all) {
        Routes routes = new Routes(home);
        Map<JmsAddress, Long> counts = new HashMap<>();
        all.forEach((topic, backlog) -> {
            if (topic.kind() == JmsAddress.Kind.TOPIC
                    && backlog.scheduled() > 0
                    && (bridge.takesAllQueues()
                            || routes.reach(topic, _ -> true, all.keySet()).stream()
                                    .anyMatch(bridge::covers))) {
                counts.put(topic, home.unpublished(topic));
            }
        });
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    /** Returns the obstacles of an inbound bridge, apart from its own subscription. */
    public List<Text> atRemoteBroker(Connection remote) throws JMSException {
        Advisories advisories = new Advisories(remote, bridge.broker());
        List<Text> obstacles = new ArrayList<>();
        // The jobs come first, because one that fires meanwhile is then found in its queue.
        if (Classic.owns(remote)) {
            try {
                checkJobs(
                        remote,
                        new Routing(home, advisories, peers, bridge.broker(), true),
                        obstacles);
            } catch (JMSException e) {
                obstacles.add(JobCensus.unknown(bridge, e));
            }
        }
        JmsAddress named = new JmsAddress(bridge.localAddress().kind(), bridge.remoteDestination());
        Set<JmsAddress> all =
                bridge.hasPattern() ? advisories.destinations().orElse(null) : Set.of(named);
        if (all == null) {
            obstacles.add(advisories.problem());
            return obstacles;
        }
        List<String> queues =
                names(all, each -> each.isQueue() && (each.equals(named) || bridge.covers(each)));
        queues.addAll(misnamedQueues(bridge, advisories));
        checkQueues(remote, queues, obstacles);
        if (Classic.owns(remote) && (bridge.movesTopic() || bridge.takesAllQueues())) {
            try {
                List<String> topics = names(all, each -> !each.isQueue());
                topics.addAll(bridge.takesAllQueues() ? advisories.misnamed(false) : List.of());
                checkSubscriptions(advisories, topics, obstacles);
            } catch (JMSException e) {
                obstacles.add(unknownSubscriptions(bridge, e));
            }
        }
        return obstacles;
    }

    private static List<String> names(Set<JmsAddress> all, Predicate<JmsAddress> wanted) {
        return all.stream()
                .filter(wanted)
                .map(JmsAddress::name)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns the remote queues that match a bridge's pattern, but cannot exist in Waystation. */
    static List<String> misnamedQueues(Bridge bridge, Advisories advisories) {
        DestinationPattern pattern = DestinationPattern.parse(bridge.destination());
        return advisories.misnamed(true).stream().filter(pattern::matches).toList();
    }

    private void checkJobs(Connection remote, Routing routing, List<Text> obstacles)
            throws JMSException {
        lockScheduler();
        try (JobScheduler scheduler = new JobScheduler(remote)) {
            JobCensus census = new JobCensus(bridge, peers, routing);
            scheduler.browse(0, census::count);
            if (!census.single.isEmpty()) {
                obstacles.add(
                        Text.of(
                                "BRIDGE_JOBS_REMAIN",
                                "{0} has scheduled messages for {1}. Let the bridge run until they"
                                        + " have moved; its status tells why some stay",
                                bridge.broker(),
                                JobCensus.some(names(census.single, _ -> true))));
            }
            Stream.of(census.periodic(), census.nameless())
                    .filter(each -> !each.isEmpty())
                    .forEach(obstacles::add);
            long hidden = scheduler.countHidden();
            if (hidden > 0) {
                obstacles.add(
                        Text.of(
                                "BRIDGE_JOBS_HIDDEN",
                                "{0} has scheduled messages that it does not show ({1}), because"
                                    + " they have waited longer than their time to live. Let the"
                                    + " bridge run until they are due",
                                bridge.broker(),
                                hidden));
            }
        } finally {
            peers.scheduler.unlock();
        }
    }

    private void lockScheduler() throws JMSException {
        try {
            if (peers.scheduler.tryLock(LOCK_TIMEOUT_S, TimeUnit.SECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new JMSException("another bridge is still moving some");
    }

    private void checkQueues(Connection remote, List<String> queues, List<Text> obstacles) {
        Map<String, String> refusals = new ConcurrentSkipListMap<>();
        List<String> filled =
                queues.stream()
                        .gather(
                                Gatherers.mapConcurrent(
                                        BROWSERS,
                                        queue -> isFilled(remote, queue, refusals) ? queue : ""))
                        .filter(each -> !each.isEmpty())
                        .toList();
        if (!filled.isEmpty()) {
            obstacles.add(filled(bridge.broker(), filled));
        }
        if (!refusals.isEmpty()) {
            obstacles.add(
                    Text.of(
                            "BRIDGE_NOT_BROWSABLE",
                            "Whether {0} has messages in {1} is unknown ({2}). Let the user browse"
                                    + " these queues",
                            bridge.broker(),
                            JobCensus.some(refusals.keySet()),
                            refusals.values().iterator().next()));
        }
    }

    private static boolean isFilled(Connection remote, String queue, Map<String, String> refusals) {
        try {
            return hasMessage(remote, queue, null);
        } catch (JMSException | RuntimeException e) {
            refusals.put(queue, VendorErrors.summary(e));
            return false;
        }
    }

    /** Browses a remote queue. Classic also shows the messages that its consumers hold. */
    static boolean hasMessage(Connection remote, String queue, @Nullable String selector)
            throws JMSException {
        try (Session session = remote.createSession(false, Session.AUTO_ACKNOWLEDGE);
                QueueBrowser browser =
                        session.createBrowser(session.createQueue(queue), selector)) {
            if (browser.getEnumeration().hasMoreElements()) {
                return true;
            }
            // A browse also ends when the connection fails.
            session.createProducer(null).close();
            return false;
        }
    }

    private static Text filled(String broker, List<String> queues) {
        return Text.of(
                "BRIDGE_MESSAGES_REMAIN",
                "{0} has messages in {1}. Let the bridge run, and move the producers and consumers"
                        + " that are still there",
                broker,
                JobCensus.some(queues));
    }

    private void checkSubscriptions(
            Advisories advisories, List<String> topics, List<Text> obstacles) throws JMSException {
        List<String> subscribed = new ArrayList<>();
        List<String> own =
                topics.stream()
                        .filter(each ->
                                !each.startsWith("ActiveMQ.")
                                        && !DestinationPattern.hasWildcard(each))
                        .toList();
        advisories
                .subscribers(own)
                .forEach((topic, some) -> {
                    if (some.durable() > peers.subscriptionsTo(topic)) {
                        subscribed.add(topic);
                    }
                });
        if (!subscribed.isEmpty()) {
            obstacles.add(
                    Text.of(
                            "BRIDGE_DURABLE_SUBSCRIPTIONS",
                            "{0} has durable subscriptions to {1}, whose backlog the bridge can"
                                    + " neither see nor move. Let their subscribers consume it, and"
                                    + " delete the subscriptions there",
                            bridge.broker(),
                            JobCensus.some(subscribed)));
        }
    }

    static Text unknownSubscriptions(Bridge bridge, Throwable cause) {
        return Text.of(
                "BRIDGE_SUBSCRIPTIONS_UNKNOWN",
                "The subscriptions at {0} are unknown ({1}). Turn its advisorySupport on, and let"
                        + " the user read the topics and ActiveMQ.Advisory.>",
                bridge.broker(),
                VendorErrors.summary(cause));
    }
}
