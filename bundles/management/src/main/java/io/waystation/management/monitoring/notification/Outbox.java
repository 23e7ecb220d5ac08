package io.waystation.management.monitoring.notification;

import io.waystation.management.monitoring.notification.Episode.Delivered;
import io.waystation.management.monitoring.notification.Episode.Description;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The alarms that one receiver has been told about, or must still be told about. The outboxes of
 * several nodes can be merged in any order, so they need no quorum. Thread-safe; does not block.
 */
public final class Outbox {
    /** Maximum number of alarms that have ended and still wait for delivery. */
    static final int WAITING_MAX = 2_000;

    /**
     * The number of completely reported alarms that are remembered, so that a returning node does
     * not report them again.
     */
    private static final int COMPLETE_MAX = 500;

    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    private final Map<String, Episode> episodes = new LinkedHashMap<>();

    /**
     * Records the result of an alarm check.
     *
     * @param mayPersist whether an alarm must be kept active although it is not listed
     */
    public synchronized void observe(
            List<Description> active, Predicate<Description> mayPersist, long nowMs) {
        Set<String> listed = active.stream().map(Description::cause).collect(Collectors.toSet());
        Predicate<Description> ended =
                alarm -> !listed.contains(alarm.cause()) && !mayPersist.test(alarm);
        episodes.replaceAll((_, each) ->
                each.isActive() && ended.test(each.alarm()) ? each.endedAt(nowMs) : each);
        Set<String> known = new HashSet<>();
        episodes.values().stream()
                .filter(Episode::isActive)
                .forEach(each -> known.add(each.alarm().cause()));
        for (Description alarm : active) {
            if (known.add(alarm.cause())) {
                put(new Episode(UUID.randomUUID().toString(), alarm, 0, Delivered.NOTHING));
            }
        }
        trim();
    }

    /** Records an event that has no end. It is sent once, however many nodes record it. */
    public synchronized void announce(Description event) {
        put(Episode.notice(event));
    }

    /** Adds what another node, or this node before its restart, has recorded. */
    public synchronized void merge(List<Episode> others) {
        others.forEach(this::put);
        trim();
    }

    /**
     * Keeps one episode of each active alarm that several nodes have recorded independently, as
     * they do during a partition. One whose start was delivered is preferred.
     */
    public synchronized void removeDuplicates(long nowMs) {
        Set<String> known = new HashSet<>();
        List<Episode> active =
                episodes.values().stream()
                        .filter(Episode::isActive)
                        .sorted(
                                Comparator.comparing(Episode::delivered)
                                        .reversed()
                                        .thenComparing(Episode::id))
                        .toList();
        for (Episode each : active) {
            if (!known.add(each.alarm().cause())) {
                put(each.endedAt(nowMs).withDelivered(Delivered.END));
            }
        }
    }

    /** Returns what must be sent. The events of one alarm are in the order of their occurrence. */
    public synchronized List<Notification> pending() {
        List<Notification> pending = new ArrayList<>();
        List<Episode> ordered = new ArrayList<>(episodes.values());
        ordered.sort(Comparator.comparing(Episode::isActive).thenComparingLong(Episode::untilMs));
        for (Episode each : ordered) {
            if (each.delivered() == Delivered.NOTHING) {
                pending.add(new Notification(each, false));
            }
            if (!each.isActive() && !each.isComplete()) {
                pending.add(new Notification(each, true));
            }
        }
        return pending;
    }

    /** Records that the receiver has accepted a notification. */
    public synchronized void markDelivered(Notification sent) {
        put(sent.episode().withDelivered(sent.isEnd() ? Delivered.END : Delivered.START));
    }

    public synchronized List<Episode> episodes() {
        return List.copyOf(episodes.values());
    }

    public synchronized void clear() {
        episodes.clear();
    }

    private void put(Episode episode) {
        episodes.merge(episode.id(), episode, Episode::merge);
    }

    private void trim() {
        for (Episode each : beyond(WAITING_MAX, one -> !one.isActive() && !one.isComplete())) {
            LOG.warn(
                    "More than {} ended alarms wait for delivery; discarding the oldest: {}",
                    WAITING_MAX,
                    each.alarm().text());
            put(each.withDelivered(Delivered.END));
        }
        beyond(COMPLETE_MAX, Episode::isComplete).forEach(each -> episodes.remove(each.id()));
    }

    /** Returns the matching episodes except for the given number that ended last. */
    private List<Episode> beyond(int kept, Predicate<Episode> matches) {
        return episodes.values().stream()
                .filter(matches)
                .sorted(
                        Comparator.comparingLong(Episode::untilMs)
                                .thenComparing(Episode::id)
                                .reversed())
                .skip(kept)
                .toList();
    }
}
