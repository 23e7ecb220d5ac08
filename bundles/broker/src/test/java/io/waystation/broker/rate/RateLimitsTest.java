package io.waystation.broker.rate;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.internal.access.RateLimit;
import io.waystation.internal.access.RateLimit.Kind;
import io.waystation.internal.call.None;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.internal.status.RateLimitCounts;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Tests the rate limits of sends, pulls and POP requests through a broker's port. */
final class RateLimitsTest {
    private static final Credentials SHOP = new Credentials("shop", "secret");

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    private static RemotingCommand ofShop(RemotingCommand request) {
        SHOP.sign(request);
        return request;
    }

    /** Returns a batch that overdraws a limit of one message per second for an hour. */
    private static RemotingCommand hugeBatch(Serialization form) {
        ByteBuffer body = ByteBuffer.allocate(3_600 * 23);
        while (body.hasRemaining()) {
            body.putInt(23)
                    .putInt(0)
                    .putInt(0)
                    .putInt(0)
                    .putInt(1)
                    .put((byte) 'x')
                    .putShort((short) 0);
        }
        return RemotingCommand.request(RequestCode.SEND_BATCH_MESSAGE, form)
                .add("a", "producers")
                .add("b", "T")
                .add("c", "TBW102")
                .add("d", 4)
                .add("e", 1)
                .add("f", 0)
                .add("g", 1)
                .add("h", 0)
                .add("i", "")
                .add("j", 0)
                .add("m", true)
                .withBody(body.array());
    }

    private RateLimitCounts counts(String key) throws Exception {
        return client.ask(ReplicaCalls.STATUS, None.NONE).statistics().rateLimits().get(key);
    }

    @Test
    void refusesOnlyTheLimitedSenderAndStoresRetries() throws Exception {
        fixture.rateLimits =
                List.of(
                        new RateLimit(Kind.SEND, "shop", "*", 1),
                        new RateLimit(Kind.SEND, "shop", "urgent", 1_000));
        assertCode(0, client.call(ofShop(hugeBatch(Serialization.BINARY))));

        assertCode(ResponseCode.FLOW_CONTROL, client.call(ofShop(hugeBatch(Serialization.BINARY))));
        RemotingCommand refused = client.call(ofShop(hugeBatch(Serialization.JSON)));
        assertCode(ResponseCode.SYSTEM_BUSY, refused);
        assertTrue(String.valueOf(refused.remark()).startsWith("rate limit exceeded for topic T"));

        assertCode(0, client.call(send("T", 0, "of another user", "")));
        assertCode(0, client.call(ofShop(send("urgent", 0, "own limit", ""))));
        assertCode(0, client.call(ofShop(send("%RETRY%g", 0, "retry", ""))));
        assertEquals(List.of("of another user"), bodies(client.call(pull("g", "T", 0, 0))));
        assertEquals(new RateLimitCounts(0, 2, true), counts("SEND,shop,*"));
        assertEquals(
                "3600",
                client.call(
                                RemotingCommand.request(RequestCode.GET_MAX_OFFSET)
                                        .add("topic", "T")
                                        .add("queueId", 1))
                        .requiredText("offset"));

        fixture.rateLimits = List.of();
        assertCode(0, client.call(ofShop(send("T", 0, "unlimited", ""))));
    }

