package io.waystation.simulation.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.BatchBody;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Repeated sends to a topic with a duplicate window, on a real store. */
@Execution(ExecutionMode.CONCURRENT)
final class DuplicateWindowTest {
    private static final String TOPIC = "orders";

    private OneBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new OneBroker(directory);
        setWindow("600");
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aRepeatGetsTheFirstResultAlsoAfterARestart() {
        String byKey = result(keyed("a", "id1", "order-1"));
        String byId = result(plain("b", "id2"));
        for (int run = 0; run < 2; run++) {
            assertEquals(byKey, result(keyed("another body", "id3", "order-1")));
            assertEquals(byId, result(plain("b", "id2")));
            broker.reopen();
            broker.attach();
            broker.await("the master", broker::isMaster);
        }
        assertEquals(2, stored());
    }

    @Test
    void anIdAloneOrALookupKeyMakesNoRepeat() {
        broker.ok(plain("a", "id"));
        broker.ok(plain("b", "id"));
        broker.ok(Requests.send(TOPIC, "a", "UNIQ_KEY\1id\2color\1red\2"));
        broker.ok(Requests.send(TOPIC, "c", "UNIQ_KEY\1id1\2KEYS\1k\2"));
        broker.ok(Requests.send(TOPIC, "c", "UNIQ_KEY\1id2\2KEYS\1k\2"));
        broker.ok(keyed("c", "id3", "k"));
        assertEquals(6, stored());
    }

    @Test
    void anIdMatchesOnlyItsNewestMessage() {
        Stream.of("ON", "OFF", "ON", "ON").forEach(body -> broker.ok(plain(body, "switch")));
        assertEquals(3, stored());

        List<CompletableFuture<RemotingCommand>> pipelined =
                IntStream.range(0, 400)
                        .mapToObj(i -> broker.start(plain(i % 2 == 0 ? "OFF" : "ON", "switch")))
                        .toList();
        assertEquals(
                LongStream.range(3, 403).boxed().toList(),
                pipelined.stream().map(each -> each.join().requiredLong("queueOffset")).toList());
    }

    @Test
    void copiesThatAreInFlightTogetherAreStoredOnce() {
        List<CompletableFuture<RemotingCommand>> copies =
                IntStream.range(0, 200)
                        .mapToObj(i -> broker.start(keyed("a", "id" + i, "key" + i / 4)))
                        .toList();

        assertEquals(
                50,
                copies.stream().map(each -> each.join().requiredText("msgId")).distinct().count());
        assertEquals(50, stored());
    }

    @Test
    void inSeveralBrokerGroupsOnlyAnIdThatIsNeverReusedMakesARepeat() {
        GroupName other = new GroupName("other");
        BrokerRoute master = broker.routes().replicas(new GroupName("broker-a")).iterator().next();
        broker.routes()
                .publish(
                        new BrokerRoute(
                                master.cluster(),
                                other,
                                master.node(),
                                master.zone(),
                                0,
                                master.address(),
                                master.term()));
        broker.routes()
                .publishTopics(other, master.term(), List.of(new TopicRoute(TOPIC, 1, 1, 6, 0)));
        broker.await("both groups", () -> broker.routes().queues(TOPIC).size() == 2);

        // The OFF between them has gone to the other group.
        Stream.of("ON", "ON").forEach(body -> broker.ok(plain(body, "switch")));
        assertEquals(2, stored());

        for (int attempt = 0; attempt < 2; attempt++) {
            broker.ok(
                    RemotingCommand.request(RequestCode.SEND_MESSAGE_V2, Serialization.BINARY)
                            .add("a", "waystation-client")
                            .add("b", TOPIC)
                            .add("c", "TBW102")
                            .add("d", 1)
                            .add("e", 0)
                            .add("f", 0)
                            .add("g", 1)
                            .add("h", 0)
                            .add("i", "UNIQ_KEY\1unique\2")
                            .withBody(new byte[1]));
        }
        assertEquals(3, stored());
    }

    @Test
    void anIdThatWasReusedSinceARestartMatchesNoEarlierMessage() {
        broker.ok(plain("ON", "switch"));
        broker.reopen();
        broker.attach();
        broker.await("the master", broker::isMaster);
        Stream.of("OFF", "ON").forEach(body -> broker.ok(plain(body, "switch")));
        assertEquals(3, stored());
    }

    @Test
    void aOneWaySendIsARepeatOnlyByItsKey() {
        broker.ok(keyed("a", "id", "key"));
        broker.sendOneWay(keyed("a", "id", "key"));
        broker.ok(plain("ON", "switch"));
        IntStream.range(0, 20).forEach(_ -> broker.sendOneWay(plain("ON", "switch")));
        broker.ok(plain("last", "other"));
        assertEquals(23, stored());
    }

    /** The client sent OFF one-way before the last ON, but it has not arrived yet. */
    @Test
    void aSendIsNoRetryOfAOneWaySend() {
        Stream.of("ON", "OFF").forEach(body -> broker.ok(plain(body, "switch")));
        broker.sendOneWay(plain("ON", "switch"));
        broker.await("the one-way send", () -> stored() == 3);
        broker.ok(plain("ON", "switch"));
        assertEquals(4, stored());
    }

