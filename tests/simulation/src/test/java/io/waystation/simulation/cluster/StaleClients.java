package io.waystation.simulation.cluster;

import static io.waystation.simulation.cluster.TwoSites.TOPIC;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.message.SysFlag;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Repeats each kind of request of RocketMQ's clients on its own connection to one broker, and
 * checks that the topic stays writable in its route. Any error response fails the test.
 */
final class StaleClients implements AutoCloseable {
    private static final int ROUNDS = 10;
    private static final int TIMEOUT_MS = 10_000;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final List<AtomicLong> rounds = new ArrayList<>();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private volatile boolean isClosed;

    private interface Round {
        void run(RawClient client, long number) throws Exception;
    }

    /** Creates the topic with one message, and starts the clients. */
    StaleClients(String broker, String nameServer) throws Exception {
        try (RawClient client = new RawClient(broker)) {
            succeed(client, send(TOPIC, ""));
            succeed(client, send("plain", ""));
        }
        repeat(
                broker,
                (client, number) ->
                        assertEquals(
                                number + 1, RawClient.offset(succeed(client, send("plain", "")))));
        repeat(broker, StaleClients::commitAndPull);
        repeat(broker, StaleClients::lockAndCommitOffset);
        repeat(broker, StaleClients::pop);
        repeat(nameServer, StaleClients::refreshRoute);
    }

    private static void commitAndPull(RawClient client, long number) throws Exception {
        long position = RawClient.offset(succeed(client, send(TOPIC, "TRAN_MSG\1true\2")));
        client.sendOneWay(
                RemotingCommand.request(RequestCode.END_TRANSACTION)
                        .add("producerGroup", "producers")
                        .add("msgId", "id")
                        .add("tranStateTableOffset", position)
                        .add("commitLogOffset", position)
                        .add("commitOrRollback", SysFlag.TRANSACTION_COMMIT));
        int code;
        do {
            code = client.code(RawClient.longPollRequest(TOPIC, number + 1));
        } while (code == ResponseCode.PULL_NOT_FOUND);
        assertEquals(ResponseCode.SUCCESS, code);
    }

    private static void lockAndCommitOffset(RawClient client, long number) throws Exception {
        String lock =
                """
                {"consumerGroup":"G","clientId":"c","mqSet":[{"topic":"%s","brokerName":"%s","queueId":0}]}\
                """
                        .formatted(TOPIC, LinkedSite.GROUP);
        succeed(
                client,
                RemotingCommand.request(RequestCode.LOCK_BATCH_MQ)
                        .withBody(lock.getBytes(StandardCharsets.UTF_8)));
        succeed(
                client,
                consume(RequestCode.UPDATE_CONSUMER_OFFSET, "G").add("commitOffset", number % 2));
        succeed(client, consume(RequestCode.QUERY_CONSUMER_OFFSET, "G"));
    }

    private static void pop(RawClient client, long number) throws Exception {
        int code =
                client.code(
                        consume(RequestCode.POP_MESSAGE, "P")
                                .add("maxMsgNums", 32)
                                .add("invisibleTime", 3_600_000)
                                .add("pollTime", 5_000)
                                .add("bornTime", 0)
                                .add("initMode", 0));
        assertTrue(
                code == ResponseCode.SUCCESS || code == ResponseCode.POLLING_TIMEOUT,
                "POP " + number + ": " + code);
    }

    private static void refreshRoute(RawClient client, long number) throws Exception {
        RemotingCommand response =
                client.call(
                        RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC)
                                .add("topic", TOPIC));
        String route = new String(response.bodyBytes(), StandardCharsets.UTF_8);
        response.release();
        assertTrue(
                route.contains("\"0\":") && route.contains("\"perm\":6"),
                "route " + number + ": " + route + response.remark());
    }

    private static RemotingCommand send(String topic, String properties) {
        return RawClient.sendRequest(topic, 0, new byte[1], properties, false);
    }

    private static RemotingCommand consume(int code, String group) {
        return RemotingCommand.request(code)
                .add("consumerGroup", group)
                .add("topic", TOPIC)
                .add("queueId", 0);
    }

    private static RemotingCommand succeed(RawClient client, RemotingCommand request)
            throws Exception {
        RemotingCommand response = client.call(request);
        response.release();
        assertEquals(
                ResponseCode.SUCCESS,
                response.code(),
                RequestCode.describe(request.code()) + ": " + response.remark());
        return response;
    }

    private void repeat(String endpoint, Round round) {
        AtomicLong count = new AtomicLong();
        Runnable loop =
                () -> {
                    try (RawClient client = new RawClient(endpoint, TIMEOUT_MS)) {
                        while (!isClosed) {
                            round.run(client, count.getAndIncrement());
                            LockSupport.parkNanos(PAUSE_NS);
                        }
                    } catch (Exception | AssertionError e) {
                        failure.compareAndSet(null, e);
                    }
                };
        rounds.add(count);
        Thread.ofPlatform().daemon().start(loop);
    }

    /**
     * Returns the condition that every client has completed some more rounds, or one has failed.
     */
    BooleanSupplier progress() {
        Map<AtomicLong, Long> targets = new HashMap<>();
        rounds.forEach(count -> targets.put(count, count.get() + ROUNDS));
        return () ->
                failure.get() != null
                        || targets.entrySet().stream()
                                .allMatch(each -> each.getKey().get() > each.getValue());
    }

    /** Stops the clients, and throws the first failure so far. */
    @Override
    public void close() {
        isClosed = true;
        if (failure.get() != null) {
            throw new AssertionError(failure.get());
        }
    }
}
