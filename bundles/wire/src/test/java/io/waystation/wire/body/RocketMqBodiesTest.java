package io.waystation.wire.body;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.admin.OffsetWrapper;
import org.apache.rocketmq.remoting.protocol.body.BrokerStatsData;
import org.apache.rocketmq.remoting.protocol.body.CheckClientRequestBody;
import org.apache.rocketmq.remoting.protocol.body.ConsumeStatsList;
import org.apache.rocketmq.remoting.protocol.body.ConsumerConnection;
import org.apache.rocketmq.remoting.protocol.body.GetConsumerStatusBody;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.apache.rocketmq.remoting.protocol.body.LockBatchRequestBody;
import org.apache.rocketmq.remoting.protocol.body.LockBatchResponseBody;
import org.apache.rocketmq.remoting.protocol.body.ProcessQueueInfo;
import org.apache.rocketmq.remoting.protocol.body.ProducerTableInfo;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeTimeSpanBody;
import org.apache.rocketmq.remoting.protocol.body.QuerySubscriptionResponseBody;
import org.apache.rocketmq.remoting.protocol.body.QueueTimeSpan;
import org.apache.rocketmq.remoting.protocol.body.SubscriptionGroupWrapper;
import org.apache.rocketmq.remoting.protocol.body.TopicConfigSerializeWrapper;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.apache.rocketmq.remoting.protocol.heartbeat.ConsumeType;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;
import org.apache.rocketmq.remoting.protocol.heartbeat.ProducerData;
import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests that RocketMQ 5.5.0 decodes Waystation's bodies, and vice versa. */
class RocketMqBodiesTest {

    private static final MessageQueue OURS = new MessageQueue("T", "b", 3);
    private static final org.apache.rocketmq.common.message.MessageQueue THEIRS =
            new org.apache.rocketmq.common.message.MessageQueue("T", "b", 3);

    private static <T> T decodeWithRocketMq(byte[] body, Class<T> type) {
        return RemotingSerializable.decode(body, type);
    }

    private static <T> T at(Map<?, T> map, Object key) {
        T value = map.get(key);
        if (value == null) {
            throw new AssertionError(key + " is not in " + map);
        }
        return value;
    }

    private static BrokerData broker() {
        Map<Long, String> addresses = new LinkedHashMap<>();
        addresses.put(0L, "10.0.0.1:10911");
        addresses.put(1L, "10.0.0.2:10911");
        return new BrokerData("C", "b", addresses, "z");
    }

    @Test
    void routesRoundTripThroughRocketMq() {
        byte[] body =
                new TopicRouteData(
                                List.of(broker()), List.of(new QueueData("b", 4, 8, 6, 0)), "b:4")
                        .encode();
        org.apache.rocketmq.remoting.protocol.route.TopicRouteData theirs =
                decodeWithRocketMq(
                        body, org.apache.rocketmq.remoting.protocol.route.TopicRouteData.class);
        assertEquals("10.0.0.2:10911", theirs.getBrokerDatas().get(0).getBrokerAddrs().get(1L));
        assertEquals("z", theirs.getBrokerDatas().get(0).getZoneName());
        assertEquals(8, theirs.getQueueDatas().get(0).getWriteQueueNums());
        assertEquals(6, theirs.getQueueDatas().get(0).getPerm());
        assertEquals("b:4", theirs.getOrderTopicConf());
        TopicRouteData ours = TopicRouteData.decode(theirs.encode());
        assertEquals(broker().addresses(), ours.brokers().get(0).addresses());
        assertEquals(4, ours.queues().get(0).readQueueNums());
    }

    @Test
    void clustersRoundTripThroughRocketMq() {
        org.apache.rocketmq.remoting.protocol.body.ClusterInfo theirs =
                decodeWithRocketMq(
                        new ClusterInfo(List.of(broker())).encode(),
                        org.apache.rocketmq.remoting.protocol.body.ClusterInfo.class);
        assertEquals(Set.of("b"), theirs.getClusterAddrTable().get("C"));
        assertEquals(broker().addresses(), at(theirs.getBrokerAddrTable(), "b").getBrokerAddrs());
        ClusterInfo ours = ClusterInfo.decode(theirs.encode());
        assertEquals(Map.of("C", List.of("b")), ours.clusters());
    }

