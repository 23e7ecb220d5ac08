package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Fuzzes the broker with malformed requests. Each must get a response, and other clients must be
 * unaffected.
 */
final class BadInputTest {
    private static final int ROUNDS = 3_000;
    private static final long SEED = Long.getLong("seed", 20_261_122L);
    private static final int[] CODES = {
        RequestCode.SEND_MESSAGE,
        RequestCode.SEND_MESSAGE_V2,
        RequestCode.SEND_BATCH_MESSAGE,
        RequestCode.PULL_MESSAGE,
        RequestCode.LITE_PULL_MESSAGE,
        RequestCode.QUERY_CONSUMER_OFFSET,
        RequestCode.UPDATE_CONSUMER_OFFSET,
        RequestCode.GET_MAX_OFFSET,
        RequestCode.GET_MIN_OFFSET,
        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
        RequestCode.GET_EARLIEST_MSG_STORETIME,
        RequestCode.HEART_BEAT,
        RequestCode.UNREGISTER_CLIENT,
        RequestCode.GET_CONSUMER_LIST_BY_GROUP,
        RequestCode.CHECK_CLIENT_CONFIG,
        RequestCode.LOCK_BATCH_MQ,
        RequestCode.UNLOCK_BATCH_MQ,
        RequestCode.CONSUMER_SEND_MSG_BACK,
        RequestCode.VIEW_MESSAGE_BY_ID,
        RequestCode.QUERY_MESSAGE,
        RequestCode.UPDATE_AND_CREATE_TOPIC,
        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
        RequestCode.GET_TOPIC_STATS_INFO,
        RequestCode.GET_CONSUME_STATS,
        RequestCode.GET_TOPIC_CONFIG,
        RequestCode.END_TRANSACTION,
        RequestCode.SEND_REPLY_MESSAGE_V2,
        RequestCode.POP_MESSAGE,
        31_337,
    };
    private static final String[] VALUES = {
        "",
        "T",
        "g",
        "0",
        "1",
        "-1",
        "2147483648",
        "9223372036854775807",
        "-9223372036854775808",
        "99999999999999999999",
        "true",
        "nonsense",
        "%RETRY%g",
        "a b",
        "\u0001\u0002",
        "TAG",
        "SQL92",
        "A || B",
        "*",
        "\u4e2d\u6587"
    };

    @Test
    void respondsToEveryMalformedRequest() throws Exception {
        Random random = new Random(SEED);
        try (BrokerFixture fixture = new BrokerFixture()) {
            Client good = fixture.client();
            Client bad = fixture.client();
            assertCode(0, good.call(send("T", 0, "good", "")));
            for (int round = 0; round < ROUNDS; round++) {
                RemotingCommand request = corruptedRequest(random);
                String shown = "seed " + SEED + " round " + round + " " + request;
                RemotingCommand response = bad.call(request);
                assertNotEquals(null, response, shown);
                response.release();
            }
            assertCode(0, good.call(send("Z", 0, "still good", "")));
            assertEquals(List.of("still good"), bodies(good.call(pull("h", "Z", 0, 0))));
        }
    }

    /**
     * Returns a valid request in which random fields are replaced or dropped, and the body may be
     * corrupted or truncated.
     */
    private static RemotingCommand corruptedRequest(Random random) {
        RemotingCommand valid =
                switch (random.nextInt(3)) {
                    case 0 -> send("T", 0, "body", "KEYS\u0001k\u0002");
                    case 1 -> pull("g", "T", 0, 0);
                    default -> heartbeat("c1", "g", "T", "A");
                };
        int code = random.nextInt(4) == 0 ? valid.code() : CODES[random.nextInt(CODES.length)];
        RemotingCommand request = RemotingCommand.request(code);
        valid.forEachField((name, value) -> {
            int mutation = random.nextInt(6);
            if (mutation != 0) {
                request.add(name, mutation == 1 ? VALUES[random.nextInt(VALUES.length)] : value);
            }
        });
        for (String name : List.of("offset", "group", "timestamp", "key", "delayLevel")) {
            if (random.nextInt(3) == 0) {
                request.add(name, VALUES[random.nextInt(VALUES.length)]);
            }
        }
        byte[] body = valid.bodyBytes();
        if (random.nextBoolean() && body.length > 0) {
            for (int i = random.nextInt(4); i > 0; i--) {
                body[random.nextInt(body.length)] = (byte) random.nextInt(256);
            }
            body = Arrays.copyOf(body, random.nextInt(body.length + 1));
        }
        // Keep the long-poll timeout tiny, so that a held pull does not stall the test.
        return request.remove("suspendTimeoutMillis")
                .add("suspendTimeoutMillis", random.nextInt(3))
                .withBody(body);
    }
}
