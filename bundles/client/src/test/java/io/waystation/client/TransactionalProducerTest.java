package io.waystation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.FakeBroker.SendBehavior;
import io.waystation.wire.header.EndTransactionRequestHeader;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

class TransactionalProducerTest {

    private static final Message MESSAGE = Message.of(FakeCluster.TOPIC, "body");

    /** A listener that returns preset outcomes and records its calls. */
    private static final class RecordingListener implements TransactionListener {
        private final TransactionOutcome executeOutcome;
        volatile TransactionOutcome checkOutcome = TransactionOutcome.UNKNOWN;
        final List<String> executed = new CopyOnWriteArrayList<>();
        final List<ReceivedMessage> checked = new CopyOnWriteArrayList<>();

        RecordingListener(TransactionOutcome executeOutcome) {
            this.executeOutcome = executeOutcome;
        }

        @Override
        public TransactionOutcome execute(Message message, String id) {
            executed.add(id);
            return executeOutcome;
        }

        @Override
        public TransactionOutcome check(ReceivedMessage message) {
            checked.add(message);
            return checkOutcome;
        }
    }

    @Test
    void aCommittedMessageIsVisibleWhenTheSendReturns() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            RecordingListener listener = new RecordingListener(TransactionOutcome.COMMIT);
            TransactionalProducer producer =
                    cluster.client().transactionalProducer(FakeCluster.producer(), listener);
            TransactionReceipt receipt = producer.send(MESSAGE.withTag("A"));
            assertTrue(receipt.confirmed());
            assertEquals(TransactionOutcome.COMMIT, receipt.outcome());
            assertEquals(List.of(receipt.message().id()), listener.executed);
            FakeBroker.Stored stored = cluster.broker().stored.get(0);
            assertEquals("body", stored.body());
            assertEquals("A", stored.properties().get("TAGS"));
            assertEquals("PG", stored.properties().get("PGROUP"));
            assertEquals(receipt.message().id(), stored.properties().get("UNIQ_KEY"));
            assertTrue(cluster.broker().transactions.halves.isEmpty());
        }
    }

    @Test
    void aMessageThatIsRolledBackIsNotVisible() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            TransactionalProducer producer =
                    cluster.client()
                            .transactionalProducer(
                                    FakeCluster.producer(),
                                    new RecordingListener(TransactionOutcome.ROLLBACK));
            assertTrue(producer.send(MESSAGE).confirmed());
            assertTrue(cluster.broker().stored.isEmpty());
            assertTrue(cluster.broker().transactions.halves.isEmpty());
        }
    }

    @Test
    void resolvesUnknownOutcomeOnTransactionCheck() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            RecordingListener listener = new RecordingListener(TransactionOutcome.UNKNOWN);
            FakeTransactions transactions = cluster.broker().transactions;
            TransactionalProducer producer =
                    cluster.client().transactionalProducer(FakeCluster.producer(), listener);
            TransactionReceipt receipt = producer.send(MESSAGE);
            assertFalse(receipt.confirmed());
            assertTrue(transactions.ends.isEmpty());
            transactions.sendCheck(0);
            FakeCluster.await("answer", () -> transactions.ends.size() == 1);
            assertEquals(0, transactions.ends.get(0).commitOrRollback());
            listener.checkOutcome = TransactionOutcome.COMMIT;
            transactions.sendCheck(0);
            FakeCluster.await("visible", () -> !cluster.broker().stored.isEmpty());
            EndTransactionRequestHeader end = transactions.ends.get(1);
            assertTrue(end.fromTransactionCheck());
            assertEquals("PG", end.producerGroup());
            assertEquals(receipt.message().id(), end.transactionId());
            assertEquals(receipt.message().id(), listener.checked.get(1).id());
            assertEquals("body", listener.checked.get(1).text());
        }
    }

    @Test
    void exceptionYieldsUnknownOutcome() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            CountDownLatch checked = new CountDownLatch(1);
            TransactionListener failing =
                    new TransactionListener() {
                        @Override
                        public TransactionOutcome execute(Message message, String id) {
                            throw new IllegalStateException("planned");
                        }

                        @Override
                        public TransactionOutcome check(ReceivedMessage message) {
                            checked.countDown();
                            throw new IllegalStateException("planned");
                        }
                    };
            TransactionalProducer producer =
                    cluster.client().transactionalProducer(FakeCluster.producer(), failing);
            TransactionReceipt receipt = producer.send(MESSAGE);
            assertEquals(TransactionOutcome.UNKNOWN, receipt.outcome());
            FakeTransactions transactions = cluster.broker().transactions;
            transactions.sendCheck(0);
            FakeCluster.await("answer", () -> transactions.ends.size() == 1);
            assertEquals(0, checked.getCount());
            assertEquals(0, transactions.ends.get(0).commitOrRollback());
            assertEquals(1, transactions.halves.size());
        }
    }

    @Test
    void outcomeWithoutResponseIsNotConfirmed() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.broker().transactions.ignoresEndRequests = true;
            TransactionalProducer producer =
                    cluster.client(ClientOptions.of(cluster.nameServer()).callTimeoutMs(200))
                            .transactionalProducer(
                                    FakeCluster.producer(),
                                    new RecordingListener(TransactionOutcome.COMMIT));
            TransactionReceipt receipt = producer.send(MESSAGE);
            assertEquals(TransactionOutcome.COMMIT, receipt.outcome());
            assertFalse(receipt.confirmed());
        }
    }

    @Test
    void skipsLocalTransactionWhenHalfMessageFails() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.broker().sendBehavior = header -> SendBehavior.ILLEGAL;
            RecordingListener listener = new RecordingListener(TransactionOutcome.COMMIT);
            TransactionalProducer producer =
                    cluster.client().transactionalProducer(FakeCluster.producer(), listener);
            WaystationException e = ProducerTest.failure(() -> producer.send(MESSAGE));
            assertEquals(Failure.REFUSED, e.failure());
            assertTrue(listener.executed.isEmpty());
        }
    }

    @Test
    void idleProducerReceivesTransactionChecks() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            FakeTransactions transactions = cluster.broker().transactions;
            Waystation first = cluster.client();
            first.transactionalProducer(
                            FakeCluster.producer(),
                            new RecordingListener(TransactionOutcome.UNKNOWN))
                    .send(MESSAGE);
            first.close();
            // Wait until the first client has disconnected, so that the broker has read all of its
            // requests.
            FakeCluster.await("gone", () -> cluster.broker().server.connectionCount() == 0);
            cluster.broker().connected.clear();
            RecordingListener listener = new RecordingListener(TransactionOutcome.UNKNOWN);
            listener.checkOutcome = TransactionOutcome.COMMIT;
            cluster.client().transactionalProducer(FakeCluster.producer(), listener);
            FakeCluster.await("known", () -> !cluster.broker().connected.isEmpty());
            transactions.sendCheck(0);
            FakeCluster.await("visible", () -> !cluster.broker().stored.isEmpty());
        }
    }

    @Test
    void rejectsSecondTransactionalProducerInSameGroup() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Waystation client = cluster.client();
            RecordingListener listener = new RecordingListener(TransactionOutcome.COMMIT);
            TransactionalProducer first =
                    client.transactionalProducer(FakeCluster.producer(), listener);
            assertThrows(
                    IllegalStateException.class,
                    () -> client.transactionalProducer(FakeCluster.producer(), listener));
            first.close();
            client.transactionalProducer(FakeCluster.producer(), listener).send(MESSAGE);
        }
    }
}
