package io.waystation.simulation.topic;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.TopicCalls;
import io.waystation.internal.call.TopicName;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.system.client.AdminCalls;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Tests that no interface deletes, hides or skips unread messages unless that is accepted. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LossConsentTest {
    @AutoClose private EmbeddedCluster cluster;
    @AutoClose private ApiPort port;
    @AutoClose private Waystation client;
    @AutoClose private RawClient raw;
    private NodeApi api;
    private int topics;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
        api = cluster.admin();
        port = new ApiPort(cluster.nodes.getFirst());
        port.signInAsAdministrator();
        client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
        raw = new RawClient(cluster.master(), 20_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic create T --queues 1",
                "topic create T --readable=false",
                "topic delete T",
                "group delete GT",
                "group reset GT T --to latest"
            })
    void aCommandNeedsYesOnlyWhileMessagesAreUnread(String template) throws Exception {
        String topic = withThreeUnread();
        String command = template.replace("T", topic) + " --nameserver " + cluster.nameServer();
        assertRefused(threeOf(topic), () -> run(command));
        assertRefused(threeOf(topic), () -> run(command + " --yes=false"));
        assertUntouched(topic);
        run(command + " --yes");

        String consumed = withThreeUnread();
        consume(consumed);
        run(command.replace(topic, consumed));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST /topics/T {\"readQueues\":1,\"writeQueues\":1,\"acceptLoss\":%s}",
                "POST /topics/T {\"readable\":false,\"acceptLoss\":%s}",
                "DELETE /topics/T ",
                "DELETE /groups/GT "
            })
    void aRequestNeedsAcceptLoss(String template) throws Exception {
        String topic = withThreeUnread();
        String[] call = template.split(" ", 3);
        String path = call[1].replace("T", topic);

        NodeApi.Response refusal = api.exchange(call[0], path, Map.of(), call[2].formatted(false));
        assertEquals(409, refusal.status(), refusal.body());
        assertTrue(refusal.body().contains(threeOf(topic)), refusal.body());
        assertUntouched(topic);

        Map<String, String> query = call[2].isEmpty() ? Map.of("acceptLoss", "true") : Map.of();
        NodeApi.Response done = api.exchange(call[0], path, query, call[2].formatted(true));
        assertTrue(done.status() < 300, done.body());
    }

    @Test
    void aResetIsCountedAgainWhateverItsMovesClaim() throws Exception {
        String topic = withThreeUnread();
        String path = "/groups/G" + topic + "/reset";
        JsonNode moves = api.get(path, Map.of("topic", topic, "to", "END"));
        moves.forEach(move -> move.withObject("").put("skipped", 0));

        assertRefused(threeOf(topic), () -> api.post(path, Map.of("moves", moves)));
        assertUntouched(topic);
        api.post(path, Map.of("moves", moves, "acceptLoss", true));
        api.post(path, Map.of("moves", api.get(path, Map.of("topic", topic, "to", "START"))));
    }

    @Test
    void theClientNeedsConsentAlsoForOneBrokerGroup() throws Exception {
        String topic = withThreeUnread();
        TopicConfig narrow = new TopicConfig(topic, 1, 1, 6, false);

        assertRefused(threeOf(topic), () -> client.admin().putTopic(narrow));
        assertRefused(threeOf(topic), () -> client.admin().topicsOf("g1").delete(topic));
        assertRefused(
                "3 in topic %s (consumer group G%s). Consume them, or accept that with 'waystation topic create %s --queues 1 --yes'"
                        .formatted(topic, topic, topic),
                () -> client.admin().topicsOf("g1").put(narrow));
        assertUntouched(topic);
    }

    @Test
    void rocketMqToolsCanDeleteButNotHide() throws Exception {
        String topic = withThreeUnread();
        String list =
                "{\"topicConfigList\":[{\"topicName\":\"%s\",\"readQueueNums\":1,\"writeQueueNums\":1,\"perm\":6}]}";

        assertEquals(ResponseCode.NO_PERMISSION, raw.codeOf(updateTopic(topic, 1, 6)));
        assertEquals(ResponseCode.NO_PERMISSION, raw.codeOf(updateTopic(topic, 4, 2)));
        assertEquals(
                ResponseCode.NO_PERMISSION,
                raw.codeOf(
                        RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST)
                                .withBody(list.formatted(topic).getBytes(UTF_8))));
        assertUntouched(topic);

        client.puller("G" + topic).commit(new MessageQueue(topic, "g1", 3), 1);
        assertEquals(ResponseCode.SUCCESS, raw.codeOf(updateTopic(topic, 3, 6)));
        assertEquals(
                ResponseCode.SUCCESS,
                raw.codeOf(
                        RemotingCommand.request(RequestCode.DELETE_TOPIC_IN_BROKER)
                                .add("topic", topic)));
    }

    @Test
    void scheduledMessagesRetriesAndMessagesWithoutAReaderAreUnread() throws Exception {
        String topic = withThreeUnread();
        consume(topic);
        raw.send("%RETRY%G" + topic + "+" + topic, "retry");
        assertRefused("1 unread messages of " + topic, () -> api.delete("/topics/" + topic));
        try (Producer producer = client.producer(ProducerOptions.group("shop"))) {
            long tomorrowMs = System.currentTimeMillis() + 86_400_000;
            producer.send(Message.of(topic, "later").withDeliveryTime(tomorrowMs));
        }
        assertRefused("2 unread messages of " + topic, () -> api.delete("/topics/" + topic));

        raw.send("unwanted", "m");
        assertRefused("1 unread messages of unwanted.", () -> api.delete("/topics/unwanted"));
    }

    @Test
    void aRefusalNamesNoConsumerGroupThatTheUserMayNotSee() throws Exception {
        String topic = withThreeUnread();
        run("role put owner --level operator --topics " + topic);
        String token =
                api.asAdministrator()
                        .post("/tokens", Map.of("name", "owner", "limitedRoles", "owner"))
                        .path("token")
                        .asText();

        assertRefused(
                "3 unread messages of " + topic + ". Nothing",
                () -> api.withToken(token).delete("/topics/" + topic));
    }

    @Test
    void aDefinitionsFileRemovesOnlyConsumedQueues() throws Exception {
        String topic = withThreeUnread();
        byte[] file =
                "topics:\n  - {name: %s, readQueues: 1, writeQueues: 1}\n"
                        .formatted(topic)
                        .getBytes(UTF_8);

        assertRefused("hide 3 unread messages", () -> api.upload("/definitions", file));
        consume(topic);
        api.upload("/definitions", file);
        assertEquals(1, api.get("/topics/" + topic).path("readQueues").asInt());
    }

    @Test
    void discardingDeadLettersNeedsYes() throws Exception {
        api.post("/groups", Map.of("name", "failing"));
        raw.send("%DLQ%failing", "dead");

        assertRefused(
                "1 unread messages of %DLQ%failing", () -> run("group discard failing --all"));
        assertTrue(run("group discard failing --all --yes").contains("1"));
        run("group discard failing --all");
    }

    @ParameterizedTest
    @ValueSource(strings = {"purge", "delete"})
    void aJmsQueueWithMessagesNeedsYes(String action) throws Exception {
        api.put("/jms/queues/empty", Map.of());
        run("jms " + action + " empty");
        run("jms send " + action + " hello");

        assertRefused("1 unread messages of " + action, () -> run("jms " + action + " " + action));
        assertEquals(1, api.get("/jms/queues/" + action).path("depth").asLong());
        run("jms " + action + " " + action + " --yes");
        assertFalse(api.get("/jms/queues").findValuesAsText("depth").contains("1"));
    }

    @Test
    void messagesThatWaitForAJmsLinkAreUnread() throws Exception {
        api.put("/jms/queues/narrow", Map.of("rocketmqTopic", "linked", "messagesMax", 1));
        for (int i = 0; i < 3; i++) {
            assertEquals(ResponseCode.SUCCESS, raw.send("linked", "m").code());
        }
        api.post("/groups", Map.of("name", "Glinked"));
        client.puller("Glinked").commit(new MessageQueue("linked", "g1", 0), 3);
        await().until(() ->
                AdminCalls.call(
                                        client.admin(),
                                        client.admin().topicsOf("g1").master(),
                                        TopicCalls.SUMMARY,
                                        new TopicName("linked"))
                                .unimported()
                        == 2);

        assertRefused("2 unread messages of linked", () -> api.delete("/topics/linked"));
        assertRefused(
                "wait for room", () -> api.put("/jms/queues/narrow", Map.of("rocketmqTopic", "")));
        run("jms delete narrow --yes");
    }

    @Test
    void aGroupHasUnreadRetriesBeforeItHasAnOffsetForThem() throws Exception {
        String topic = withThreeUnread();
        consume(topic);
        assertEquals(ResponseCode.SUCCESS, raw.send("%RETRY%G" + topic, "m").code());

        assertRefused("1 unread messages of %RETRY%G", () -> api.delete("/groups/G" + topic));
    }

    @Test
    void retriesOfExpiredDeliveriesAreUnread() throws Exception {
        String topic = withThreeUnread();
        String retries = "%RETRY%G" + topic + "+" + topic;
        consume(topic);
        assertEquals(ResponseCode.SUCCESS, raw.send(retries, "m").code());

        assertRefused("1 unread messages", () -> api.delete("/groups/G" + topic));
        assertRefused(
                "1 unread messages", () -> api.post("/topics/" + topic, Map.of("readable", false)));
        assertEquals(ResponseCode.NO_PERMISSION, raw.codeOf(updateTopic(topic, 4, 2)));
        assertTrue(run("group show G" + topic).contains(retries));
    }

    @Test
    void aReceiveWithTagsNeedsYesToPassAGroupsBacklog() throws Exception {
        String topic = withThreeUnread();

        assertRefused(
                "may miss unread messages",
                () -> run("receive %s --group G%s --tags typo".formatted(topic, topic)));
        assertUntouched(topic);
    }

    /** Creates a topic with a message in each of four queues, of which its group has read one. */
    private String withThreeUnread() throws Exception {
        String topic = "t" + ++topics + "x";
        api.post("/topics", Map.of("name", topic, "queues", 4));
        for (int id = 0; id < 4; id++) {
            assertEquals(ResponseCode.SUCCESS, raw.sendToQueue(topic, id, "m").code());
        }
        api.post("/groups", Map.of("name", "G" + topic));
        client.puller("G" + topic).commit(new MessageQueue(topic, "g1", 0), 1);
        return topic;
    }

    private void consume(String topic) {
        for (int id = 1; id < 4; id++) {
            client.puller("G" + topic).commit(new MessageQueue(topic, "g1", id), 1);
        }
    }

    private void assertUntouched(String topic) {
        assertEquals(3, client.admin().groupCount("G" + topic).messages());
        assertEquals(0, api.get("/topics/" + topic + "/hidden-messages").path("unread").asLong());
    }

    private static String threeOf(String topic) {
        return "3 unread messages of %s (G%s: 3)".formatted(topic, topic);
    }

    private static RemotingCommand updateTopic(String topic, int queues, int permissions) {
        return RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .add("topic", topic)
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", queues)
                .add("writeQueueNums", queues)
                .add("perm", permissions)
                .add("topicFilterType", "SINGLE_TAG")
                .add("order", false);
    }

    static void assertRefused(String expected, Executable change) {
        RuntimeException refusal = assertThrows(RuntimeException.class, change);
        assertTrue(
                refusal instanceof NodeApi.Refused || refusal instanceof WaystationException,
                refusal::toString);
        assertTrue(refusal.toString().contains(expected), refusal::toString);
    }

    private String run(String command) throws IOException {
        return cluster.nodes.getFirst().execute(command.split(" ", -1));
    }
}
