package io.waystation.nameserver;

import static io.waystation.nameserver.Routes.A;
import static io.waystation.nameserver.Routes.B;
import static io.waystation.nameserver.Routes.NODE_1;
import static io.waystation.nameserver.Routes.NODE_2;
import static io.waystation.nameserver.Routes.replica;
import static io.waystation.nameserver.Routes.term;
import static io.waystation.nameserver.Routes.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.TopicRoute;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.spi.WaystationException;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;

import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.body.ClusterInfo;
import org.apache.rocketmq.remoting.protocol.body.GetBrokerMemberGroupResponseBody;
import org.apache.rocketmq.remoting.protocol.body.KVTable;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.remoting.protocol.route.QueueData;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Sends requests over a socket, and decodes the response bodies with RocketMQ's own classes. */
class NameServerTest {
    private static final int TIMEOUT_MS = 180_000;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final NameServer server = start(0);
    private final RouteRegistry registry = server.registry();
    private final IoThreads threads = new IoThreads("test", 1);
    private final BlockingQueue<String> changed = new LinkedBlockingQueue<>();
    private final RemotingClient client =
            new RemotingClient(
                    threads,
                    new RequestRouter()
                            .on(
                                    RouteRequestHeader.CHANGED,
                                    (server, notification) ->
                                            changed.add(notification.requiredText("topic"))),
                    new RemotingOptions());
    private final RemotingChannel channel =
            client.connect(new InetSocketAddress(LOOPBACK, server.port()), TIMEOUT_MS).join();

    @BeforeEach
    void publish() {
        registry.publish(replica(B, NODE_2, 0, 3));
        registry.publish(replica(A, NODE_1, 0, 3));
        registry.publish(replica(A, NODE_2, 1, 3));
        registry.publishTopics(A, term(3), List.of(topic("T", 8), topic("OnlyA", 4)));
        registry.publishTopics(
                B, term(3), List.of(topic("T", 4), new TopicRoute("TBW102", 8, 8, 7, 0)));
    }

    @AfterEach
    void close() {
        client.close();
        threads.close();
        server.close();
    }

    @Test
    void returnsTopicRouteForEveryGroup() {
        TopicRouteData route = body(call(route("T")), TopicRouteData.class);
        assertEquals(List.of("broker-a", "broker-b"), names(route));
        BrokerData first = route.getBrokerDatas().get(0);
        assertEquals("C1", first.getCluster());
        assertEquals("z1", first.getZoneName());
        assertEquals(Map.of(0L, "127.0.0.1:10911", 1L, "127.0.0.1:10921"), first.getBrokerAddrs());
        QueueData queues = route.getQueueDatas().get(0);
        assertEquals("broker-a", queues.getBrokerName());
        assertEquals(8, queues.getReadQueueNums());
        assertEquals(8, queues.getWriteQueueNums());
        assertEquals(6, queues.getPerm());
        assertEquals(4, route.getQueueDatas().get(1).getReadQueueNums());
    }

