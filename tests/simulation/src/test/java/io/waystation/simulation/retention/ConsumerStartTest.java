package io.waystation.simulation.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.client.ClientOptions;
import io.waystation.client.Consumer;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.PollingConsumer;
import io.waystation.client.PopConsumer;
import io.waystation.client.PopOptions;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.http.HttpProtocol;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/** A group has committed in one of four queues, and must get its whole lag by every protocol. */
@Tag("full")
@Tag("simulation")
final class ConsumerStartTest {
    private static final int QUEUES = 4;
    private static final int BACKLOG = 100;

    private static Gateways node;
    private static Waystation client;

    private final Set<String> received = ConcurrentHashMap.newKeySet();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new Gateways(directory, 1, "http", HttpProtocol::new, Map.of());
        client = Waystation.connect(ClientOptions.of(node.nameServer()));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void aConsumerOfOurClient() throws Exception {
        ConsumerOptions options = options(leaveBacklog("push"));
        try (Consumer _ = client.consumer(options, message -> received.add(message.text()))) {
            assertBacklogArrives("push", () -> true);
        }
    }

    @Test
    void aPollingConsumerOfOurClient() throws Exception {
        ConsumerOptions options = options(leaveBacklog("polling"));
        try (PollingConsumer consumer = client.pollingConsumer(options, (_, _, _) -> {})) {
            assertBacklogArrives(
                    "polling",
                    () -> {
                        consumer.poll(100).forEach(message -> received.add(message.text()));
                        return true;
                    });
        }
    }

    @Test
    void aConsumerThatRestartsInItsGroupsFirstMinute() throws Exception {
        String name = "restarted";
        node.createTopic(name, QUEUES);
        purgeFirstMessages(name, QUEUES);
        try (RawClient raw = new RawClient("127.0.0.1:" + node.brokerPort(0), 20_000)) {
            RemotingCommand query =
                    RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET)
                            .add("consumerGroup", name)
                            .add("topic", name)
                            .add("queueId", 0);
            assertEquals(ResponseCode.QUERY_NOT_FOUND, raw.codeOf(query));
        }
        client.puller(name).commit(queue(name, 0), 2);
        send(name, BACKLOG);

        try (Consumer _ = client.consumer(options(name), message -> received.add(message.text()))) {
            assertBacklogArrives(name, () -> true);
        }
    }

    @Test
    void aPopConsumer() throws Exception {
        String name = leaveBacklog("pop");
        PopOptions options = PopOptions.group(name).subscribe(name).startFrom(StartFrom.latest());
        try (PopConsumer consumer = client.popConsumer(options)) {
            assertBacklogArrives(
                    name,
                    () -> {
                        consumer.pop(32, 100)
                                .forEach(popped -> received.add(popped.message().text()));
                        return true;
                    });
        }
    }

    @Test
    void aConsumerOfTheGateway() throws Exception {
        String name = leaveBacklog("http");
        String url = "http://127.0.0.1:%d/topics/http/groups/http/receive?max=32&waitSeconds=1";
        HttpRequest receive =
                HttpRequest.newBuilder(URI.create(url.formatted(node.port(0))))
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            assertBacklogArrives(
                    name,
                    () -> {
                        String body =
                                http.send(receive, HttpResponse.BodyHandlers.ofString()).body();
                        return received.addAll(
                                new ObjectMapper().readTree(body).findValuesAsText("body"));
                    });
        }
    }

    @Test
    void aQueryForTheCommittedOffsetStillReportsNone() throws Exception {
        String name = leaveBacklog("query");
        assertEquals(OptionalLong.empty(), client.puller(name).committed(queue(name, 1)));
    }

    /** Returns the name of a topic that has lost its first messages, and of its consumer group. */
    private static String leaveBacklog(String name) throws Exception {
        node.createTopic(name, QUEUES);
        purgeFirstMessages(name, BACKLOG);
        client.puller(name).commit(queue(name, 0), 1);
        assertEquals(BACKLOG, client.admin().groupCount(name).messages());
        return name;
    }

    /** Leaves messages in each queue, because one that a purge has emptied counts as new. */
    private static void purgeFirstMessages(String name, int remaining) throws Exception {
        send(name, QUEUES);
        Object positions = node.administrator().get("/topics/" + name + "/purge").path("positions");
        send(name, remaining);
        long sentMs = System.currentTimeMillis();
        node.await("the next millisecond", () -> System.currentTimeMillis() > sentMs);
        node.administrator().post("/topics/" + name + "/purge", Map.of("positions", positions));
    }

    /**
     * Later messages follow the backlog in each queue, so a consumer that skips it fails at once.
     */
    private void assertBacklogArrives(String topic, Callable<Boolean> receive) throws Exception {
        List<String> last = List.of("last0", "last1", "last2", "last3");
        try (RawClient raw = new RawClient("127.0.0.1:" + node.brokerPort(0), 20_000)) {
            node.await(
                    "the end of every queue",
                    () -> {
                        receive.call();
                        for (int id = 0; id < QUEUES; id++) {
                            raw.sendToQueue(topic, id, last.get(id));
                        }
                        return received.containsAll(last);
                    });
        }
        assertEquals(BACKLOG, received.size() - last.size());
    }

    private static void send(String topic, int count) throws Exception {
        try (RawClient raw = new RawClient("127.0.0.1:" + node.brokerPort(0), 20_000)) {
            for (int i = 0; i < count; i++) {
                assertEquals(
                        ResponseCode.SUCCESS, raw.sendToQueue(topic, i % QUEUES, "m" + i).code());
            }
        }
    }

    private static ConsumerOptions options(String name) {
        return ConsumerOptions.group(name).subscribe(name).startFrom(StartFrom.latest()).threads(1);
    }

    private static MessageQueue queue(String topic, int id) {
        return new MessageQueue(topic, Gateways.GROUP, id);
    }
}
