package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.NodeStatus;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.CommandLine.Outcome;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;

/**
 * Three nodes, of which two have a replica, with strategy async: one of them dies with messages
 * that it alone has, and an operator goes on with the other.
 */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "commands of the node")
@Tag("full")
@Tag("recovery")
final class UncleanElectionTest {
    private static final String TOPIC = "Given-up";
    private static final String READERS = "Readers";
    private static final int EVERYWHERE = 20;
    private static final int ALONE = 30;
    private static final int AFTER = 5;

    /** It votes, has no replica, and never dies. */
    private static final String WITNESS = "n3";

    private final ThreeNodes nodes =
            new ThreeNodes("async", Map.of("controller.recoveryWaitMs", "2000"));

    @BeforeEach
    void start() {
        nodes.start();
        JsonNode unused =
                nodes.ask(WITNESS, "broker-group", "remove-replica", ThreeNodes.GROUP, WITNESS);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void theGroupGoesOnAndWhatIsLostWasToldAndIsInQuarantine() throws Exception {
        String lost = awaitMasterAmongTwo();
        String left = lost.equals("n1") ? "n2" : "n1";
        List<SendReceipt> before = send("everywhere", EVERYWHERE);
        assertEquals(EVERYWHERE, receive(EVERYWHERE).size());
        refused(lost + " is master");

        nodes.cluster().kill(left);
        nodes.await("the master is alone", () -> names("inSync").equals(Set.of(lost)));
        before.addAll(send("alone", ALONE));
        nodes.cluster().kill(lost);
        nodes.cluster().start(List.of(left), ThreeNodes.LIMIT);
        nodes.await("somebody can be elected", () -> preview().path("to").asText().equals(left));
        JsonNode preview = preview();
        assertEquals("[\"" + lost + "\"]", preview.path("missing").toString());
        long lostMax = preview.path("lostMax").asLong();
        assertEquals(
                left,
                nodes.ask(WITNESS, Runbook.command("No in-sync replica", ThreeNodes.GROUP))
                        .get(0)
                        .path("master")
                        .asText());

        List<SendReceipt> after = send("after", AFTER);
        long last = before.stream().mapToLong(SendReceipt::offset).max().orElseThrow();
        assertTrue(after.stream().allMatch(receipt -> receipt.offset() > last));
        assertEquals(bodies("after", AFTER), receive(AFTER), "what an old offset leads to");

        nodes.cluster().start(List.of(lost), ThreeNodes.LIMIT);
        nodes.await("both are in sync", () -> names("inSync").equals(Set.of("n1", "n2")));
        JsonNode kept = nodes.ask(lost, "quarantine", "list").get(0);
        assertEquals(ALONE, kept.path("messages").asInt());
        assertTrue(ALONE <= lostMax, "told were " + lostMax);
        refused(left + " is master");
    }

    /** A group is asked for both at once: while the third replica leaves, the master may change. */
    private String awaitMasterAmongTwo() throws Exception {
        nodes.await(
                "two replicas are in sync",
                () ->
                        names("inSync").equals(Set.of("n1", "n2"))
                                && names("members").equals(Set.of("n1", "n2"))
                                && !group().path("master").asText().isEmpty());
        return group().path("master").asText();
    }

    private JsonNode group() {
        return nodes.ask(WITNESS, "broker-group", "list").get(0);
    }

    private Set<String> names(String field) {
        Set<String> names = new ConcurrentSkipListSet<>();
        group().path(field).forEach(name -> names.add(name.asText()));
        return names;
    }

    private JsonNode preview() {
        return nodes.ask(WITNESS, "broker-group", "elect-unclean", ThreeNodes.GROUP, "--dry-run")
                .get(0);
    }

    private void refused(String why) throws Exception {
        nodes.await(
                "refused: " + why,
                () -> {
                    Outcome outcome =
                            nodes.tell(
                                    WITNESS,
                                    "broker-group",
                                    "elect-unclean",
                                    ThreeNodes.GROUP,
                                    "--yes");
                    return outcome.code() == 1 && outcome.err().contains(why);
                });
    }

    private static Set<String> bodies(String name, int count) {
        Set<String> bodies = new ConcurrentSkipListSet<>();
        IntStream.range(0, count).forEach(i -> bodies.add(name + " " + i));
        return bodies;
    }

    private List<SendReceipt> send(String name, int count) {
        List<SendReceipt> receipts = new ArrayList<>();
        int limitMs = (int) ThreeNodes.LIMIT.toMillis();
        try (Waystation client = nodes.connect();
                Producer producer =
                        client.producer(ProducerOptions.group("Senders").timeoutMs(limitMs))) {
            for (String body : bodies(name, count)) {
                receipts.add(producer.send(Message.of(TOPIC, body)));
            }
        }
        return receipts;
    }

    /** One that lives: to start, RocketMQ's consumers ask a single one. */
    private String nameServer() {
        return nodes.cluster().status().nodes().stream()
                .filter(node -> node.node().equals(WITNESS))
                .map(NodeStatus::nameserver)
                .findFirst()
                .orElseThrow();
    }

    /** As an unmodified client does that goes on where its group was. */
    private Set<String> receive(int count) throws Exception {
        Set<String> received = new ConcurrentSkipListSet<>();
        try (RocketClient client = ClientVersion.V5_5_0.connect(nameServer());
                PushConsumer consumer =
                        client.pushConsumer(
                                PushOptions.of(READERS, TOPIC),
                                message -> received.add(message.body()))) {
            nodes.await("messages are received", () -> received.size() >= count);
            consumer.commit();
        }
        return received;
    }
}