    @Test
    void notifiesWatchersWhenRouteChanges() throws InterruptedException {
        call(route("T").add("watch", true));
        call(route("Later").add("watch", true));
        call(route("OnlyA"));
        registry.publishTopics(A, term(3), List.of(topic("OnlyA", 5), topic("T", 8)));
        registry.publishTopics(A, term(3), List.of(topic("Later", 1)));
        assertEquals("Later", changed.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        registry.publish(replica(B, NODE_2, 0, 3));
        registry.publish(replica(B, NODE_1, 0, 4));
        assertEquals("T", changed.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
    }

    @Test
    void respondsInSerializationOfRequest() {
        RemotingCommand request =
                RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, Serialization.BINARY)
                        .add("topic", "OnlyA");
        RemotingCommand response = channel.call(request, TIMEOUT_MS).join();
        assertEquals(Serialization.BINARY, response.serialization());
        assertEquals(List.of("broker-a"), names(body(response, TopicRouteData.class)));
    }

    @Test
    void returnsTemplateTopicRoute() {
        TopicRouteData route = body(call(route("TBW102")), TopicRouteData.class);
        assertEquals(7, route.getQueueDatas().get(0).getPerm());
    }

    @Test
    void withholdsTheTemplateRouteFromRocketMqClientsDuringAnElection() {
        registry.publish(replica(B, NODE_2, 1, 4));
        assertEquals(ResponseCode.TOPIC_NOT_EXIST, call(route("TBW102")).code());
        assertEquals(ResponseCode.SUCCESS, call(route("TBW102").add("watch", true)).code());
        assertEquals(ResponseCode.SUCCESS, call(route("T")).code());

        registry.publish(replica(B, NODE_1, 0, 4));
        assertEquals(ResponseCode.SUCCESS, call(route("TBW102")).code());
    }

    @Test
    void rejectsUnknownTopicWithReason() {
        RemotingCommand response = call(route("Nobody"));
        assertEquals(ResponseCode.TOPIC_NOT_EXIST, response.code());
        assertTrue(String.valueOf(response.remark()).contains("'Nobody' is not known"));
    }

    @Test
    void routesClusterAndGroupNamesForCreateTopic() {
        TopicRouteData ofGroup = body(call(route("broker-b")), TopicRouteData.class);
        assertEquals(List.of("broker-b"), names(ofGroup));
        assertEquals(0, ofGroup.getQueueDatas().getFirst().getPerm() & 4, "not readable");
        String cluster = ofGroup.getBrokerDatas().getFirst().getCluster();
        assertEquals(
                List.of("broker-a", "broker-b"),
                names(body(call(route(cluster)), TopicRouteData.class)));
    }

    @Test
    void routesRetryTopicBeforeItIsCreated() {
        TopicRouteData route = body(call(route("%RETRY%workers")), TopicRouteData.class);
        assertEquals(List.of("broker-a", "broker-b"), names(route));
        for (QueueData queues : route.getQueueDatas()) {
            assertEquals(1, queues.getReadQueueNums());
            assertEquals(1, queues.getWriteQueueNums());
            assertEquals(6, queues.getPerm());
        }
    }

    @Test
    void rejectsMissingOrOverlongTopicName() {
        RemotingCommand missing = call(request(RequestCode.GET_ROUTEINFO_BY_TOPIC));
        assertEquals(ResponseCode.INVALID_PARAMETER, missing.code());
        RemotingCommand tooLong = call(route("T".repeat(391)));
        assertEquals(ResponseCode.INVALID_PARAMETER, tooLong.code());
    }

    @Test
    void returnsClusterInfo() {
        ClusterInfo info =
                body(call(request(RequestCode.GET_BROKER_CLUSTER_INFO)), ClusterInfo.class);
        assertEquals(Set.of("broker-a", "broker-b"), info.getClusterAddrTable().get("C1"));
        assertEquals(
                "127.0.0.1:10921",
                Objects.requireNonNull(info.getBrokerAddrTable().get("broker-a"))
                        .getBrokerAddrs()
                        .get(1L));
    }

    @Test
    void listsTopics() {
        assertEquals(
                Set.of("OnlyA", "T", "TBW102"),
                topicsOf(request(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER)));
        assertEquals(
                Set.of("OnlyA", "T", "TBW102"),
                topicsOf(request(RequestCode.GET_TOPICS_BY_CLUSTER).add("cluster", "C1")));
        assertEquals(
                Set.of(), topicsOf(request(RequestCode.GET_TOPICS_BY_CLUSTER).add("cluster", "X")));
        assertEquals(
                Set.of("C1", "broker-a", "broker-b", "TBW102"),
                topicsOf(request(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS)));
    }

    @Test
    void returnsGroupMembers() {
        RemotingCommand request =
                request(RequestCode.GET_BROKER_MEMBER_GROUP)
                        .add("clusterName", "C1")
                        .add("brokerName", "broker-a");
        GetBrokerMemberGroupResponseBody members =
                body(call(request), GetBrokerMemberGroupResponseBody.class);
        assertEquals(
                Map.of(0L, "127.0.0.1:10911", 1L, "127.0.0.1:10921"),
                members.getBrokerMemberGroup().getBrokerAddrs());
    }

    @Test
    void wipesAndRestoresWritePermission() {
        assertEquals(
                "2",
                call(permission(RequestCode.WIPE_WRITE_PERM_OF_BROKER, "broker-a"))
                        .requiredText("wipeTopicCount"));
        assertEquals(List.of(4, 6), permissions());
        assertEquals(
                "2",
                call(permission(RequestCode.ADD_WRITE_PERM_OF_BROKER, "broker-a"))
                        .requiredText("addTopicCount"));
        assertEquals(List.of(6, 6), permissions());
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                call(permission(RequestCode.WIPE_WRITE_PERM_OF_BROKER, "broker-x")).code());
    }

