package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.jms.session.TailMessages;
import io.waystation.broker.replica.QuarantineDirectory;
import io.waystation.broker.replica.TailRecords;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageLog;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Tests reading and republishing the JMS messages of a quarantined log tail. */
final class JmsRepublishTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("Q");

    private final JmsNode node = new JmsNode(1);
    private final ModelClient client = node.connect();

    @Test
    void aTailYieldsEachCommittedSendOnce() {
        client.send(message(QUEUE, "mirrored"));
        int mirrored = node.committed.records().size();
        client.send(message(QUEUE, "waiting"));
        client.receive(client.open(QUEUE), 2);
        client.send(message(QUEUE, "delivered"));
        client.send(
                message(QUEUE, "delayed")
                        .with(JmsField.DELIVERY_TIME, node.clock.wallMs() + 1_000));
        client.call(
                JmsOperation.SEND,
                messages(message(QUEUE, "uncommitted")).with(JmsField.TRANSACTION, 1L));
        node.trim();
        node.advanceTime(3_000);

        assertEquals(List.of("waiting", "delivered", "delayed"), bodies(0, mirrored));
    }

    @Test
    void sendsThatBeganBeforeTheTailAreFoundWhereverItStarts() {
        int beforeCommit = commitStagedAndChunkedSends();

        for (int start = 0; start <= beforeCommit; start++) {
            assertEquals(List.of("staged", "chunked"), bodies(0, start), "from record " + start);
        }
        assertEquals(List.of(), bodies(0, beforeCommit + 1));
    }

    /**
     * Reads both a newly written quarantine and a stored fixture. Never rewrite the fixture. For a
     * new format, add a fixture with {@code -Djms.quarantine=DIR}.
     */
    @Test
    void aStoredTailFindsTheBeginningOfItsSendsInItsContext(@TempDir Path temporary)
            throws Exception {
        int beforeCommit = commitStagedAndChunkedSends();
        MessageLog log = node.store.log();
        long commitIndex =
                log.indexOf(List.copyOf(node.committed.records()).get(beforeCommit).position());
        Path current = Path.of(System.getProperty("jms.quarantine", temporary.toString()));
        new QuarantineDirectory(current, Long.MAX_VALUE)
                .keepWithContext(Term.of(1, 0, 0), log.behind(commitIndex - 1), log, false);

        for (Path directory :
                List.of(current, Path.of(getClass().getResource("quarantine-1").toURI()))) {
            List<String> bodies = new ArrayList<>();
            TailRecords.readJms(
                    new QuarantineDirectory(directory, 0).list().getFirst(),
                    envelope ->
                            bodies.add(
                                    new String(
                                            envelope.get(JmsField.BODY), StandardCharsets.UTF_8)));
            assertEquals(List.of("staged", "chunked"), bodies, directory::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRetainedStoreYieldsTheMessagesBeforeItsFirstFrame(
            int reclaimedCommits, @TempDir Path groups) {
        client.send(message(JmsAddress.queue("UNREAD"), "unread"));
        JmsAddress other = JmsAddress.queue("OTHER");
        client.send(message(other, "consumed".repeat(5_000)));
        client.consume(client.open(other));
        int beforeCommit = commitStagedAndChunkedSends();
        assertEquals(
                List.of("chunked", "staged", "unread"),
                bodiesOfStore(beforeCommit + reclaimedCommits, groups).stream().sorted().toList());
    }

    @Test
    void aRetainedStoreKeepsTheOrderOfReturnedMessagesAndRuns(@TempDir Path groups) {
        client.send(message(QUEUE, "returned"), message(QUEUE, "in a run"));
        JmsFields delivery = client.receive(client.open(QUEUE), 1).getFirst();
        client.call(
                JmsOperation.ROLLBACK,
                new JmsFields()
                        .with(
                                JmsField.DELIVERY_IDS,
                                new long[] {delivery.get(JmsField.DELIVERY_ID)}));
        JmsAddress other = JmsAddress.queue("OTHER");
        client.send(message(other, "consumed".repeat(5_000)));
        client.consume(client.open(other));
        int reclaimed = node.committed.records().size();
        client.send(message(QUEUE, "in the log"));
        assertEquals(
                List.of("returned", "in a run", "in the log"), bodiesOfStore(reclaimed, groups));
    }

    private List<String> bodiesOfStore(int reclaimed, Path groups) {
        return Quarantined.store(node, reclaimed, groups).stream().map(Quarantined::body).toList();
    }

    @Test
    void aSendWhoseBeginningWasDeletedIsReported() {
        int beforeCommit = commitStagedAndChunkedSends();

        assertEquals(List.of("incomplete", "incomplete"), bodies(beforeCommit, beforeCommit));
    }

    @Test
    void aLargeBodyIsRepublishedOnceAfterAnAbandonedUpload() {
        int chunk = JmsProtocol.CHUNK_BYTES_MAX;
        JmsFields request =
                messages(
                        message(QUEUE, "")
                                .with(JmsField.BODY, null)
                                .with(JmsField.BODY_LENGTH, chunk + 1));
        upload(0, chunk);
        Requests.assertFails(
                JmsError.ILLEGAL_STATE, () -> client.manage(JmsCommand.REPUBLISH, request));
        Requests.assertFails(JmsError.INVALID_REQUEST, () -> upload(1, 1));
        for (int attempt = 0; attempt < 2; attempt++) {
            upload(0, chunk);
            upload(chunk, 1);
            client.manage(JmsCommand.REPUBLISH, request);
        }

        assertEquals(List.of(chunk + 1), bodies(0, 0).stream().map(String::length).toList());
        client.manage(
                JmsCommand.DELETE_DESTINATION, new JmsFields().with(JmsField.DESTINATION, QUEUE));
        node.expireDeletions();
        node.advanceTime(3_000);
        node.assertEmpty();
    }

    private void upload(int offset, int bytes) {
        client.manage(
                JmsCommand.REPUBLISH,
                new JmsFields().with(JmsField.COUNT, offset).with(JmsField.BODY, new byte[bytes]));
    }

    /**
     * Commits a transaction with one staged and one chunked send, and rolls back another. Returns
     * the number of log records that precede the commit.
     */
    private int commitStagedAndChunkedSends() {
        stage(1, message(QUEUE, "staged"));
        stage(2, message(QUEUE, "rolled back"));
        client.call(
                JmsOperation.WRITE_CHUNK,
                new JmsFields()
                        .with(JmsField.UPLOAD, 1L)
                        .with(JmsField.BODY, "chunked".getBytes(StandardCharsets.UTF_8)));
        stage(
                1,
                message(QUEUE, "")
                        .with(JmsField.BODY, null)
                        .with(JmsField.UPLOAD, 1L)
                        .with(JmsField.BODY_LENGTH, 7));
        int beforeCommit = node.committed.records().size();
        client.call(
                JmsOperation.COMMIT,
                new JmsFields().with(JmsField.TRANSACTION, 1L).with(JmsField.COUNT, 2));
        client.call(JmsOperation.ROLLBACK, new JmsFields().with(JmsField.TRANSACTION, 2L));
        client.receive(client.open(QUEUE), 2);
        return beforeCommit;
    }

    private void stage(long transaction, JmsFields message) {
        client.call(JmsOperation.SEND, messages(message).with(JmsField.TRANSACTION, transaction));
    }

    private List<String> bodies(int firstRetained, int firstOfTail) {
        List<BatchRecord> log = List.copyOf(node.committed.records());
        TailMessages tail =
                new TailMessages(position ->
                        log.stream()
                                .skip(firstRetained)
                                .filter(record ->
                                        record.position() <= position
                                                && position < record.endPosition())
                                .findFirst()
                                .orElse(null));
        return log.stream()
                .skip(firstOfTail)
                .flatMap(record -> tail.next(record).stream())
                .map(tail::read)
                .map(envelope ->
                        envelope.has(JmsField.BODY_LENGTH)
                                ? "incomplete"
                                : new String(envelope.get(JmsField.BODY), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void republishingResumesWithoutDuplicatesAfterAFullQueueAndACrash() {
        client.configure(QUEUE, "messagesMax", 1L);
        republish(0);
        Requests.assertFails(JmsError.FULL, () -> republish(1));
        client.configure(QUEUE, "messagesMax", 0L);
        node.crash();
        node.advanceTime(3_000);

        republish(0);
        republish(1);
        assertEquals(List.of("lost 0", "lost 1"), client.consume(client.open(QUEUE)));
    }

    private void republish(long number) {
        client.manage(
                JmsCommand.REPUBLISH,
                messages(message(QUEUE, "lost " + number)).with(JmsField.CURSOR, number));
    }
}