    private static org.apache.rocketmq.remoting.protocol.heartbeat.SubscriptionData tags() {
        org.apache.rocketmq.remoting.protocol.heartbeat.SubscriptionData data =
                new org.apache.rocketmq.remoting.protocol.heartbeat.SubscriptionData("T", "a||b");
        data.setTagsSet(new HashSet<>(Set.of("a", "b")));
        data.setCodeSet(new HashSet<>(Set.of("a".hashCode(), "b".hashCode())));
        return data;
    }

    @Test
    void heartbeatsRoundTripThroughRocketMq() {
        org.apache.rocketmq.remoting.protocol.heartbeat.ConsumerData group =
                new org.apache.rocketmq.remoting.protocol.heartbeat.ConsumerData();
        group.setGroupName("g");
        group.setConsumeType(ConsumeType.CONSUME_PASSIVELY);
        group.setMessageModel(MessageModel.BROADCASTING);
        group.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        org.apache.rocketmq.remoting.protocol.heartbeat.SubscriptionData tags = tags();
        group.getSubscriptionDataSet().add(tags);
        ProducerData producer = new ProducerData();
        producer.setGroupName("p");
        org.apache.rocketmq.remoting.protocol.heartbeat.HeartbeatData theirs =
                new org.apache.rocketmq.remoting.protocol.heartbeat.HeartbeatData();
        theirs.setClientID("id");
        theirs.getConsumerDataSet().add(group);
        theirs.getProducerDataSet().add(producer);
        HeartbeatData ours = HeartbeatData.decode(theirs.encode());
        assertEquals("id", ours.clientId());
        assertEquals(List.of("p"), ours.producerGroups());
        ConsumerData read = ours.consumers().get(0);
        assertEquals("BROADCASTING", read.messageModel());
        assertEquals("CONSUME_PASSIVELY", read.consumeType());
        SubscriptionData subscription = read.subscriptions().get(0);
        assertEquals("a||b", subscription.expression());
        assertEquals(Set.of("a".hashCode(), "b".hashCode()), Set.copyOf(subscription.tagHashes()));
        assertEquals(tags.getSubVersion(), subscription.version());

        org.apache.rocketmq.remoting.protocol.heartbeat.HeartbeatData again =
                decodeWithRocketMq(
                        ours.encode(),
                        org.apache.rocketmq.remoting.protocol.heartbeat.HeartbeatData.class);
        assertEquals(theirs.getConsumerDataSet().toString(), again.getConsumerDataSet().toString());
        assertEquals("id", again.getClientID());
    }

    @Test
    void statisticsWithQueueKeysRoundTripThroughRocketMq() {
        Map<MessageQueue, ConsumeOffset> offsets = Map.of(OURS, new ConsumeOffset(9, 8, 7, 6));
        org.apache.rocketmq.remoting.protocol.admin.ConsumeStats theirs =
                decodeWithRocketMq(
                        new ConsumeStats(2.5, offsets).encode(),
                        org.apache.rocketmq.remoting.protocol.admin.ConsumeStats.class);
        OffsetWrapper wrapper = at(theirs.getOffsetTable(), THEIRS);
        assertEquals(9, wrapper.getBrokerOffset());
        assertEquals(8, wrapper.getConsumerOffset());
        assertEquals(2.5, theirs.getConsumeTps());
        assertEquals(Set.of(OURS), ConsumeStats.decode(theirs.encode()).queues().keySet());

        org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable stats =
                decodeWithRocketMq(
                        new TopicStatsTable(1.5, Map.of(OURS, new TopicOffset(1, 2, 3))).encode(),
                        org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable.class);
        assertEquals(Set.of(THEIRS), stats.getOffsetTable().keySet());
        assertEquals(Set.of(OURS), TopicStatsTable.decode(stats.encode()).queues().keySet());
        assertEquals(1.5, TopicStatsTable.decode(stats.encode()).putTps());

        org.apache.rocketmq.remoting.protocol.body.ResetOffsetBody reset =
                decodeWithRocketMq(
                        new ResetOffsetBody(Map.of(OURS, 17L)).encode(),
                        org.apache.rocketmq.remoting.protocol.body.ResetOffsetBody.class);
        assertEquals(Map.of(THEIRS, 17L), reset.getOffsetTable());
        assertEquals(Map.of(OURS, 17L), ResetOffsetBody.decode(reset.encode()).offsets());
    }