    private static RemotingCommand permission(int code, String group) {
        return request(code).add("brokerName", group);
    }

    private List<Integer> permissions() {
        return body(call(route("T")), TopicRouteData.class).getQueueDatas().stream()
                .map(QueueData::getPerm)
                .toList();
    }

    @Test
    void storesOrderTopicConfig() {
        RemotingCommand put =
                config(RequestCode.PUT_KV_CONFIG).add("value", "broker-a:8;broker-b:4");
        assertEquals(ResponseCode.SUCCESS, call(put).code());
        assertEquals(
                "broker-a:8;broker-b:4",
                call(config(RequestCode.GET_KV_CONFIG)).requiredText("value"));
        KVTable all =
                body(
                        call(
                                request(RequestCode.GET_KVLIST_BY_NAMESPACE)
                                        .add("namespace", "ORDER_TOPIC_CONFIG")),
                        KVTable.class);
        assertEquals(Map.of("T", "broker-a:8;broker-b:4"), all.getTable());
        assertEquals(
                "broker-a:8;broker-b:4",
                body(call(route("T")), TopicRouteData.class).getOrderTopicConf());
        assertEquals(ResponseCode.SUCCESS, call(config(RequestCode.DELETE_KV_CONFIG)).code());
        assertEquals(ResponseCode.QUERY_NOT_FOUND, call(config(RequestCode.GET_KV_CONFIG)).code());
    }

    @Test
    void limitsKvConfigSize() {
        KvConfig config = new KvConfig();
        for (int i = 0; i < KvConfig.ENTRIES_MAX; i++) {
            config.put("n", "k" + i, "v");
        }
        config.put("n", "k0", "changed");
        assertThrows(RuntimeException.class, () -> config.put("other", "k", "v"));
        config.delete("n", "k1");
        config.delete("n", "k1");
        config.put("other", "k", "v");
        assertThrows(RuntimeException.class, () -> config.put("n", "k1", "v"));
        assertThrows(
                RuntimeException.class,
                () -> config.put("n", "k0", "v".repeat(KvConfig.TEXT_LENGTH_MAX + 1)));
    }

    @Test
    void showsItsSettingsAndRefusesToChangeThem() {
        RemotingCommand settings = call(request(RequestCode.GET_NAMESRV_CONFIG));
        assertTrue(
                new String(settings.bodyBytes(), StandardCharsets.UTF_8)
                        .contains("nameserver.port="));
        assertEquals(
                ResponseCode.NO_PERMISSION,
                call(request(RequestCode.UPDATE_NAMESRV_CONFIG)).code());
    }

    @Test
    void rejectsUnsupportedRequestCode() {
        RemotingCommand response = call(request(RequestCode.SEND_MESSAGE_V2));
        assertEquals(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, response.code());
        assertEquals(List.of("broker-a"), names(body(call(route("OnlyA")), TopicRouteData.class)));
    }

    @Test
    void reportsPortInUse() {
        WaystationException taken =
                assertThrows(WaystationException.class, () -> start(server.port()));
        assertTrue(
                String.valueOf(taken.getMessage())
                        .startsWith("nameserver.port " + server.port() + " on localhost"));
    }

    private static NameServer start(int port) {
        return NameServer.start(
                new InetSocketAddress(LOOPBACK, port),
                null,
                new ClientZones("z1", () -> ZoneNetworks.NONE));
    }

    private RemotingCommand call(RemotingCommand request) {
        return channel.call(request, TIMEOUT_MS).join();
    }

    private Set<String> topicsOf(RemotingCommand request) {
        return body(call(request), TopicList.class).getTopicList();
    }

    private static RemotingCommand request(int code) {
        return RemotingCommand.request(code);
    }

    private static RemotingCommand route(String topic) {
        return request(RequestCode.GET_ROUTEINFO_BY_TOPIC).add("topic", topic);
    }

    private static RemotingCommand config(int code) {
        return request(code).add("namespace", "ORDER_TOPIC_CONFIG").add("key", "T");
    }

    private static <T> T body(RemotingCommand response, Class<T> type) {
        assertEquals(ResponseCode.SUCCESS, response.code(), String.valueOf(response.remark()));
        T body = RemotingSerializable.decode(response.bodyBytes(), type);
        response.release();
        return body;
    }

    private static List<String> names(TopicRouteData route) {
        return route.getBrokerDatas().stream().map(BrokerData::getBrokerName).toList();
    }
}
