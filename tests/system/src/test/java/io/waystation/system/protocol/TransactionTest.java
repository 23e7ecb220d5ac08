package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.BrokerTest;
import io.waystation.system.EachClient;
import io.waystation.system.EachVersion;
import io.waystation.system.OwnServer;
import io.waystation.system.Reading;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outcome;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.client.TransactionProducer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Tests transactional messages: half messages, commit and rollback, and transaction checks. */
final class TransactionTest extends BrokerTest {
    private static final String DISCARDED_TOPIC = "TRANS_CHECK_MAX_TIME_TOPIC";

    /**
     * The number of transaction checks after which the server discards an unresolved half message.
     */
    private static final int CHECKS_MAX = 3;

    /** By default, the limit is so high that the server discards no transaction during a test. */
    private int checksMax = 1_000;

    private final Queue<String> checked = new ConcurrentLinkedQueue<>();

    /**
     * Returns server settings with which the broker checks an open transaction after one second and
     * then every second, at most {@code checksMax} times.
     */
    static ServerSettings frequentChecks(int checksMax) {
        boolean isRocketMq = ServerKind.chosen() == ServerKind.ROCKETMQ;
        return ServerSettings.defaults()
                .with(
                        isRocketMq
                                ? List.of(
                                        "transactionTimeOut=1000",
                                        "transactionCheckInterval=1000",
                                        "transactionCheckMax=" + checksMax)
                                : List.of(
                                        "broker.transaction.timeoutMs=1000",
                                        "broker.transaction.checkIntervalMs=1000",
                                        "broker.transaction.checksMax=" + checksMax))
                .withoutConsole();
    }

    @Override
    protected ServerSettings settings() {
        return frequentChecks(checksMax);
    }

    @EachClient
    void onlyCommittedMessagesAreSeen(ClientVersion version) {
        RocketClient client = connect(version);
        emptyQueue(client);
        TransactionProducer producer = producer(client, Outcome.UNKNOWN);
        assertTrue(send(producer, "rolled back", Outcome.ROLLBACK).ok());
        Sent committed = send(producer, "committed", Outcome.COMMIT);
        assertTrue(committed.ok());
        List<Received> all = Reading.topic(client, topic, 2);
        assertEquals(Set.of("creates the topic", "committed"), Set.copyOf(Reading.bodies(all)));
        Received message =
                all.stream().filter(it -> it.body().equals("committed")).findFirst().orElseThrow();
        assertEquals(committed.msgId(), message.msgId());
        assertEquals("P-" + group, message.properties().get("PGROUP"));
    }

    @EachClient
    void checksResolveUnknownOutcomes(ClientVersion version) {
        RocketClient client = connect(version);
        emptyQueue(client);
        TransactionProducer producer =
                client.transactionProducer(
                        "P-" + group,
                        message -> {
                            checked.add(message.body());
                            return message.body().startsWith("commit")
                                    ? Outcome.COMMIT
                                    : Outcome.ROLLBACK;
                        });
        send(producer, "commit it", Outcome.UNKNOWN);
        send(producer, "roll it back", Outcome.UNKNOWN);
        assertEquals(Set.of("creates the topic", "commit it"), bodies(client, 2));
        Set<String> both = Set.of("commit it", "roll it back");
        await().until(() -> checked.containsAll(both));
        assertEquals(both, Set.copyOf(checked));
    }

    @EachVersion
    @OwnServer
    void halfMessagesSurviveKill(ClientVersion version) {
        RocketClient client = connect(version);
        emptyQueue(client);
        TransactionProducer producer = producer(client, Outcome.UNKNOWN);
        send(producer, "committed before", Outcome.COMMIT);
        await().until(() -> bodies(client, 2).contains("committed before"));
        send(producer, "commit later", Outcome.UNKNOWN);
        send(producer, "roll back later", Outcome.UNKNOWN);
        killServer();
        RocketClient next = connect(version);
        TransactionProducer again =
                next.transactionProducer(
                        "P-" + group,
                        message ->
                                message.body().startsWith("commit")
                                        ? Outcome.COMMIT
                                        : Outcome.ROLLBACK);
        // A 5.5.0 producer registers with a broker, and receives checks, only after its first send.
        send(again, "after", Outcome.COMMIT);
        assertEquals(
                Set.of("creates the topic", "committed before", "commit later", "after"),
                bodies(next, 4));
    }

    @EachVersion
    @OwnServer
    void discardsHalfMessageAtTheCheckLimit(ClientVersion version) {
        checksMax = CHECKS_MAX;
        RocketClient client = connect(version);
        TransactionProducer producer = producer(client, Outcome.UNKNOWN);
        send(producer, "unknown in " + topic, Outcome.UNKNOWN);
        await().ignoreExceptions()
                .until(() ->
                        Reading.bodies(Reading.topic(client, DISCARDED_TOPIC, 1))
                                .contains("unknown in " + topic));
        await().until(() -> checked.size() >= CHECKS_MAX);
        assertEquals(CHECKS_MAX, checked.size());
    }

    private TransactionProducer producer(RocketClient client, Outcome checkOutcome) {
        return client.transactionProducer(
                "P-" + group,
                message -> {
                    checked.add(message.body());
                    return checkOutcome;
                });
    }

    private Sent send(TransactionProducer producer, String body, Outcome outcome) {
        return producer.send(Outgoing.of(topic, body), outcome);
    }

    private Set<String> bodies(RocketClient client, int count) {
        return Set.copyOf(Reading.bodies(Reading.topic(client, topic, count)));
    }
}
