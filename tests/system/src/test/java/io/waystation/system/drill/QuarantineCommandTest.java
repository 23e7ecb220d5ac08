package io.waystation.system.drill;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Three nodes with strategy async: a master acknowledges alone, dies, and comes back when another
 * has taken its place. What it had alone is listed, exported and stored again by commands.
 */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "commands of the node")
@Tag("full")
@Tag("recovery")
final class QuarantineCommandTest {
    private static final String TOPIC = "Divergent";
    private static final Duration LIMIT = ThreeNodes.LIMIT;
    private static final int FOR_ALL = 50;
    private static final int ROUNDS_MAX = 10;
    private static final Duration REFUSED = Duration.ofSeconds(3);
    private static final int PULLED_MAX = 32;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Long after a slow replica has left the set. */
    private static final Duration COMMITTED = Duration.ofSeconds(40);

    /** A slow machine does not put a replica out of the set. */
    private final ThreeNodes nodes = new ThreeNodes("async", Map.of("broker.inSyncLagMs", "10000"));

    /** Bodies. */
    private final Set<String> acknowledged = new HashSet<>();

    private int sent;

    @BeforeEach
    void start() {
        nodes.start();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    /** What a replica had to cut off, and the bodies that were exported of it. */
    private record Tail(String node, JsonNode row, List<String> bodies) {
        String id() {
            return row.path("id").asText();
        }
    }

    @Test
    void whatAnOldMasterHadAloneIsListedExportedAndStoredAgainOnce() throws Exception {
        loseSome();
        Map<String, Integer> before = read();
        Set<String> lost = lost(before);
        assertFalse(lost.isEmpty(), "a master acknowledges while its lease holds");

        Tail tail = keptOf(lost);
        assertEquals("g1", tail.row().path("group").asText());
        assertEquals("[\"" + TOPIC + "\"]", tail.row().path("topics").toString());
        assertNotEquals(tail.row().path("term"), tail.row().path("cutByTerm"));
        int messages = tail.bodies().size();
        assertEquals(tail.row().path("messages").asInt(), messages);
        checkHistory(tail);

        assertEquals(Map.of("to be stored", messages), results(tail, "--dry-run"));
        assertEquals(before, read(before.keySet()), "a preview changes nothing");
        Set<String> all = new HashSet<>(before.keySet());
        all.addAll(tail.bodies());
        republish(tail, all);
        assertOnce(all);
        assertEquals(Map.of("stored already", messages), results(tail));
        assertOnce(all);

        assertSays(2, "--yes", waystation(tail.node(), "remove", tail.id()));
        remove(tail);
        awaitSays("no quarantined tail", tail.node(), "republish", tail.id());
        checkAudit(tail);
    }

    /** The same on each node. */
    private void checkHistory(Tail tail) throws Exception {
        String term = tail.row().path("cutByTerm").asText();
        for (String node : ThreeNodes.NAMES) {
            JsonNode told = null;
            for (JsonNode change : nodes.ask(node, "broker-group", "history", "g1")) {
                told = change.path("term").asText().equals(term) ? change : told;
            }
            assertNotNull(told, () -> "term " + term + " in the history that " + node + " shows");
            String cutOff = told.path("cutOff").toString();
            assertTrue(
                    cutOff.contains(tail.node() + "=" + tail.row().path("messages").asInt()),
                    cutOff);
        }
    }

    /** A master acknowledges alone and is replaced; again, where a busy machine let it not. */
    private void loseSome() throws Exception {
        for (int round = 0; round < ROUNDS_MAX && (round == 0 || lost(read()).isEmpty()); round++) {
            String old = nodes.master();
            sendUntilItIsAlone(old);
            takeOver(old);
        }
    }

    /**
     * A tail with some of the messages that were lost; each of them is in one. On a busy machine
     * more than one master can have been replaced.
     */
    private Tail keptOf(Set<String> lost) throws Exception {
        List<Tail> tails = new ArrayList<>();
        Set<String> kept = new HashSet<>();
        for (String node : ThreeNodes.NAMES) {
            for (JsonNode row : ask(node, "list")) {
                if (!row.path("node").asText().equals(node)) {
                    continue;
                }
                Tail tail = new Tail(node, row, export(node, row.path("id").asText()));
                kept.addAll(tail.bodies());
                if (!Collections.disjoint(tail.bodies(), lost)) {
                    tails.add(tail);
                }
            }
        }
        assertTrue(kept.containsAll(lost), () -> lost + " in " + kept);
        return tails.getFirst();
    }

    private Set<String> lost(Map<String, Integer> readable) {
        Set<String> lost = new HashSet<>(acknowledged);
        lost.removeAll(readable.keySet());
        return lost;
    }

    /** Sends all the time while the others die, until nothing is acknowledged any more. */
    private void sendUntilItIsAlone(String master) throws Exception {
        try (Waystation client = nodes.connect()) {
            try (Producer producer = producer(client, LIMIT)) {
                // What can be read every replica has.
                await().atMost(LIMIT)
                        .until(
                                () -> {
                                    for (int i = 0; i < FOR_ALL; i++) {
                                        isSent(producer);
                                    }
                                    return read().size() >= FOR_ALL;
                                });
            }
            Thread kill =
                    Thread.ofPlatform().start(() -> others(master).forEach(nodes.cluster()::kill));
            try (Producer producer = producer(client, REFUSED)) {
                while (isSent(producer) || kill.isAlive()) {
                    // Until it is refused when they are dead.
                }
            }
            kill.join();
        }
        nodes.cluster().kill(master);
    }

    /** Sends nothing twice. */
    private static Producer producer(Waystation client, Duration limit) {
        int limitMs = (int) limit.toMillis();
        return client.producer(
                ProducerOptions.group("Senders")
                        .timeoutMs(limitMs)
                        .attemptTimeoutMs(limitMs)
                        .resendUncertain(false));
    }

    private boolean isSent(Producer producer) {
        String body = "body " + sent++;
        try {
            producer.send(Message.of(TOPIC, body));
            return acknowledged.add(body);
        } catch (WaystationException refused) {
            return false;
        }
    }

    private static List<String> others(String master) {
        return ThreeNodes.NAMES.stream().filter(node -> !node.equals(master)).toList();
    }

    /** The others elect one of them; then the old master comes back. */
    private void takeOver(String old) {
        LocalCluster cluster = nodes.cluster();
        cluster.start(others(old), LIMIT);
        cluster.awaitMasters(LIMIT);
        cluster.start(List.of(old), LIMIT);
        cluster.awaitInSync(LIMIT);
    }

    private void assertOnce(Set<String> bodies) {
        Map<String, Integer> there = read(bodies);
        assertEquals(bodies, there.keySet());
        assertEquals(Set.of(1), new HashSet<>(there.values()), there::toString);
    }

    /** How often each body is there, once all of these are. */
    private Map<String, Integer> read(Set<String> bodies) {
        return await().atMost(LIMIT).until(this::read, there -> there.keySet().containsAll(bodies));
    }

    /** How often each body is there; again where a busy machine gives no answer. */
    private Map<String, Integer> read() {
        return await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(WaystationException.class)
                .until(this::readOnce, there -> true);
    }

    private Map<String, Integer> readOnce() {
        Map<String, Integer> bodies = new TreeMap<>();
        try (Waystation client = nodes.connect()) {
            Puller puller = client.puller("Readers");
            for (MessageQueue queue : puller.queues(TOPIC)) {
                long offset = puller.minOffset(queue);
                long end = puller.maxOffset(queue);
                while (offset < end) {
                    PullResult pulled = puller.pull(queue, offset, "*", PULLED_MAX, 0);
                    for (ReceivedMessage message : pulled.messages()) {
                        bodies.merge(message.text(), 1, Integer::sum);
                    }
                    offset = pulled.nextOffset();
                }
            }
        }
        return bodies;
    }

    /** Bodies. */
    private List<String> export(String node, String id) throws Exception {
        // A folder for each try: half an export may be in it.
        Outcome outcome =
                await().atMost(LIMIT)
                        .until(
                                () -> {
                                    Path out =
                                            Files.createTempDirectory(nodes.home(node), "exported");
                                    return waystation(
                                            node, "export", id, "--out", out.toString(), "--json");
                                },
                                answer -> answer.code() == 0);
        Path file = Path.of(only(JSON.readTree(outcome.out())).path("file").asText());
        List<String> bodies = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            JsonNode message = JSON.readTree(line);
            assertEquals("SENT", message.path("kind").asText());
            assertEquals(TOPIC, message.path("topic").asText());
            byte[] body = Base64.getDecoder().decode(message.path("body").asText());
            bodies.add(new String(body, StandardCharsets.UTF_8));
        }
        String used = String.valueOf(file.getParent());
        assertSays(1, "is not empty", waystation(node, "export", id, "--out", used));
        return bodies;
    }

