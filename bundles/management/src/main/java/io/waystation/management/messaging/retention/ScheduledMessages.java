package io.waystation.management.messaging.retention;

import io.waystation.client.GroupTopics;
import io.waystation.internal.call.ScheduledCalls;
import io.waystation.internal.call.ScheduledCalls.Discard;
import io.waystation.internal.call.ScheduledCalls.Message;
import io.waystation.internal.call.ScheduledCalls.Page;
import io.waystation.internal.call.ScheduledCalls.Scan;
import io.waystation.internal.call.ScheduledCalls.Step;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.core.connect.Omissions.Tracked;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Counts, lists and discards the scheduled messages of a topic on behalf of one operator. The topic
 * may have been deleted. Thread-safe.
 */
public final class ScheduledMessages {
    /** A step examines about 2,000 scheduled messages of all topics. */
    private static final int LISTING_STEPS_MAX = 25;

    private final ActionContext context;
    private final Cluster cluster;

    /**
     * The scheduled messages of a topic in all broker groups.
     *
     * @param isCounted false while the figures are lower bounds, because a broker group is unknown
     *     or has just started
     * @param listed up to {@link ScheduledCalls#LISTED_MAX} of each broker group, the first sent
     *     first
     * @param positions the end of each broker group's log, beyond which nothing is discarded
     */
    public record Listing(
            long messages,
            long bytes,
            boolean isCounted,
            List<Message> listed,
            Map<String, Long> positions) {}

    /** The scheduled messages that one request has discarded. */
    public record Discarded(long messages, long bytes) {}

    public ScheduledMessages(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    @Endpoint(
            route = "GET /topics/{name}/scheduled",
            action = "PURGE_TOPIC",
            summary = "Counts a topic's scheduled messages, and lists the first of them")
    public Listing list(String topic) {
        return context.on(Resource.topic(topic))
                .preview(TopicRetentionActions.PURGE_TOPIC, () -> read(topic));
    }

    private Listing read(String topic) {
        Tracked<Map<String, Page>> known =
                Omissions.track(() -> cluster.awaitKnown(group -> read(group, topic)));
        Map<String, Long> positions = new TreeMap<>();
        known.value().forEach((group, page) -> positions.put(group, page.logEnd()));
        Collection<Page> pages = known.value().values();
        return new Listing(
                pages.stream().mapToLong(Page::messages).sum(),
                pages.stream().mapToLong(Page::bytes).sum(),
                known.isComplete() && pages.stream().allMatch(Page::isCounted),
                pages.stream().flatMap(page -> page.listed().stream()).toList(),
                positions);
    }

    /** Returns a broker group's first page, filled up with the messages of the following ones. */
    private Page read(GroupTopics group, String topic) {
        Page first = page(group, topic, 0);
        long wanted =
                Math.min(
                        ScheduledCalls.LISTED_MAX,
                        first.isCounted() ? first.messages() : Long.MAX_VALUE);
        List<Message> found = new ArrayList<>(first.listed());
        long next = first.next();
        for (int steps = 1;
                next >= 0 && found.size() < wanted && steps < LISTING_STEPS_MAX;
                steps++) {
            Page page = page(group, topic, next);
            page.listed().stream().limit(wanted - found.size()).forEach(found::add);
            next = page.next();
        }
        return new Page(
                found, next, first.messages(), first.bytes(), first.isCounted(), first.logEnd());
    }

    private Page page(GroupTopics group, String topic, long from) {
        return cluster.call(
                group.master(), ScheduledCalls.LIST, new Scan(topic, from, Long.MAX_VALUE));
    }

    /**
     * Discards a topic's scheduled messages permanently. It is idempotent, and works on a full
     * disk.
     *
     * @param positions those of the {@link Listing}, so that later messages stay
     */
    @Endpoint(
            route = "POST /topics/{name}/scheduled/discard",
            action = "PURGE_TOPIC",
            summary = "Discards a topic's scheduled messages, up to the listed positions")
    public Discarded discard(String topic, Map<String, Long> positions) {
        return context.on(Resource.topic(topic))
                .apply(
                        TopicRetentionActions.PURGE_TOPIC,
                        new Change(topic, "", "scheduled messages before " + positions),
                        () -> discardBefore(topic, positions));
    }

    private Discarded discardBefore(String topic, Map<String, Long> positions) {
        Set<String> groups = cluster.awaitMasters().keySet();
        TopicRetentionActions.requirePositions(cluster, positions, groups);
        String user = context.user();
        List<Step> steps = new ArrayList<>();
        cluster.brokerGroups()
                .change(
                        groups,
                        group -> {
                            long to = positions.getOrDefault(group.name(), 0L);
                            for (long from = 0; from >= 0; from = steps.getLast().next()) {
                                Discard discard = new Discard(new Scan(topic, from, to), user);
                                steps.add(
                                        cluster.call(
                                                group.master(), ScheduledCalls.DISCARD, discard));
                            }
                        });
        return new Discarded(
                steps.stream().mapToLong(Step::messages).sum(),
                steps.stream().mapToLong(Step::bytes).sum());
    }
}