    @Test
    void locksRoundTripThroughRocketMq() {
        LockBatchRequestBody theirs = new LockBatchRequestBody();
        theirs.setClientId("c");
        theirs.setConsumerGroup("g");
        theirs.setMqSet(new HashSet<>(Set.of(THEIRS)));
        LockBatchRequest ours = LockBatchRequest.decode(theirs.encode());
        assertEquals(Set.of(OURS), ours.queues());
        assertEquals(
                Set.of(THEIRS),
                decodeWithRocketMq(ours.encode(), LockBatchRequestBody.class).getMqSet());
        assertEquals(
                Set.of(THEIRS),
                decodeWithRocketMq(
                                new LockBatchResponse(Set.of(OURS)).encode(),
                                LockBatchResponseBody.class)
                        .getLockOKMQSet());
    }

    @Test
    void rocketMqDecodesTablesAndLists() {
        DataVersion version = new DataVersion(0, 1, 2);
        TopicConfigSerializeWrapper topics =
                decodeWithRocketMq(
                        TopicConfig.encodeTable(
                                Map.of("T", new TopicConfig("T", 4, 8, 6, true)), version),
                        TopicConfigSerializeWrapper.class);
        assertEquals(8, at(topics.getTopicConfigTable(), "T").getWriteQueueNums());
        assertTrue(at(topics.getTopicConfigTable(), "T").isOrder());
        assertEquals(2, topics.getDataVersion().getCounter().get());
        assertEquals(
                8,
                TopicConfig.decodeTable(topics.encode())
                        .values()
                        .iterator()
                        .next()
                        .writeQueueNums());
        SubscriptionGroupWrapper groups =
                decodeWithRocketMq(
                        SubscriptionGroupConfig.encodeTable(
                                Map.of("g", new SubscriptionGroupConfig("g", 3)), version),
                        SubscriptionGroupWrapper.class);
        assertEquals(3, at(groups.getSubscriptionGroupTable(), "g").getRetryMaxTimes());
        assertEquals(
                3,
                SubscriptionGroupConfig.decodeTable(groups.encode())
                        .values()
                        .iterator()
                        .next()
                        .retryMaxTimes());
        assertEquals(
                Set.of("T", "U"),
                decodeWithRocketMq(NameList.topics(List.of("T", "U")), TopicList.class)
                        .getTopicList());
    }

    @Test
    void connectionsAndClientConfigRoundTripThroughRocketMq() {
        SubscriptionData subscription = SubscriptionData.of("T", "a", "TAG", 5);
        ConsumerData group =
                new ConsumerData(
                        "g",
                        "CONSUME_ACTIVELY",
                        "CLUSTERING",
                        "CONSUME_FROM_FIRST_OFFSET",
                        List.of(subscription));
        ClientConnection member = new ClientConnection("c", "10.0.0.1:5", 0, 513);
        ConsumerConnection theirs =
                decodeWithRocketMq(
                        ClientConnection.encodeConsumers(List.of(member), group),
                        ConsumerConnection.class);
        assertEquals(1, theirs.getConnectionSet().size());
        assertEquals(ConsumeType.CONSUME_ACTIVELY, theirs.getConsumeType());
        assertEquals("a", at(theirs.getSubscriptionTable(), "T").getSubString());
        assertEquals(513, ClientConnection.decode(theirs.encode()).get(0).version());

        CheckClientRequestBody check = new CheckClientRequestBody();
        check.setClientId("c");
        check.setGroup("g");
        check.setSubscriptionData(tags());
        CheckClientConfig ours = CheckClientConfig.decode(check.encode());
        assertEquals("a||b", ours.subscription().expression());
        assertEquals(
                "g", decodeWithRocketMq(ours.encode(), CheckClientRequestBody.class).getGroup());
    }

