package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.body.ClientConnection;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.ConsumeStats;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.body.TopicStatsTable;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.header.SettingsVersion;
import io.waystation.wire.message.OffsetMessageId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

final class ToolsTest {
    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    @Test
    void findsMessageByPhysicalOffset() throws Exception {
        RemotingCommand response = client.call(send("T", 0, "here", ""));
        String id = SendResponseHeader.decode(response).messageId();
        long offset = OffsetMessageId.decode(id).physicalOffset();
        assertEquals(List.of("here"), bodies(client.call(view(offset))));
        assertCode(1, client.call(view(offset + 1)));
        assertCode(1, client.call(view(-1)));
    }

    private static RemotingCommand view(long offset) {
        return RemotingCommand.request(RequestCode.VIEW_MESSAGE_BY_ID).add("offset", offset);
    }

    @Test
    void findsMessagesByTheirKeys() throws Exception {
        String keys = property("KEYS", "k1 k2");
        assertCode(0, client.call(send("T", 0, "a", keys + property("UNIQ_KEY", "U1"))));
        assertCode(0, client.call(send("T", 1, "b", property("KEYS", "k2"))));
        assertCode(0, client.call(send("U", 0, "c", property("KEYS", "k2"))));
        assertEquals(List.of("a"), bodies(client.call(query("k1", false))));
        assertEquals(List.of("b", "a"), bodies(client.call(query("k2", false))));
        assertEquals(List.of("a"), bodies(client.call(query("U1", true))));
        assertCode(22, client.call(query("k2", true)));
        assertCode(22, client.call(query("absent", false)));
    }

