package io.waystation.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outcome;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.client.TransactionProducer;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.junit.jupiter.api.AfterAll;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Transactions: half messages, their end, and the server's questions. */
final class TransactionTest extends ClientTest {
    private static final String GIVEN_UP = "TRANS_CHECK_MAX_TIME_TOPIC";

    /** The server asks so often; then it takes a message for one that nobody knows. */
    private static final int CHECKS_MAX = 3;

    private static final OwnServer GIVES_UP = new OwnServer(asksSoon(CHECKS_MAX));

    /** It gives up no transaction, however long a producer takes to answer. */
    private static final OwnServer PATIENT = new OwnServer(asksSoon(1_000));

    private OwnServer server = PATIENT;

    private final Queue<String> asked = new ConcurrentLinkedQueue<>();

    /** A server that asks after a second, and again each second, so often at the most. */
    static ServerSettings asksSoon(int checksMax) {
        boolean isReference = ServerKind.chosen() == ServerKind.ROCKETMQ;
        return ServerSettings.defaults()
                .with(
                        isReference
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
    MessageServer server() {
        return server.get();
    }

    @AfterAll
    static void endServer() {
        PATIENT.close();
        GIVES_UP.close();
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
        assertEquals(Set.of("makes the topic", "committed"), Set.copyOf(Reading.bodies(all)));
        Received message =
                all.stream().filter(it -> it.body().equals("committed")).findFirst().orElseThrow();
        assertEquals(committed.msgId(), message.msgId());
        assertEquals("P-" + group, message.properties().get("PGROUP"));
    }

    @EachClient
    void theServerAsksAProducerThatDoesNotKnowYet(ClientVersion version) {
        RocketClient client = connect(version);
        emptyQueue(client);
        TransactionProducer producer =
                client.transactionProducer(
                        "P-" + group,
                        message -> {
                            asked.add(message.body());
                            return message.body().startsWith("commit")
                                    ? Outcome.COMMIT
                                    : Outcome.ROLLBACK;
                        });
        send(producer, "commit it", Outcome.UNKNOWN);
        send(producer, "roll it back", Outcome.UNKNOWN);
        assertEquals(Set.of("makes the topic", "commit it"), bodies(client, 2));
        Set<String> both = Set.of("commit it", "roll it back");
        await().until(() -> asked.containsAll(both));
        assertEquals(both, Set.copyOf(asked));
    }

    @EachVersion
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
        // A producer of 5.5.0 that has sent nothing knows no broker, and none knows it.
        send(again, "after", Outcome.COMMIT);
        assertEquals(
                Set.of("makes the topic", "committed before", "commit later", "after"),
                bodies(next, 4));
    }

    @EachVersion
    void whatNobodyKnowsGoesAside(ClientVersion version) {
        server = GIVES_UP;
        RocketClient client = connect(version);
        TransactionProducer producer = producer(client, Outcome.UNKNOWN);
        send(producer, "unknown in " + topic, Outcome.UNKNOWN);
        await().ignoreExceptions()
                .until(
                        () ->
                                Reading.bodies(Reading.topic(client, GIVEN_UP, 1))
                                        .contains("unknown in " + topic));
        await().until(() -> asked.size() >= CHECKS_MAX);
        assertEquals(CHECKS_MAX, asked.size());
    }

    private TransactionProducer producer(RocketClient client, Outcome answer) {
        return client.transactionProducer(
                "P-" + group,
                message -> {
                    asked.add(message.body());
                    return answer;
                });
    }

    private Sent send(TransactionProducer producer, String body, Outcome outcome) {
        return producer.send(Outgoing.of(topic, body), outcome);
    }

    private Set<String> bodies(RocketClient client, int count) {
        return Set.copyOf(Reading.bodies(Reading.topic(client, topic, count)));
    }
}
