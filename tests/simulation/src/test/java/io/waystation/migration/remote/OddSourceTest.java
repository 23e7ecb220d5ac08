package io.waystation.migration.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.management.ManagementException;
import io.waystation.migration.move.Gate;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.migration.state.Side;
import io.waystation.migration.state.Source;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.body.TopicStatsTable;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A source whose responses no tested version of RocketMQ gives must not look empty. */
final class OddSourceTest {
    private final Map<Integer, byte[]> bodies = new ConcurrentHashMap<>();
    private final IoThreads threads = new IoThreads("odd-source", 1);
    private final RemotingServer server;
    private final Link link;
    private final Brokers source;

    OddSourceTest() throws IOException {
        server =
                RemotingServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        threads,
                        (channel, request) -> {
                            byte[] body = bodies.get(request.code());
                            channel.respond(
                                    body == null
                                            ? request.response(
                                                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                                            : request.response(ResponseCode.SUCCESS)
                                                    .add(
                                                            "offset",
                                                            request.code()
                                                                            == RequestCode
                                                                                    .GET_MAX_OFFSET
                                                                    ? 5
                                                                    : 0)
                                                    .withBody(body));
                        },
                        new RemotingOptions());
        String address = "127.0.0.1:" + server.address().getPort();
        bodies.put(
                RequestCode.GET_BROKER_CLUSTER_INFO,
                new ClusterInfo(
                                List.of(
                                        new BrokerData(
                                                "cluster", "old", Map.of(0L, address), null)))
                        .encode());
        link = new Link(Side.ROCKETMQ, () -> List.of(address), threads, new RemotingOptions());
        source = Brokers.find(Side.ROCKETMQ, link, List.of());
    }

    @AfterEach
    void close() {
        link.close();
        server.close();
        threads.close();
    }

    @Test
    void anAbsentTableIsNotAnEmptyOne() {
        respond(RequestCode.GET_BROKER_CONFIG, "");
        assertMalformed(RequestCode.GET_ALL_TOPIC_CONFIG, source::topics);
        assertMalformed(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, source::groups);
        assertMalformed(RequestCode.GET_ALL_PRODUCER_INFO, source::producers);
        assertMalformed(RequestCode.GET_TOPIC_STATS_INFO, () -> source.queues("orders"));
        assertMalformed(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, () -> source.subscribers("orders"));
        assertMalformed(RequestCode.GET_CONSUMER_CONNECTION_LIST, () -> source.members("billing"));
        assertMalformed(RequestCode.GET_ALL_DELAY_OFFSET, new Deferred(source)::delayed);
        assertMalformed(RequestCode.GET_TIMER_METRICS, new Deferred(source)::timers);
    }

    @Test
    void aBrokerWithATimerStoreMustCountItsTimers() {
        respond(RequestCode.GET_BROKER_CONFIG, "timerWheelEnable=true");
        assertThrows(ManagementException.class, new Deferred(source)::timers);

        respond(RequestCode.GET_BROKER_RUNTIME_INFO, "{\"table\":{\"timerOffsetBehind\":\"3\"}}");
        assertEquals(3, new Deferred(source).unsortedTimers());
    }

    @Test
    void namesTheSettingsThatHideMessages() {
        respond(RequestCode.GET_BROKER_CONFIG, "transRocksDBEnable=true\nenableLmq=false\n");
        assertEquals(
                Set.of("messageDelayLevel", "transRocksDBEnable"),
                new Deferred(source).obscuringSettings());
    }

    @Test
    void countsADelayLevelThatWasRemovedFromTheSettings() {
        respond(RequestCode.GET_BROKER_CONFIG, "messageDelayLevel=1s");
        respond(RequestCode.GET_ALL_DELAY_OFFSET, "{\"offsetTable\":{25:3}}");
        respond(RequestCode.GET_MAX_OFFSET, "");
        respond(RequestCode.GET_MIN_OFFSET, "");
        assertEquals(2, new Deferred(source).delayed().get(25));
    }

    @Test
    void aBroadcastingConsumerThatDoesNotReportIsNotDrained() {
        MessageQueue queue = new MessageQueue("prices", "old", 0);
        bodies.put(
                RequestCode.GET_TOPIC_STATS_INFO,
                new TopicStatsTable(0, Map.of(queue, new TopicOffset(0, 5, 0))).encode());
        respond(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, "{\"subscriptionGroupTable\":{}}");
        respond(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, "{\"groupList\":[\"cache\"]}");
        respond(
                RequestCode.GET_CONSUMER_CONNECTION_LIST,
                """
                {"connectionSet":[{"clientId":"a","clientAddr":"b","language":"GO","version":1}],\
                "messageModel":"BROADCASTING","subscriptionTable":{"prices":{}}}\
                """);
        Migration migration =
                new Migration(
                        new Source(List.of(), "", "", false, "", 1),
                        Set.of("old"),
                        Map.of(
                                "prices",
                                new Placement(Side.WAYSTATION, Stage.DRAINING, false, false, 1)),
                        Set.of(),
                        Map.of());

        Gate gate = Gate.of(new Survey(source, source), migration, "prices");
        assertEquals("MIGRATION_WAIT_BACKLOG", gate.reason().code());
    }

    private void respond(int code, String body) {
        bodies.put(code, body.getBytes(UTF_8));
    }

    private void assertMalformed(int code, Executable read) {
        respond(code, "{\"other\":{}}");
        assertEquals(
                "MIGRATION_MALFORMED", assertThrows(ManagementException.class, read).text().code());
    }
}