    private static RemotingCommand query(String key, boolean isUnique) {
        return RemotingCommand.request(RequestCode.QUERY_MESSAGE)
                .add("topic", "T")
                .add("key", key)
                .add("maxNum", 32)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE)
                .add("_UNIQUE_KEY_QUERY", isUnique);
    }

    @Test
    void createsUpdatesAndDeletesTopics() throws Exception {
        assertCode(0, client.call(createTopic("N", 3, 6)));
        TopicConfig config = topicConfig();
        assertEquals(3, config.readQueueNums());
        assertEquals(6, config.perm());
        assertTrue(fixture.routes.has("N"));
        assertCode(0, client.call(createTopic("N", 5, 4)));
        assertEquals(5, topicConfig().writeQueueNums());
        assertCode(16, client.call(send("N", 0, "a", "")));
        assertCode(29, client.call(createTopic("not legal", 1, 6)));
        assertCode(29, client.call(createTopic("N", 1, 77)));
        assertCode(1, client.call(createTopic("N", 0, 6)));
        assertCode(16, client.call(createTopic("TBW102", 1, 6)));
        RemotingCommand all =
                client.call(RemotingCommand.request(RequestCode.GET_ALL_TOPIC_CONFIG));
        assertEquals(Map.of("N", 5), queueCounts(all));
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.DELETE_TOPIC_IN_BROKER)
                                .add("topic", "N")));
        assertFalse(fixture.routes.has("N"));
        assertCode(17, client.call(topicConfigRequest()));
    }

    @Test
    void sendsSettingsAgainOnlyWhenTheyHaveChanged() throws Exception {
        assertCode(0, client.call(createTopic("N", 3, 6)));
        for (int code :
                new int[] {
                    RequestCode.GET_ALL_TOPIC_CONFIG, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG
                }) {
            assertCode(0, client.call(createTopic("N", 4, 6)));
            long version = settings(code, -1, true);
            assertCode(0, client.call(send("N", 0, "changes no settings", "")));
            assertEquals(version, settings(code, version, false));
            assertCode(0, client.call(createTopic("N", 5, 6)));
            assertTrue(settings(code, version, true) > version);
        }
    }

    private long settings(int code, long known, boolean areSent) throws Exception {
        RemotingCommand response =
                client.call(RemotingCommand.request(code).add(SettingsVersion.KNOWN, known));
        assertEquals(areSent, response.bodyBytes().length > 0);
        response.release();
        return response.requiredLong(SettingsVersion.NOW);
    }

    private static Map<String, Integer> queueCounts(RemotingCommand response) {
        TopicConfig only =
                Objects.requireNonNull(TopicConfig.decodeTable(response.bodyBytes()).get("N"));
        response.release();
        return Map.of(only.topicName(), only.readQueueNums());
    }

    private TopicConfig topicConfig() throws Exception {
        RemotingCommand response = client.call(topicConfigRequest());
        assertCode(0, response);
        TopicConfig config = TopicConfig.decode(response.bodyBytes());
        response.release();
        return config;
    }

    private static RemotingCommand topicConfigRequest() {
        return RemotingCommand.request(RequestCode.GET_TOPIC_CONFIG).add("topic", "N");
    }

    private static RemotingCommand createTopic(String topic, int queues, int perm) {
        return RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .add("topic", topic)
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", queues)
                .add("writeQueueNums", queues)
                .add("perm", perm)
                .add("topicFilterType", "SINGLE_TAG")
                .add("topicSysFlag", 0)
                .add("order", false);
    }

    @Test
    void createsUpdatesAndDeletesConsumerGroups() throws Exception {
        byte[] body =
                "{\"groupName\":\"g\",\"consumeEnable\":false,\"retryMaxTimes\":3}"
                        .getBytes(StandardCharsets.UTF_8);
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                                .withBody(body)));
        assertTrue(fixture.routes.has("%RETRY%g"));
        RemotingCommand response =
                client.call(RemotingCommand.request(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG));
        SubscriptionGroupConfig config =
                Objects.requireNonNull(
                        SubscriptionGroupConfig.decodeTable(response.bodyBytes()).get("g"));
        response.release();
        assertEquals(3, config.retryMaxTimes());
        assertFalse(config.consumeEnable());
        assertCode(0, client.call(send("T", 0, "a", "")));
        assertCode(16, client.call(BrokerFixture.pull("g", "T", 0, 0)));
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.DELETE_SUBSCRIPTIONGROUP)
                                .add("groupName", "g")
                                .add("cleanOffset", true)));
        assertCode(
                26,
                client.call(
                        RemotingCommand.request(
                                        RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
                                        Serialization.BINARY)
                                .add("group", "g")));
    }

    @Test
    void reportsTopicAndConsumeStatistics() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertCode(0, client.call(send("T", 0, "a", "")));
        }
        assertCode(0, client.call(heartbeat("c1", "g", "T", "*")));
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                                .add("consumerGroup", "g")
                                .add("topic", "T")
                                .add("queueId", 0)
                                .add("commitOffset", 2)));
        RemotingCommand topic =
                client.call(
                        RemotingCommand.request(RequestCode.GET_TOPIC_STATS_INFO)
                                .add("topic", "T"));
        TopicOffset offset =
                Objects.requireNonNull(
                        TopicStatsTable.decode(topic.bodyBytes())
                                .queues()
                                .get(new MessageQueue("T", "broker-a", 0)));
        topic.release();
        assertEquals(3, offset.maxOffset());
        assertTrue(offset.lastUpdateMs() > 1_700_000_000_000L);
        RemotingCommand group =
                client.call(
                        RemotingCommand.request(RequestCode.GET_CONSUME_STATS)
                                .add("consumerGroup", "g"));
        ConsumeOffset consumed =
                Objects.requireNonNull(
                        ConsumeStats.decode(group.bodyBytes())
                                .queues()
                                .get(new MessageQueue("T", "broker-a", 0)));
        group.release();
        assertEquals(3, consumed.brokerOffset());
        assertEquals(2, consumed.consumerOffset());
        assertTrue(consumed.lastMs() > 0);
        RemotingCommand who =
                client.call(
                        RemotingCommand.request(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO)
                                .add("topic", "T"));
        assertEquals(List.of("g"), NameList.groups(who.bodyBytes()));
        who.release();
    }

    @Test
    void showsConnections() throws Exception {
        assertCode(206, client.call(consumers()));
        assertCode(1, client.call(producers()));
        assertCode(0, client.call(heartbeat("c1", "g", "T", "*")));
        for (RemotingCommand request : List.of(consumers(), producers())) {
            RemotingCommand response = client.call(request);
            assertCode(0, response);
            ClientConnection only = ClientConnection.decode(response.bodyBytes()).getFirst();
            response.release();
            assertEquals("c1", only.clientId());
            assertNotNull(only.clientAddress());
        }
    }

    private static RemotingCommand consumers() {
        return RemotingCommand.request(RequestCode.GET_CONSUMER_CONNECTION_LIST)
                .add("consumerGroup", "g");
    }

    private static RemotingCommand producers() {
        return RemotingCommand.request(RequestCode.GET_PRODUCER_CONNECTION_LIST)
                .add("producerGroup", "producers");
    }
}
