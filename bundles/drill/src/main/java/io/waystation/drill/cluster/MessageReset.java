package io.waystation.drill.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.wire.message.Names;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Deletes the messages and deduplication keys that a test has left, and keeps the topics, groups
 * and destinations.
 *
 * @param node a session with any node
 */
record MessageReset(ApiClient node) {
    /** A listener that fails may hold its message for a moment, and then return it to the queue. */
    private static final Duration HELD_TIMEOUT = Duration.ofSeconds(2);

    /**
     * During a pass, a message can move to a retry or dead-letter topic that is already purged. The
     * limit ends the reset if an application keeps sending.
     */
    private static final int PASSES_MAX = 5;

    void run() {
        rollBackPreparedBranches();
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            if (purgeTopics() == 0) {
                break;
            }
        }
        long deadlineNs = System.nanoTime() + HELD_TIMEOUT.toNanos();
        while (purgeDestinations("queues") + purgeDestinations("topics") > 0
                && System.nanoTime() - deadlineNs < 0) {
            new Awaiter(_ -> {}).sleep(Duration.ofMillis(20));
        }
    }

    private void rollBackPreparedBranches() {
        for (JsonNode branch : node.get("/jms/transactions")) {
            String path = "/jms/transactions/" + branch.path("xid").asText();
            if (branch.path("state").asText().equals("PREPARED")) {
                post(path + "/ROLLBACK", Map.of());
            }
            post(path + "/FORGET", Map.of());
        }
    }

    /** Returns the number of messages that it has found. */
    private long purgeTopics() {
        return node.get("/topics?system=true").findValuesAsText("name").stream()
                .filter(topic -> !Names.isSystemTopic(topic))
                .mapToLong(this::purgeTopic)
                .sum();
    }

    private long purgeTopic(String topic) {
        String query = "?name=" + ApiClient.encoded(topic);
        JsonNode scheduled = node.get("/topics/-/scheduled" + query);
        if (scheduled.path("messages").asLong() > 0) {
            post(
                    "/topics/-/scheduled/discard" + query,
                    Map.of("positions", scheduled.path("positions")));
        }
        JsonNode stored = node.get("/topics/-/purge" + query);
        if (stored.path("messages").asLong() > 0) {
            List<Runnable> releases = releasesOf(topic);
            post(
                    "/topics/-/purge" + query,
                    Map.of("positions", stored.path("positions"), "permanent", true));
            releases.forEach(Runnable::run);
        }
        return scheduled.path("messages").asLong() + stored.path("messages").asLong();
    }

    /** An ordered message that was not acknowledged would block its queue until it is visible. */
    private List<Runnable> releasesOf(String topic) {
        List<Runnable> releases = new ArrayList<>();
        for (JsonNode reader : node.get("/topics/-/groups?name=" + ApiClient.encoded(topic))) {
            if (reader.path("lag").asLong() == 0) {
                continue;
            }
            String query = "?name=" + ApiClient.encoded(reader.path("group").asText());
            for (JsonNode head : node.get("/groups/-/heads" + query)) {
                if (head.path("topic").asText().equals(topic)) {
                    Map<String, ?> queue =
                            Map.of(
                                    "topic", topic,
                                    "brokerGroup", head.path("brokerGroup"),
                                    "queue", head.path("queue"));
                    releases.add(() -> release(query, queue));
                }
            }
        }
        return releases;
    }

    private void release(String groupQuery, Map<String, ?> queue) {
        try {
            post("/groups/-/release" + groupQuery, queue);
        } catch (ApiException e) {
            // Nothing is held if the consumer pulls, or has acknowledged the message meanwhile.
            if (!e.isConflict()) {
                throw e;
            }
        }
    }

    /** Purges also the empty ones, for their keys. Returns the messages that consumers held. */
    private long purgeDestinations(String kinds) {
        long held = 0;
        for (JsonNode each : node.get("/jms/" + kinds)) {
            if (each.path("enqueued").asLong() + each.path("depth").asLong() > 0) {
                String name = ApiClient.encoded(each.path("name").asText());
                post(
                        "/jms/" + kinds + "/-/purge?name=" + name,
                        Map.of(
                                "temporary",
                                each.path("temporary"),
                                "permanent",
                                true,
                                "acceptLoss",
                                true));
                held += each.path("delivering").asLong();
            }
        }
        return held;
    }

    private void post(String path, Map<String, ?> body) {
        try {
            JsonNode _ = node.post(path, body);
        } catch (ApiException e) {
            // A temporary destination ends with its connection, which may close at any time.
            if (!e.isNotFound()) {
                throw e;
            }
        }
    }
}