    /** Again while the group has no master, which a busy machine can cause, or loses it again. */
    private void republish(Tail tail, Set<String> all) {
        await().atMost(LIMIT)
                .until(
                        () ->
                                waystation(tail.node(), "republish", tail.id()).code() == 0
                                        && isKept(all));
    }

    /**
     * Whether these can be read once no slow replica holds the commit back any more: a message that
     * is not committed yet would not be found, and stored twice.
     */
    private boolean isKept(Set<String> bodies) {
        long startNs = System.nanoTime();
        while (!read().keySet().containsAll(bodies)) {
            if (System.nanoTime() - startNs > COMMITTED.toNanos()) {
                return false;
            }
        }
        return true;
    }

    /** Again until it is gone: a busy machine may give no answer. */
    private void remove(Tail tail) {
        await().atMost(LIMIT)
                .until(
                        () -> {
                            Outcome unused = waystation(tail.node(), "remove", tail.id(), "--yes");
                            return ask(tail.node(), "list").findValuesAsText("id").stream()
                                    .noneMatch(tail.id()::equals);
                        });
    }

    /** How many messages had each result. */
    private Map<String, Integer> results(Tail tail, String... more) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("republish", tail.id()));
        arguments.addAll(List.of(more));
        Map<String, Integer> results = new TreeMap<>();
        for (JsonNode row : ask(tail.node(), arguments.toArray(String[]::new))) {
            assertEquals(TOPIC, row.path("topic").asText());
            results.put(row.path("result").asText(), row.path("messages").asInt());
        }
        return results;
    }

    private void checkAudit(Tail tail) throws IOException {
        String log = Files.readString(nodes.home(tail.node()).resolve("log/waystation.log"));
        for (String action : List.of("EXPORT", "REPUBLISH", "REMOVE")) {
            String record =
                    "(local) from 127.0.0.1: " + action + "_QUARANTINE " + tail.id() + ": done";
            assertTrue(log.contains(record), record);
        }
    }

    private static JsonNode only(JsonNode objects) {
        assertEquals(1, objects.size(), objects::toString);
        return objects.get(0);
    }

    private JsonNode ask(String node, String... arguments) throws Exception {
        return nodes.ask(node, command(arguments));
    }

    private Outcome waystation(String node, String... arguments) throws Exception {
        return nodes.tell(node, command(arguments));
    }

    private static String[] command(String... arguments) {
        return Stream.concat(Stream.of("quarantine"), Stream.of(arguments)).toArray(String[]::new);
    }

    /** Refused with this reason; again where a busy machine gives another, or none. */
    private void awaitSays(String why, String node, String... arguments) {
        Outcome outcome =
                await().atMost(LIMIT)
                        .until(() -> waystation(node, arguments), it -> it.err().contains(why));
        assertEquals(1, outcome.code(), outcome::toString);
    }

    private static void assertSays(int code, String what, Outcome outcome) {
        assertEquals(code, outcome.code(), outcome::toString);
        assertTrue(outcome.err().contains(what), outcome::err);
    }
}
