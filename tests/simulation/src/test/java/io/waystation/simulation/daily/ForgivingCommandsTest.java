package io.waystation.simulation.daily;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.launcher.Main;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

import javax.jms.JMSContext;

/** Tests what the command line makes of the words that a new operator types. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ForgivingCommandsTest {
    @AutoClose private EmbeddedCluster cluster;

    @SuppressWarnings("UnusedVariable") // JUnit closes it.
    @AutoClose
    private ApiPort port;

    private EmbeddedNode node;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
        node = cluster.nodes.getFirst();
        port = new ApiPort(node);
        create("payments");
    }

    @ParameterizedTest
    @CsvSource({
        "topic describe payments, topic show payments",
        "topic get payments, topic show payments",
        "describe topic payments, topic show payments",
        "topic describe --json payments, topic show --json payments",
        "describe topic --timeout 9 payments, topic show payments",
        "topic get --timeout 9, topic list",
        "topic ls, topic list",
        "get topics, topic list"
    })
    void theVerbsOfKafkaAndKubectlWork(String foreign, String own) throws IOException {
        assertEquals(client(own), client(foreign));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic delte payments",
                "topic deleted payments",
                "group rest g payments",
                "jms prge Q",
                "undelet",
                "node rest"
            })
    void noSuggestionDestroysAnything(String typed) {
        String printed = assertThrows(NodeApi.Refused.class, () -> run(typed)).getMessage();
        assertFalse(
                Pattern.compile("Did you mean.*(delete|reset|purge)").matcher(printed).find(),
                printed);
    }

    @Test
    void aHarmlessCommandIsSuggested() {
        String printed = assertThrows(NodeApi.Refused.class, () -> run("topic lisst")).getMessage();
        assertTrue(printed.contains("Did you mean: waystation topic list"), printed);
    }

    @Test
    void aDeletionHasAPreviewAndNamesItsUndoAndCountsScheduledMessages() throws Exception {
        create("wages");
        client("send wages now");
        client("send wages later --delay 5h");

        assertTrue(
                client("topic delete wages --dry-run")
                        .contains("This would delete the topic wages with 1 messages"));
        assertTrue(client("topic delete wages --yes").contains("waystation undelete topic wages"));

        assertEquals(2, node.api().get("/deleted/topic").get(0).path("messages").asInt());
    }

    @Test
    void aJmsDeletionHasAPreviewAndQuotesItsUndo() throws IOException {
        run("jms send it's one");
        assertTrue(
                run("jms delete it's --dry-run")
                        .contains("This would delete the jms-queue it's with 1 messages"));
        assertTrue(
                run("jms delete it's --yes").contains("waystation undelete jms-queue 'it'\\''s'"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jms delete KEPT --dry-run=false",
                "jms delete KEPT --yes=false",
                "jms purge KEPT --dry-run=false",
                "jms purge KEPT --yes=false"
            })
    void aRequiredConfirmationThatIsFalseConfirmsNothing(String typed) throws IOException {
        run("jms send KEPT one");

        String printed = assertThrows(NodeApi.Refused.class, () -> run(typed)).getMessage();

        assertTrue(printed.contains("add --yes"), printed);
        assertTrue(node.api().get("/jms/queues/KEPT").path("depth").asInt() > 0);
    }

    @Test
    void thePreviewOfAJmsPurgeCountsWhatThePurgeDeletes() throws IOException {
        run("jms send PURGED one --property kind=old");
        run("jms send PURGED two --property kind=new");

        assertEquals(2, purged("--dry-run"));
        assertEquals(1, purged("--dry-run --selector kind='old'"));
        assertEquals(1, purged("--yes --selector kind='old'"));
        assertEquals(1, purged("--dry-run"));
    }

    private long purged(String options) throws IOException {
        return Long.parseLong(run("jms purge PURGED " + options).replaceAll("\\D", ""));
    }

    @Test
    void aDryRunWithAnEmptyValueIsRefused() throws Exception {
        create("undecided");

        String printed =
                assertThrows(
                                NodeApi.Refused.class,
                                () -> client("topic delete undecided --dry-run="))
                        .getMessage();

        assertTrue(printed.contains("must be true or false"), printed);
        assertTrue(client("topic list").contains("undecided"));
    }

    @Test
    void theDurationOfAJmsSettingMayHaveAUnit() throws IOException {
        run("jms put-policy TIMED subscriptionExpiryMs=2h");
        assertTrue(run("jms policies").contains("7200000"));
        assertTrue(run("jms put DELAYED redeliveryDelayMs=3s").contains("3000"));
    }

    @Test
    void aPreviewDeletesNothing() throws Exception {
        create("previewed");
        client("group create previewers");
        run("jms send PREVIEWED one");

        client("topic delete previewed --dry-run");
        client("group delete previewers --dry-run");
        run("jms delete PREVIEWED --dry-run");

        for (String kind : List.of("topic", "group", "jms-queue")) {
            String deleted = run("undelete " + kind);
            assertFalse(deleted.toLowerCase(Locale.ROOT).contains("preview"), deleted);
        }
    }

    @Test
    void aReaderThatHasOnlyOffsetsCanBeDeleted() throws Exception {
        create("pulled");
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            for (String group : List.of("by-command", "by-api")) {
                Puller puller = client.puller(group);
                puller.commit(puller.queues("pulled").getFirst(), 0);
            }
            assertEquals(Set.of("by-command", "by-api"), client.admin().consumerGroups("pulled"));

            client("group delete by-command");
            cluster.admin().delete("/groups/by-api");

            assertEquals(Set.of(), client.admin().consumerGroups("pulled"));
        }
    }

    @Test
    void aSubscriptionHasAPreviewAndAnUndoThatWorks() throws Exception {
        try (JMSContext context =
                new WaystationConnectionFactory("waystation://" + cluster.nameServer())
                        .createContext()) {
            context.setClientID("till");
            context.createDurableConsumer(context.createTopic("PRICES"), "audit").close();
        }
        run("jms send PRICES one --topic");
        String id = node.api().get("/jms/subscriptions").get(0).path("id").asText();

        run("jms unsubscribe " + id + " --dry-run");
        assertTrue(
                assertThrows(NodeApi.Refused.class, () -> run("jms unsubscribe " + id))
                        .getMessage()
                        .contains("1 unread messages of PRICES/audit"));
        String undo = run("jms unsubscribe " + id + " --yes").lines().toList().getLast();
        assertEquals(0, node.api().get("/jms/subscriptions").size());
        run(undo.strip().replaceAll("^waystation | --home .*", ""));

        assertEquals(1, node.api().get("/jms/subscriptions").get(0).path("depth").asInt());
    }

    @Test
    void anUndoRestoresTheSubscriptionOfItsOwnClient() throws Exception {
        List<String> undos = new ArrayList<>();
        for (String clientId : List.of("first", "second")) {
            try (JMSContext context =
                    new WaystationConnectionFactory("waystation://" + cluster.nameServer())
                            .createContext()) {
                context.setClientID(clientId);
                context.createDurableConsumer(context.createTopic("RATES"), "listener").close();
            }
            String id =
                    node.api().get("/jms/topics/RATES/subscriptions").get(0).path("id").asText();
            undos.add(run("jms unsubscribe " + id + " --yes").lines().toList().getLast());
        }

        run(undos.getFirst().strip().replaceAll("^waystation | --home .*", ""));

        JsonNode restored = node.api().get("/jms/topics/RATES/subscriptions");
        run("jms delete RATES --topic --yes");
        assertEquals(List.of("first"), restored.findValuesAsText("clientId"));
    }

    @Test
    void anUndoGoesToTheClusterOfItsDeletion() throws Exception {
        run("jms send UNDONE one");
        String undo = run("jms delete UNDONE --yes").lines().toList().getLast().strip();
        assertTrue(undo.matches("waystation undelete jms-queue UNDONE --home \\S+"), undo);

        create("remote");
        String printed = client("topic delete remote");
        assertTrue(printed.contains("on a node of that cluster"), printed);
        assertFalse(printed.contains("--home"), printed);
    }

    @Test
    void aPolicyWithoutATopicSaysSo() throws IOException {
        assertTrue(run("retention set paymnets --age 30d").contains("no topic matches paymnets"));
        assertFalse(run("retention set payments --age 30d").contains("no topic matches"));
    }

    @ParameterizedTest
    @CsvSource({"5m, 300", "5min, 300", "2h, 7200", "90, 90", "3000ms, 3"})
    void aDurationMayHaveAUnit(String typed, String seconds) throws IOException {
        assertTrue(run("topic duplicate-window payments " + typed).strip().endsWith(" " + seconds));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1500ms", "5x", "1.5h", "5M", "99999999d", ""})
    void anUnclearDurationIsRefused(String typed) {
        assertTrue(
                assertThrows(
                                NodeApi.Refused.class,
                                () -> run("topic duplicate-window payments " + typed))
                        .getMessage()
                        .contains("is not a whole number of seconds"));
    }

    @Test
    void theHelpListsEveryCommandUnderADomain() throws IOException {
        String help = run("--help");
        assertTrue(help.contains("\nSecurity:\n"), help);
        for (Class<?> command : Main.class.getAnnotation(Command.class).subcommands()) {
            assertTrue(
                    help.contains("\n  " + command.getAnnotation(Command.class).name() + " "),
                    command::getName);
        }
    }

    @Test
    void everyRefusedSendIsCountedForItsTopic() throws Exception {
        create("limited");
        run("retention set limited --quota 1KB");
        client("send limited " + "x".repeat(2_000));
        assertThrows(NodeApi.Refused.class, () -> client("send limited refused"));
        run("retention set limited --quota 1GB");
        run("rate-limit set limited --sender * --rate 1");
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
                Producer producer = client.producer(ProducerOptions.group("shop").timeoutMs(500))) {
            for (int i = 0; i < 30; i++) {
                var _ = producer.sendAsync(Message.of("limited", "a"));
            }
            producer.flush();
            assertThrows(
                    WaystationException.class, () -> producer.send(Message.of("limited", "b")));
        }

        JsonNode refused = node.api().get("/topics/limited/summary").path("refusedSends");
        assertTrue(
                refused.path("count").asInt() >= 2
                        && refused.path("lastReason").asText().startsWith("rate limit exceeded"),
                refused::toString);
    }

    @Test
    void aRefusedJmsSendIsCountedForItsDestination() throws IOException {
        run("jms put SMALL messagesMax=1");
        run("jms send SMALL one");
        assertThrows(NodeApi.Refused.class, () -> run("jms send SMALL two"));
        assertEquals(1, node.api().get("/jms/queues/SMALL").path("refused").asInt());
    }

    private void create(String topic) throws Exception {
        client("topic create " + topic);
        cluster.await("the route", () -> client("topic list").contains(topic));
    }

    private String client(String command) throws IOException {
        return run(command + " --nameserver " + cluster.nameServer());
    }

    private String run(String command) throws IOException {
        return node.execute(command.split(" ", -1));
    }
}