    @Test
    void eachSendOfASeededMixIsStoredOrReportedAsARepeat() {
        Random random = new Random(1);
        Set<String> keys = new HashSet<>();
        Map<String, String> newestById = new HashMap<>();
        long stored = 0;
        for (int step = 1; step <= 300; step++) {
            String body = "b" + random.nextInt(2);
            String id = "id" + random.nextInt(4);
            String key = random.nextInt(4) == 0 ? "k" + random.nextInt(30) : "";
            boolean isRepeat = key.isEmpty() ? body.equals(newestById.get(id)) : !keys.add(key);
            RemotingCommand response =
                    broker.ok(key.isEmpty() ? plain(body, id) : keyed(body, id, key));
            assertEquals(isRepeat, SendResponseHeader.decode(response).isRepeat(0), "step " + step);
            if (!isRepeat) {
                stored++;
                newestById.put(id, body + key);
            }
            if (step % 100 == 0) {
                broker.reopen();
                broker.attach();
                broker.await("the master", broker::isMaster);
            }
        }
        assertEquals(stored, stored());
    }

    @Test
    void aBatchStoresOnlyItsNewMessages() {
        String first = broker.ok(keyed("a", "id", "old")).requiredText("msgId");

        SendResponseHeader response =
                SendResponseHeader.decode(broker.ok(batch("new", "old", "new", "last")));
        String[] ids = response.messageId().split(",", -1);
        assertEquals(
                List.of(1, 2), IntStream.range(0, 4).filter(response::isRepeat).boxed().toList());

        assertEquals(List.of(first, ids[0]), List.of(ids[1], ids[2]));
        assertEquals(3, Arrays.stream(ids).distinct().count());
        assertEquals(3, stored());
    }

    @Test
    void retriesAndAnOperatorsResendsAreExempt() {
        broker.ok(keyed("a", "id", "key"));
        broker.ok(keyed("a", "id", "key").add("reconsumeTimes", 1));
        broker.ok(Requests.with(keyed("a", "id", "key"), "producerGroup", "waystation-console"));
        assertEquals(3, stored());
    }

    @Test
    void aRefusedSendLeavesNoKeyBehind() {
        RemotingCommand refused = broker.call(Requests.with(keyed("a", "id", "key"), "queueId", 7));
        assertNotEquals(ResponseCode.SUCCESS, refused.code());

        broker.ok(keyed("a", "id", "key"));
        assertEquals(1, stored());
    }

    @Test
    void aKeyOfADeletedTopicOrAnEndedWindowIsNew() {
        broker.ok(keyed("a", "id", "key"));
        broker.ok(RemotingCommand.request(RequestCode.DELETE_TOPIC_IN_BROKER).add("topic", TOPIC));
        setWindow("600");
        broker.ok(keyed("a", "id", "key"));
        assertEquals(1, stored());

        setWindow("1");
        broker.await(
                "the end of the window",
                () -> broker.ok(keyed("a", "id", "key")).requiredLong("queueOffset") == 1);
        setWindow("0");
        broker.ok(keyed("a", "id", "key"));
        assertEquals(3, stored());
    }

    @Test
    void refusesAWindowOutOfRange() {
        for (String text : List.of("28801", "-1", "10m", "", "99999999999")) {
            broker.expect(ResponseCode.INVALID_PARAMETER, window(text));
        }
    }

    private void setWindow(String seconds) {
        broker.ok(window(seconds));
    }

    private static RemotingCommand window(String seconds) {
        return Requests.createTopic(TOPIC, 1, 1)
                .add("attributes", "+duplicate.window.seconds=" + seconds);
    }

    private String result(RemotingCommand send) {
        RemotingCommand response = broker.ok(send);
        // The address in a message id changes with the broker's port.
        return response.requiredText("msgId").substring(16)
                + "@"
                + response.requiredLong("queueOffset");
    }

    private long stored() {
        return broker.ok(Requests.onQueue(RequestCode.GET_MAX_OFFSET, "", TOPIC, 0))
                .requiredLong("offset");
    }

    private static RemotingCommand plain(String body, String id) {
        return Requests.send(TOPIC, body, "UNIQ_KEY\1" + id + "\2");
    }

    private static RemotingCommand keyed(String body, String id, String key) {
        return Requests.send(TOPIC, body, "UNIQ_KEY\1" + id + "\2DEDUPLICATION_KEY\1" + key + "\2");
    }

    private static RemotingCommand batch(String... keys) {
        ByteBuffer body = ByteBuffer.allocate(1_024);
        for (String key : keys) {
            BatchBody.append(body, 0, utf8("x"), utf8("_AMQ_DUPL_ID\1" + key + "\2"));
        }
        return Requests.send(TOPIC, "", "")
                .add("batch", true)
                .withBody(Arrays.copyOf(body.array(), body.position()));
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
