package io.waystation.wire.body;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

class BodiesTest {

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] body) {
        return new String(body, StandardCharsets.UTF_8);
    }

    private static <T> T only(Map<?, T> map) {
        assertEquals(1, map.size());
        return map.values().iterator().next();
    }

    private static BrokerData broker() {
        Map<Long, String> addresses = new LinkedHashMap<>();
        addresses.put(0L, "10.0.0.1:10911");
        addresses.put(1L, "10.0.0.2:10911");
        return new BrokerData("C", "b", addresses, "z");
    }

    @Test
    void writesARouteByteForByte() {
        QueueData queues = new QueueData("b", 4, 8, 6, 0);
        byte[] body = new TopicRouteData(List.of(broker()), List.of(queues), null).encode();
        assertEquals(
                "{\"brokerDatas\":[{\"cluster\":\"C\",\"brokerName\":\"b\","
                        + "\"brokerAddrs\":{\"0\":\"10.0.0.1:10911\",\"1\":\"10.0.0.2:10911\"},"
                        + "\"enableActingMaster\":false,\"zoneName\":\"z\"}],"
                        + "\"filterServerTable\":{},\"queueDatas\":[{\"brokerName\":\"b\","
                        + "\"readQueueNums\":4,\"writeQueueNums\":8,\"perm\":6,"
                        + "\"topicSysFlag\":0}]}",
                text(body));
        TopicRouteData read = TopicRouteData.decode(body);
        assertEquals("10.0.0.2:10911", read.brokers().get(0).addresses().get(1L));
        assertEquals("z", read.brokers().get(0).zoneName());
        assertEquals(8, read.queues().get(0).writeQueueNums());
        assertNull(read.orderTopicConf());
    }

    @Test
    void readsARouteWithBareNumbersAsKeys() {
        TopicRouteData route =
                TopicRouteData.decode(
                        utf8(
                                "{\"brokerDatas\":[{\"brokerAddrs\":{0:\"a:1\", 2 :\"b:2\"},"
                                        + "\"brokerName\":\"n\",\"x\":[{}]}]}"));
        assertEquals(Map.of(0L, "a:1", 2L, "b:2"), route.brokers().get(0).addresses());
        assertTrue(route.queues().isEmpty());
    }

    @Test
    void keepsAHeartbeatThroughARoundTrip() {
        ConsumerData group =
                new ConsumerData(
                        "cg",
                        "CONSUME_ACTIVELY",
                        "BROADCASTING",
                        "CONSUME_FROM_TIMESTAMP",
                        List.of(SubscriptionData.of("T", " a || b||", "TAG", 7)));
        HeartbeatData before = new HeartbeatData("c\"1", List.of("p1", "p2"), List.of(group));
        HeartbeatData after = HeartbeatData.decode(before.encode());
        assertEquals(text(before.encode()), text(after.encode()));
        assertEquals("c\"1", after.clientId());
        assertEquals(List.of("p1", "p2"), after.producerGroups());
        SubscriptionData subscription = after.consumers().get(0).subscriptions().get(0);
        assertEquals(List.of("a", "b"), subscription.tags());
        assertEquals(List.of("a".hashCode(), "b".hashCode()), subscription.tagHashes());
    }

    @Test
    void readsTheHeartbeatOfAClient() {
        HeartbeatData heartbeat =
                HeartbeatData.decode(
                        utf8(
                                "{\"clientID\":\"10.0.0.1@123#456\",\"consumerDataSet\":[{"
                                        + "\"groupName\":\"CG\",\"consumeType\":\"CONSUME_POP\","
                                        + "\"subscriptionDataSet\":[{\"topic\":\"T\","
                                        + "\"subString\":\"*\",\"codeSet\":[-2598919],"
                                        + "\"tagsSet\":[],\"subVersion\":1795336337185,"
                                        + "\"classFilterMode\":false}]}],"
                                        + "\"producerDataSet\":[],\"heartbeatFingerprint\":-3,"
                                        + "\"withoutSub\":true}"));
        assertEquals(-3, heartbeat.fingerprint());
        assertTrue(heartbeat.withoutSubscriptions());
        ConsumerData group = heartbeat.consumers().get(0);
        assertEquals("CLUSTERING", group.messageModel());
        SubscriptionData subscription = group.subscriptions().get(0);
        assertEquals(1_795_336_337_185L, subscription.version());
        assertEquals(List.of(-2_598_919), subscription.tagHashes());
    }

    @Test
    void writesObjectsAsKeysAsRocketMqDoes() {
        Map<MessageQueue, ConsumeOffset> queues = new LinkedHashMap<>();
        queues.put(new MessageQueue("T", "b", 0), new ConsumeOffset(9, 8, 9, 1));
        queues.put(new MessageQueue("T", "b", 1), new ConsumeOffset(0, 0, 0, 0));
        byte[] body = new ConsumeStats(1.5, queues).encode();
        assertEquals(
                "{\"consumeTps\":1.5,\"offsetTable\":{"
                    + "{\"brokerName\":\"b\",\"queueId\":0,\"topic\":\"T\"}:{\"brokerOffset\":9,"
                    + "\"consumerOffset\":8,\"lastTimestamp\":1,\"pullOffset\":9},"
                    + "{\"brokerName\":\"b\",\"queueId\":1,\"topic\":\"T\"}:{\"brokerOffset\":0,"
                    + "\"consumerOffset\":0,\"lastTimestamp\":0,\"pullOffset\":0}}}",
                text(body));
        ConsumeStats read = ConsumeStats.decode(body);
        assertEquals(queues.keySet(), read.queues().keySet());
        assertEquals(1.5, read.consumeTps());
        assertEquals(text(body), text(read.encode()));
    }

    @Test
    void readsQuotedObjectsAsKeysToo() {
        String key = "{\\\"topic\\\":\\\"T\\\",\\\"brokerName\\\":\\\"b\\\",\\\"queueId\\\":3}";
        byte[] body = utf8("{\"offsetTable\":{\"" + key + "\":17}}");
        Map<MessageQueue, Long> offsets = ResetOffsetBody.decode(body).offsets();
        assertEquals(Map.of(new MessageQueue("T", "b", 3), 17L), offsets);
        byte[] again = new ResetOffsetBody(offsets).encode();
        assertEquals(offsets, ResetOffsetBody.decode(again).offsets());
    }

    @Test
    void keepsTheOtherBodiesThroughARoundTrip() {
        MessageQueue queue = new MessageQueue("T", "b", 3);
        LockBatchRequest lock =
                LockBatchRequest.decode(
                        new LockBatchRequest("g", "c", true, Set.of(queue)).encode());
        assertEquals(Set.of(queue), lock.queues());
        assertTrue(lock.onlyThisBroker());
        assertEquals(
                Set.of(queue),
                LockBatchResponse.decode(new LockBatchResponse(Set.of(queue)).encode()).locked());
        TopicStatsTable stats = new TopicStatsTable(0.5, Map.of(queue, new TopicOffset(1, 2, 3)));
        assertEquals(2, only(TopicStatsTable.decode(stats.encode()).queues()).maxOffset());
        ClusterInfo cluster = ClusterInfo.decode(new ClusterInfo(List.of(broker())).encode());
        assertEquals(Map.of("C", List.of("b")), cluster.clusters());
        assertEquals(Set.of("b"), cluster.brokers().keySet());
        assertEquals(List.of("T", "U"), NameList.topics(NameList.topics(List.of("T", "U"))));
        assertEquals(List.of("g"), NameList.groups(NameList.groups(List.of("g"))));
        assertEquals(List.of(), NameList.consumers(NameList.consumers(List.of())));
        assertEquals(Map.of("k", "v"), TextTable.decode(TextTable.encode(Map.of("k", "v"))));
        SubscriptionData sql = SubscriptionData.of("T", "a > 1", "SQL92", 1);
        CheckClientConfig check =
                CheckClientConfig.decode(new CheckClientConfig("c", "g", sql).encode());
        assertEquals("a > 1", check.subscription().expression());
    }

    @Test
    void keepsConfigurationTablesThroughARoundTrip() {
        DataVersion version = new DataVersion(0, 1, 2);
        TopicConfig topic = new TopicConfig("T", 4, 8, 6, true);
        Map<String, TopicConfig> topics =
                TopicConfig.decodeTable(TopicConfig.encodeTable(Map.of("T", topic), version));
        assertEquals(8, TopicConfig.decode(only(topics).encode()).writeQueueNums());
        SubscriptionGroupConfig group = new SubscriptionGroupConfig("g", 3);
        Map<String, SubscriptionGroupConfig> groups =
                SubscriptionGroupConfig.decodeTable(
                        SubscriptionGroupConfig.encodeTable(Map.of("g", group), version));
        assertEquals(3, SubscriptionGroupConfig.decode(only(groups).encode()).retryMaxTimes());
        ClientConnection member = new ClientConnection("c", "10.0.0.1:5", 0, 513);
        ConsumerData data = new ConsumerData("g", "t", "m", "w", List.of());
        List<ClientConnection> members =
                ClientConnection.decode(ClientConnection.encodeConsumers(List.of(member), data));
        assertEquals("10.0.0.1:5", members.get(0).clientAddress());
        assertEquals(
                513,
                ClientConnection.decode(ClientConnection.encodeProducers(List.of(member)))
                        .get(0)
                        .version());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "1",
                "{",
                "{}x",
                "{\"clientID\"}",
                "{\"clientID\":}",
                "{\"clientID\":\"a\",}",
                "{\"clientID\":\"a",
                "{\"clientID\":\"\\u12\"}",
                "{\"clientID\":\"\\x\"}",
                "{\"clientID\":nul}",
                "{}",
                "{\"clientID\":{}}",
                "{\"clientID\":\"c\",\"consumerDataSet\":1}",
                "{\"clientID\":\"c\",\"consumerDataSet\":[1]}",
                "{\"clientID\":\"c\",\"consumerDataSet\":[{}]}",
                "{\"clientID\":\"c\",\"heartbeatFingerprint\":1.5}",
                "{\"clientID\":\"c\",\"heartbeatFingerprint\":99999999999}",
                "{\"clientID\":\"c\",\"heartbeatFingerprint\":99999999999999999999}",
                "{\"clientID\":\"c\",\"withoutSub\":\"maybe\"}",
                "{\"clientID\":\"c\",\"producerDataSet\":[null]}"
            })
    void rejectsMalformedBodyWithReason(String body) {
        BodyException e = assertThrows(BodyException.class, () -> HeartbeatData.decode(utf8(body)));
        assertEquals(ResponseCode.INVALID_PARAMETER, e.responseCode());
        assertTrue(String.valueOf(e.getMessage()).startsWith("body: "));
    }

    @Test
    void limitsDepthAndNumberOfValues() {
        assertThrows(
                BodyException.class, () -> HeartbeatData.decode(utf8("{\"a\":".repeat(100_000))));
        String many = "{\"a\":[" + "1,".repeat(1_100_000) + "1]}";
        assertThrows(BodyException.class, () -> HeartbeatData.decode(utf8(many)));
    }

    @Test
    void rejectsTagExpressionWithoutTags() {
        assertThrows(BodyException.class, () -> SubscriptionData.of("T", "||", "TAG", 1));
        assertEquals("*", SubscriptionData.of("T", "", "TAG", 1).expression());
        assertTrue(SubscriptionData.of("T", "*", "TAG", 1).tagHashes().isEmpty());
    }
}