    @Test
    void decodesSubscriptionsFromRunningInfo() {
        org.apache.rocketmq.remoting.protocol.heartbeat.SubscriptionData tags = tags();
        org.apache.rocketmq.remoting.protocol.body.ConsumerRunningInfo info =
                new org.apache.rocketmq.remoting.protocol.body.ConsumerRunningInfo();
        info.getProperties().put("PROP_CONSUME_TYPE", "CONSUME_PASSIVELY");
        info.getMqTable().put(THEIRS, new ProcessQueueInfo());
        info.getSubscriptionSet().add(tags);
        SubscriptionData read = ConsumerRunningInfo.decodeSubscriptions(info.encode()).get(0);
        assertEquals("a||b", read.expression());
        assertEquals(tags.getSubVersion(), read.version());
    }

    @Test
    @SuppressWarnings("deprecation") // The test uses a response body that RocketMQ 5.5.0
    // deprecates, because 4.9 clients still use it.
    void rocketMqDecodesAdminBodies() {
        GetConsumerStatusBody status =
                decodeWithRocketMq(
                        ConsumerStatus.encode(Map.of("c", Map.of(OURS, 7L))),
                        GetConsumerStatusBody.class);
        assertEquals(Map.of("c", Map.of(THEIRS, 7L)), status.getConsumerTable());
        status.setMessageQueueTable(Map.of(THEIRS, 8L));
        assertEquals(Map.of(OURS, 8L), ConsumerStatus.decodeMember(status.encode()));

        QueueTimeSpan span =
                decodeWithRocketMq(
                                ConsumeTimeSpan.encode(
                                        List.of(new ConsumeTimeSpan(OURS, 1, 2, 3, 4))),
                                QueryConsumeTimeSpanBody.class)
                        .getConsumeTimeSpanSet()
                        .get(0);
        assertEquals(THEIRS, span.getMessageQueue());
        assertEquals(4, span.getDelayTime());

        ConsumeStats stats = new ConsumeStats(1, Map.of(OURS, new ConsumeOffset(9, 4, 4, 0)));
        ConsumeStatsList all =
                decodeWithRocketMq(
                        new BrokerConsumeStats("127.0.0.1:1").add("g", stats).encode(),
                        ConsumeStatsList.class);
        assertEquals(5, all.getTotalDiff());
        assertEquals(Set.of("g"), all.getConsumeStatsList().get(0).keySet());

        BrokerStatsData traffic =
                decodeWithRocketMq(new TrafficStats(60, 2, 3).encode(), BrokerStatsData.class);
        assertEquals(1, traffic.getStatsMinute().getTps());
        assertEquals(3, traffic.getStatsDay().getSum());

        ClientConnection producer = new ClientConnection("c", "10.0.0.1:5", 0, 513);
        ProducerTableInfo producers =
                decodeWithRocketMq(
                        ClientConnection.encodeProducerTable(Map.of("p", List.of(producer))),
                        ProducerTableInfo.class);
        assertEquals("c", at(producers.getData(), "p").get(0).getClientId());

        HARuntimeInfo master =
                decodeWithRocketMq(
                        ReplicationStatus.encodeMaster(
                                9, List.of(new ReplicationStatus.Follower("h:1", 7, 2, true))),
                        HARuntimeInfo.class);
        assertTrue(master.isMaster());
        assertEquals(1, master.getInSyncSlaveNums());
        assertEquals(2, master.getHaConnectionInfo().get(0).getDiff());
        HARuntimeInfo slave =
                decodeWithRocketMq(
                        ReplicationStatus.encodeSlave("h:2", 9, 8, 3, 4), HARuntimeInfo.class);
        assertEquals("h:2", slave.getHaClientRuntimeInfo().getMasterAddr());
        assertEquals(8, slave.getHaClientRuntimeInfo().getMasterFlushOffset());

        SubscriptionData subscription = SubscriptionData.of("T", "a", "TAG", 5);
        QuerySubscriptionResponseBody response =
                decodeWithRocketMq(
                        SubscriptionData.encodeAnswer("g", "T", subscription),
                        QuerySubscriptionResponseBody.class);
        assertEquals("a", response.getSubscriptionData().getSubString());
    }
}
