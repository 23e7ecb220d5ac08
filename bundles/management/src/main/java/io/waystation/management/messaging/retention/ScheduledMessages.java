package io.waystation.management.messaging.retention;

import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.core.connect.Omissions.Tracked;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts, lists and discards the scheduled messages of a topic on behalf of one operator. The topic
 * may have been deleted. Thread-safe.
 */
public final class ScheduledMessages {
    /** The most messages that are listed for each broker group. */
    public static final int LISTED_MAX = 100;

    /** A step examines about 2,000 scheduled messages of all topics. */
    private static final int LISTING_STEPS_MAX = 25;

    private static final long END = -1;

    private final ActionContext context;
    private final GroupRequests requests;

    /**
     * A scheduled message. Times are in epoch ms.
     *
     * @param id the id that the producer gave it; empty if it has none
     */
    public record Message(
            String brokerGroup, String id, long dueAtMs, long storedAtMs, long bytes) {}

    /**
     * The scheduled messages of a topic in all broker groups.
     *
     * @param isCounted false while the figures are lower bounds, because a broker group is unknown
     *     or has just started
     * @param listed up to {@link #LISTED_MAX} of each broker group, the first sent first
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

    public ScheduledMessages(ActionContext context, Cluster cluster, GroupReader groups) {
        this.context = context;
        requests = new GroupRequests(cluster, groups);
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
        long messages = 0;
        long bytes = 0;
        List<Message> listed = new ArrayList<>();
        Map<String, Long> positions = new TreeMap<>();
        Tracked<Map<String, String>> masters = Omissions.track(requests::respondingMasters);
        boolean isCounted = masters.isComplete();
        for (Map.Entry<String, String> master : masters.value().entrySet()) {
            Map<String, String> first = step(master, "listScheduled", topic, 0, Long.MAX_VALUE);
            messages += number(first, "total");
            bytes += number(first, "totalBytes");
            isCounted &= Boolean.parseBoolean(first.get("isCounted"));
            positions.put(master.getKey(), number(first, "position"));
            listed.addAll(listFrom(first, master, topic));
        }
        return new Listing(messages, bytes, isCounted, listed, positions);
    }

    private List<Message> listFrom(
            Map<String, String> first, Map.Entry<String, String> master, String topic) {
        long wanted =
                Boolean.parseBoolean(first.get("isCounted"))
                        ? Math.min(LISTED_MAX, number(first, "total"))
                        : LISTED_MAX;
        List<Message> found = new ArrayList<>();
        Map<String, String> page = first;
        for (int steps = 1; ; steps++) {
            for (int i = 0;
                    page.containsKey(Integer.toString(i)) && found.size() < LISTED_MAX;
                    i++) {
                found.add(message(master.getKey(), page.getOrDefault(Integer.toString(i), "")));
            }
            long next = number(page, "next");
            if (next == END || found.size() >= wanted || steps == LISTING_STEPS_MAX) {
                return found;
            }
            page = step(master, "listScheduled", topic, next, Long.MAX_VALUE);
        }
    }

    private static Message message(String group, String row) {
        String[] fields = row.split(" ", 4);
        return new Message(
                group,
                fields.length < 4 ? "" : fields[3],
                Long.parseLong(fields[0]),
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]));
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
        Map<String, String> masters = requests.respondingMasters();
        requests.requirePositions(positions, masters.keySet());
        long messages = 0;
        long bytes = 0;
        for (Map.Entry<String, String> master : masters.entrySet()) {
            long to = positions.getOrDefault(master.getKey(), 0L);
            for (long from = 0; from != END; ) {
                Map<String, String> page = step(master, "discardScheduled", topic, from, to);
                messages += number(page, "messages");
                bytes += number(page, "bytes");
                from = number(page, "next");
            }
        }
        return new Discarded(messages, bytes);
    }

    private Map<String, String> step(
            Map.Entry<String, String> master, String action, String topic, long from, long to) {
        return requests.send(
                master.getKey(),
                master.getValue(),
                action,
                Map.of(
                        "topic",
                        topic,
                        "from",
                        Long.toString(from),
                        "to",
                        Long.toString(to),
                        "origin",
                        context.user()),
                "");
    }

    private static long number(Map<String, String> response, String field) {
        return Long.parseLong(response.getOrDefault(field, ""));
    }
}