    @Test
    void delaysSendsInTheirOrder() throws Exception {
        assertCode(0, client.call(send("T", 1, "creates the topic", "")));
        fixture.rateLimits = List.of(new RateLimit(Kind.SEND, "*", "T", 20));
        long startNs = System.nanoTime();
        List<String> sent = IntStream.range(0, 27).mapToObj(Integer::toString).toList();
        for (var response :
                sent.stream().map(body -> client.start(send("T", 0, body, ""))).toList()) {
            assertCode(0, response.get());
        }
        assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(300));
        assertEquals(sent, bodies(client.call(pull("g", "T", 0, 0))));
    }

    @Test
    void readsOneWaySendsAtTheRateAndStoresThemAll() throws Exception {
        assertCode(0, client.call(send("T", 1, "creates the topic", "")));
        fixture.rateLimits = List.of(new RateLimit(Kind.SEND, "*", "T", 20));
        Client producer = fixture.client();
        long startNs = System.nanoTime();
        for (int i = 0; i < 28; i++) {
            producer.channel().sendOneWay(send("T", 0, "m" + i, ""));
            assertEquals(List.of("m" + i), bodies(client.call(pull("g", "T", 0, i, 0x6, "*"))));
        }
        assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(300));
    }

    @Test
    void aPausedOneWayProducerHoldsNoOtherBackAndResumesWithoutItsLimit() throws Exception {
        fixture.rateLimits = List.of(new RateLimit(Kind.SEND, "shop", "*", 1));
        assertCode(0, client.call(ofShop(hugeBatch(Serialization.BINARY))));
        Client producer = fixture.client();
        producer.channel().sendOneWay(ofShop(send("T", 0, "first", "")));
        assertEquals(List.of("first"), bodies(client.call(pull("g", "T", 0, 0, 0x6, "*"))));
        assertEquals(new RateLimitCounts(1, 0, true), counts("SEND,shop,*"));

        producer.channel().sendOneWay(ofShop(send("T", 0, "second", "")));
        assertCode(0, client.call(send("T", 0, "of another user", "")));
        fixture.rateLimits = List.of();
        assertCode(0, producer.call(ofShop(send("T", 0, "third", ""))));
        assertEquals(
                List.of("first", "of another user", "second", "third"),
                bodies(client.call(pull("g", "T", 0, 0))));
    }

    @Test
    void refusesAWaitingSendOnceItsBrokerGroupIsBeingDeleted() throws Exception {
        assertCode(0, client.call(send("T", 1, "creates the topic", "")));
        fixture.rateLimits = List.of(new RateLimit(Kind.SEND, "*", "T", 2));
        // The timer thread is the only one that can submit a waiting send.
        CompletableFuture<Boolean> timersMayRun = fixture.blockTimers();
        CompletableFuture<RemotingCommand> last;
        try {
            do {
                last = client.start(send("T", 0, "m", ""));
            } while (counts("SEND,*,T").delayed() == 0);
            fixture.isDraining = true;
        } finally {
            timersMayRun.complete(true);
        }
        assertCode(ResponseCode.SERVICE_NOT_AVAILABLE, last.get());
    }

    private void fillAndLimit() throws Exception {
        for (int i = 0; i < 28; i++) {
            assertCode(0, client.call(send("T", 0, "m" + i, "")));
        }
        fixture.rateLimits = List.of(new RateLimit(Kind.CONSUME, "slow", "T", 20));
    }

    /** Asserts that 28 messages come two at a time, and that the last two wait for 0.3 s. */
    private void assertPaced(IntFunction<RemotingCommand> poll) throws Exception {
        long startNs = System.nanoTime();
        for (int i = 0; i < 28; i += 2) {
            assertEquals(List.of("m" + i, "m" + (i + 1)), bodies(client.call(poll.apply(i))));
        }
        assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(300));
    }

    @Test
    void slowsThePullsOfOneGroup() throws Exception {
        fillAndLimit();
        assertPaced(offset -> pull("slow", "T", 0, offset, 0x6, "*"));
        assertEquals(28, bodies(client.call(pull("fast", "T", 0, 0))).size());
    }

    @Test
    void slowsThePopRequestsOfOneGroup() throws Exception {
        fillAndLimit();
        assertPaced(offset -> pop("slow"));
        assertEquals(28, bodies(client.call(pop("fast"))).size());
    }

    @Test
    void aPullThatCannotWaitKeepsItsOffset() throws Exception {
        fillAndLimit();
        fixture.rateLimits = List.of(new RateLimit(Kind.CONSUME, "slow", "*", 1));
        RemotingCommand response = client.call(pull("slow", "T", 0, 5));
        while (response.code() == ResponseCode.SUCCESS) {
            assertEquals(List.of("m5"), bodies(response));
            response = client.call(pull("slow", "T", 0, 5));
        }
        assertCode(ResponseCode.PULL_NOT_FOUND, response);
        assertEquals(5, response.requiredLong("nextBeginOffset"));
        assertEquals(1, counts("CONSUME,slow,*").refused());
    }

    private static RemotingCommand pop(String group) {
        return RemotingCommand.request(RequestCode.POP_MESSAGE)
                .add("consumerGroup", group)
                .add("topic", "T")
                .add("queueId", 0)
                .add("maxMsgNums", 32)
                .add("invisibleTime", 3_600_000)
                .add("pollTime", 60_000)
                .add("bornTime", 0)
                .add("initMode", 0);
    }
}
