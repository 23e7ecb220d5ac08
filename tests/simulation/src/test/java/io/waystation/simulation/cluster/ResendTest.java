package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.spi.NodeId;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.PropertiesWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Tests which sends a new master treats as retries of a message that is already stored. */
@Execution(ExecutionMode.CONCURRENT)
class ResendTest {
    private static final String TOPIC = "T";

    private static String properties(String... pairs) {
        PropertiesWriter writer = new PropertiesWriter().put("UNIQ_KEY", "id");
        for (int i = 0; i < pairs.length; i += 2) {
            writer.put(pairs[i], pairs[i + 1]);
        }
        return StandardCharsets.UTF_8.decode(writer.toBuffer()).toString();
    }

    private static RawClient connect(ThreeBrokers brokers) throws Exception {
        return new RawClient(brokers.broker(brokers.awaitSettled()).endpoint());
    }

    private static long sendBatch(RawClient client, int flag, String... bodies) throws Exception {
        ByteBuffer batch = ByteBuffer.allocate(1024);
        for (String body : bodies) {
            BatchBody.append(
                    batch,
                    flag,
                    StandardCharsets.UTF_8.encode(body),
                    StandardCharsets.UTF_8.encode(properties("UNIQ_KEY", body)));
        }
        return RawClient.offset(
                client.sendAsOwnClient(
                        TOPIC, Arrays.copyOf(batch.array(), batch.position()), "", true));
    }

    @Test
    void onlyAnIdenticalMessageIsADuplicate(@TempDir Path directory) throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            try (RawClient client = connect(brokers)) {
                assertEquals(0, RawClient.offset(client.sendAsOwnClient(TOPIC, "a", properties())));
                assertEquals(1, sendBatch(client, 0, "b", "c"));
                assertEquals(3, sendBatch(client, 0, "d", "e", "f", "g", "h", "i"));
            }
            brokers.kill(brokers.awaitSettled());
            try (RawClient client = connect(brokers)) {
                assertEquals(0, RawClient.offset(client.sendAsOwnClient(TOPIC, "a", properties())));
                assertEquals(1, sendBatch(client, 0, "b", "c"));
                assertEquals(
                        0,
                        RawClient.offset(
                                client.sendAsOwnClient(TOPIC, "a", properties("POP_CK", "0 1"))),
                        "a POP receipt is not stored");

                assertEquals(
                        9,
                        RawClient.offset(
                                client.sendAsOwnClient(TOPIC, "new", properties("UNIQ_KEY", "d"))));
                assertEquals(
                        10,
                        RawClient.offset(
                                client.sendAsOwnClient(
                                        TOPIC, "e", properties("UNIQ_KEY", "e", "TAGS", "x"))));
                assertEquals(11, sendBatch(client, 7, "b", "c"), "another flag");
                assertEquals(13, sendBatch(client, 0, "g", "f"), "another order");
                assertEquals(15, sendBatch(client, 0, "h", "h"), "one message twice");
                client.sendAsOwnClient(TOPIC, "i", properties("UNIQ_KEY", "i", "DELAY", "1"));
                brokers.await(
                        "the delayed message", () -> client.pull(TOPIC, 17).equals(List.of("i")));
            }
        }
    }

    /** RocketMQ's client keeps the id of a message object, and so does a republication. */
    @Test
    void anIdThatCanBeReusedProvesNoRepeat(@TempDir Path directory) throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            try (RawClient client = connect(brokers)) {
                sendWithReusedIds(client);
            }
            brokers.kill(brokers.awaitSettled());
            try (RawClient client = connect(brokers)) {
                sendWithReusedIds(client);
                assertEquals(
                        List.of("json", "binary", "republished", "json", "binary", "republished"),
                        client.pull(TOPIC, 0));
            }
        }
    }

    private static void sendWithReusedIds(RawClient client) throws Exception {
        for (RemotingCommand send :
                List.of(
                        request(Serialization.JSON, "json").add("k", false),
                        request(Serialization.BINARY, "binary").add("k", false),
                        request(Serialization.BINARY, "republished")
                                .add(WaystationRequestCode.CHOSEN_QUEUE_FIELD, true))) {
            assertEquals(ResponseCode.SUCCESS, client.codeOf(send));
        }
    }

    private static RemotingCommand request(Serialization format, String id) {
        byte[] body = id.getBytes(StandardCharsets.UTF_8);
        return RawClient.sendRequest(format, TOPIC, 0, body, properties("UNIQ_KEY", id), false);
    }

    @Test
    void aMessageWithAStartDeliverTimeIsNeverADuplicate(@TempDir Path directory) throws Exception {
        String overdue = properties("__STARTDELIVERTIME", "1");
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            try (RawClient client = connect(brokers)) {
                assertEquals(0, RawClient.offset(client.sendAsOwnClient(TOPIC, "a", overdue)));
            }
            brokers.kill(brokers.awaitSettled());
            try (RawClient client = connect(brokers)) {
                assertEquals(1, RawClient.offset(client.sendAsOwnClient(TOPIC, "a", overdue)));
            }
        }
    }

    @Test
    void aDuplicateIsRefusedBelowMinInSync(@TempDir Path directory) throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            try (RawClient client = connect(brokers)) {
                assertEquals(0, RawClient.offset(client.sendAsOwnClient(TOPIC, "a", properties())));
            }
            brokers.kill(brokers.awaitSettled());
            NodeId master = brokers.awaitSettled();
            NodeId slave =
                    brokers.reachableNodes().stream()
                            .filter(node -> !node.equals(master))
                            .findAny()
                            .get();
            brokers.cut(slave);
            try (RawClient client = connect(brokers)) {
                int refusal = client.send(TOPIC, "new").code();
                assertNotEquals(ResponseCode.SUCCESS, refusal);
                assertEquals(refusal, client.sendAsOwnClient(TOPIC, "a", properties()).code());

                brokers.heal(slave);
                brokers.await(
                        "an acknowledgement",
                        () ->
                                client.sendAsOwnClient(TOPIC, "a", properties()).code()
                                        == ResponseCode.SUCCESS);
                assertEquals(List.of("a"), client.pull(TOPIC, 0));
            }
        }
    }
}
