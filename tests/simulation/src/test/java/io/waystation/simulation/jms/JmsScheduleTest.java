package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.vendor;
import static io.waystation.wire.jms.JmsField.CONTINUATION;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.PROPERTIES;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.request.Caller;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Tests the listing and cancelling of scheduled messages. */
final class JmsScheduleTest {
    private static final JmsAddress A = JmsAddress.queue("A");
    private static final JmsAddress B = JmsAddress.queue("B");
    private static final JmsAddress TOPIC = JmsAddress.topic("T");
    private static final long HOUR_MS = 3_600_000;

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();
    private final long dueMs = node.clock.wallMs() + HOUR_MS;

    @Test
    void listsEachMessageOnceInTheOrderOfTheDueTimes() {
        client.putRoute("r copy queue://A queue://B");
        client.subscribe(TOPIC, "one");
        client.subscribe(TOPIC, "two");
        client.send(
                at(A, "routed", 4), at(TOPIC, "delayed", 2), at(B, "plain", 3), message(A, "now"));
        client.send(at(TOPIC, "unrouted", 1).with(JmsField.ROUTE_WHEN_DUE, true));
        node.crash();

        List<JmsFields> all = list(client, fields(COUNT, 1));
        assertEquals(List.of("unrouted", "delayed", "plain", "routed"), bodies(all));
        assertEquals(List.of(1, 2, 1, 2), all.stream().map(each -> each.get(COUNT)).toList());
        assertEquals(List.of("plain", "routed"), bodies(list(client, fields(DESTINATION, B))));
        assertEquals(List.of("delayed", "plain"), bodies(list(client, between(2, 3))));
    }

    @Test
    void cancellingAMessageRemovesAllItsCopiesAndNothingElse() {
        client.putRoute("r copy queue://A queue://B");
        client.send(at(A, "cancelled", 0), at(A, "kept", 0));
        JmsFields job = job(list(client, new JmsFields()).getFirst());

        assertEquals(1, client.transfer(JmsCommand.PREVIEW_CANCEL, job));
        assertEquals(1, cancel(client, job));
        assertEquals(0, cancel(client, job));
        for (String unknown : List.of("", "ID:host-1:1:1", "zzzzzzzzzzzzz-1")) {
            assertEquals(0, cancel(client, job(fields(NAME, unknown))));
        }
        node.crash();

        assertEquals(List.of("kept"), bodies(list(client, fields(DESTINATION, A))));
        assertEquals(List.of("kept"), bodies(list(client, fields(DESTINATION, B))));
        assertEquals(1, cancel(client, new JmsFields()));
        node.assertEmpty();
    }

    @Test
    void aMovedMessageIsCancelledByTheIdThatActiveMqGaveIt() {
        String id = "ID:shop-1:1:1:7";
        Map<String, Object> job = Map.of("scheduledJobId", id);
        client.send(
                at(A, "moved", 0).with(JmsField.MESSAGE_ID, id).with(PROPERTIES, job),
                at(A, "forwarded", 1).with(JmsField.MESSAGE_ID, "ID:other").with(PROPERTIES, job),
                at(A, "no job", 2).with(JmsField.MESSAGE_ID, id));

        assertEquals(1, cancel(client, job(fields(NAME, id))));
        assertEquals(List.of("forwarded", "no job"), bodies(list(client, new JmsFields())));
    }

    @Test
    void aMessageThatWaitsForARedeliveryIsNotScheduled() {
        client.configure(A, "redeliveryDelayMs", HOUR_MS);
        client.configure(B, "messagesMax", 0L);
        client.send(
                at(A, "once delayed", 100 - HOUR_MS),
                message(A, "moved").with(PROPERTIES, Map.of("m", 1)));
        node.advanceTime(1_000);
        long consumer = client.open(A);
        client.call(
                JmsOperation.ROLLBACK,
                fields(JmsField.DELIVERY_IDS, ids(client.receive(consumer, 2))));
        client.transfer(
                JmsCommand.MOVE,
                fields(DESTINATION, A)
                        .with(JmsField.SELECTOR, "m = 1")
                        .with(PROPERTIES, Map.of("target", "B")));

        assertEquals(List.of(), list(client, new JmsFields()));
        assertEquals(0, cancel(client, new JmsFields()));
        assertEquals(1L, client.attribute(A, "scheduled"));
        assertEquals(1L, client.attribute(B, "scheduled"));
    }

    @Test
    void aCancelAtTheDueTimeTakesAllCopiesOrReportsThatItTookNone() {
        client.putRoute("r copy queue://A queue://B");
        long first = client.open(A);
        long second = client.open(B);
        Set<Integer> outcomes = new TreeSet<>();
        for (int waitMs = 0; waitMs < 400; waitMs += 7) {
            long atMs = node.clock.wallMs() + 300;
            client.send(at(A, "m", atMs - dueMs));
            JmsFields job = job(list(client, new JmsFields()).getFirst());
            node.advanceTime(waitMs);
            boolean isDue = node.clock.wallMs() >= atMs;
            int cancelled = cancel(client, job);
            node.advanceTime(500);

            assertTrue(cancelled == 0 || !isDue, "A message was cancelled after its due time");
            assertEquals(1 - cancelled, client.consume(first).size());
            assertEquals(1 - cancelled, client.consume(second).size());
            outcomes.add(cancelled);
        }
        assertEquals(Set.of(0, 1), outcomes);
        node.assertEmpty();
    }

    @Test
    void ofTwoConcurrentCancelsOneSucceeds() {
        client.send(at(A, "m", 0));
        // The two requests are searched on different threads.
        JmsFields request = fields(NAME, JmsCommand.CANCEL_SCHEDULED.name());
        var first = client.start(JmsOperation.MANAGE, request);
        var second =
                client.start(
                        JmsOperation.MANAGE,
                        JmsFields.decode(request.encode())
                                .with(CONTINUATION, new long[] {Long.MAX_VALUE, 0, 0}));
        node.await(() -> first.isDone() && second.isDone());

        assertEquals(1, first.join().get(COUNT) + second.join().get(COUNT));
        node.assertEmpty();
    }

    @Test
    void aCancelRunsInStepsAndSparesLaterMessages() {
        for (int batch = 0; batch < 5; batch++) {
            client.send(
                    IntStream.range(0, 500)
                            .mapToObj(i -> at(i % 2 == 0 ? A : B, "m", i % 3))
                            .toArray(JmsFields[]::new));
        }
        assertEquals(
                2_500,
                list(client, new JmsFields()).stream()
                        .map(each -> each.get(NAME))
                        .distinct()
                        .count());

        JmsFields step = client.manage(JmsCommand.CANCEL_SCHEDULED, new JmsFields());
        client.send(at(A, "later", 9));
        node.crash();

        assertTrue(step.get(COUNT) <= 1_024);
        assertEquals(
                2_500 - step.get(COUNT),
                cancel(client, fields(CONTINUATION, step.get(CONTINUATION))));
        assertEquals(List.of("later"), bodies(list(client, new JmsFields())));
    }

    @Test
    void anOperatorsCancelIsUndoneForEachDestination() {
        client.putRoute("r copy topic://T queue://B");
        long consumer = client.subscribe(TOPIC, "one");
        client.subscribe(TOPIC, "two");
        client.send(at(TOPIC, "a", 5_000 - HOUR_MS), at(TOPIC, "b", 5_000 - HOUR_MS));

        assertEquals(2, cancel(client, fields(PROPERTIES, Map.of(JmsCommand.UNDOABLE, true))));
        assertEquals(List.of(), list(client, new JmsFields()));
        node.crash();
        List<JmsFields> deletions =
                client.manage(JmsCommand.LIST_DELETED, new JmsFields()).get(ITEMS);
        assertEquals(2, deletions.size());
        for (JmsFields each : deletions) {
            client.manage(
                    JmsCommand.UNDELETE,
                    fields(PROPERTIES, Map.of("id", each.get(PROPERTIES).get("id"))));
        }

        assertEquals(
                List.of(3, 3),
                list(client, new JmsFields()).stream().map(each -> each.get(COUNT)).toList());
        node.advanceTime(6_000);
        assertEquals(List.of("a", "b"), client.consume(consumer));
        assertEquals(List.of("a", "b"), client.consume(client.open(B)));
    }

    @Test
    void aCancelledMessageCanBeSentAgainWithItsDeduplicationKey() {
        client.putPolicy(">", Map.of("duplicateWindowMs", HOUR_MS));
        client.send(at(A, "first", 0).with(PROPERTIES, Map.of("_AMQ_DUPL_ID", "k")));
        cancel(client, new JmsFields());
        client.send(at(A, "second", 0).with(PROPERTIES, Map.of("_AMQ_DUPL_ID", "k")));

        assertEquals(List.of("second"), bodies(list(client, new JmsFields())));
    }

    /** A is forwarded to B and copied to C, and the topic F is forwarded to B. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "A=PUB_SUB F=PUB_SUB T=PUB; ; 0",
                "A=PUB B=PUB C=PUB T=SUB; ; 0",
                "B=SUB C=SUB; ; 0",
                "A=PUB B=SUB; a; 1",
                "C=PUB_SUB; a; 1",
                "A=PUB B=SUB C=SUB; a; 2",
                "T=PUB_SUB; t wild; 2",
                "F=PUB_SUB B=SUB; f; 1"
            })
    void aClientSeesAndCancelsOnlyWhatItMaySendAndReceive(String rules, String seen, int copies) {
        client.putRoute("r forward queue://A queue://B");
        client.putRoute("s copy queue://A queue://C");
        client.putRoute("t forward topic://F queue://B");
        client.open(vendor(JmsAddress.topic("*")));
        JmsAddress temporary = new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, "mine");
        client.call(JmsOperation.CREATE_DESTINATION, fields(DESTINATION, temporary));
        client.send(
                at(A, "a", 0),
                at(TOPIC, "t", 1).with(JmsField.ROUTE_WHEN_DUE, true),
                at(TOPIC, "wild", 2),
                at(JmsAddress.topic("F"), "f", 3).with(JmsField.ROUTE_WHEN_DUE, true),
                at(temporary, "private", 4));
        ModelClient user = node.connect(user(rules));
        List<String> expected = seen == null ? List.of() : List.of(seen.split(" "));

        assertEquals(expected, bodies(list(user, new JmsFields())));
        for (JmsFields item : list(client, new JmsFields())) {
            if (!expected.containsAll(bodies(List.of(item)))) {
                assertEquals(0, cancel(user, job(item)));
                assertFails(JmsError.MESSAGE_GONE, () -> chunk(user, item, 0));
            }
        }
        assertFails(
                JmsError.SECURITY,
                () -> cancel(user, fields(PROPERTIES, Map.of(JmsCommand.UNDOABLE, true))));
        assertEquals(expected.size(), cancel(user, new JmsFields()));
        assertEquals(
                6 - copies,
                list(client, new JmsFields()).stream().mapToInt(each -> each.get(COUNT)).sum());
    }

    @Test
    void aLargeMessageEndsItsPageAndIsReadInChunks() {
        byte[] chunk = new byte[100_000];
        Arrays.fill(chunk, (byte) 7);
        client.call(
                JmsOperation.WRITE_CHUNK, fields(JmsField.UPLOAD, 1L).with(JmsField.BODY, chunk));
        client.send(
                at(A, "", 0)
                        .with(JmsField.BODY, null)
                        .with(JmsField.UPLOAD, 1L)
                        .with(JmsField.BODY_LENGTH, chunk.length),
                at(A, "small", 1));

        List<JmsFields> page = client.manage(JmsCommand.LIST_SCHEDULED, new JmsFields()).get(ITEMS);
        assertEquals(1, page.size());
        assertArrayEquals(chunk, chunk(client, page.getFirst(), 0));
        assertEquals(2, cancel(client, new JmsFields()));
        assertFails(JmsError.MESSAGE_GONE, () -> chunk(client, page.getFirst(), 0));
        node.assertEmpty();
    }

    private JmsFields at(JmsAddress destination, String body, long offsetMs) {
        return message(destination, body).with(JmsField.DELIVERY_TIME, dueMs + offsetMs);
    }

    private JmsFields between(long fromMs, long toMs) {
        return fields(
                PROPERTIES,
                Map.of(JmsCommand.FROM_MS, dueMs + fromMs, JmsCommand.TO_MS, dueMs + toMs));
    }

    private static JmsFields job(JmsFields item) {
        return fields(PROPERTIES, Map.of(JmsCommand.JOB_ID, item.get(NAME)));
    }

    private static int cancel(ModelClient caller, JmsFields request) {
        return caller.transfer(JmsCommand.CANCEL_SCHEDULED, request);
    }

    private static byte[] chunk(ModelClient caller, JmsFields item, int index) {
        JmsFields request = fields(JmsField.SCHEDULED_ROW, item.get(JmsField.SCHEDULED_ROW));
        return caller.manage(JmsCommand.READ_SCHEDULED, request.with(JmsField.INDEX, index))
                .get(JmsField.BODY);
    }

    private static List<JmsFields> list(ModelClient caller, JmsFields request) {
        List<JmsFields> items = new ArrayList<>();
        do {
            JmsFields page = caller.manage(JmsCommand.LIST_SCHEDULED, request);
            items.addAll(page.get(ITEMS));
            request.with(CONTINUATION, page.find(CONTINUATION));
        } while (request.has(CONTINUATION));
        return items;
    }

    private static Caller user(String rules) {
        Map<String, Permission> byName = new HashMap<>();
        for (String rule : rules.split(" ", -1)) {
            byName.put(rule.substring(0, 1), Permission.valueOf(rule.substring(2)));
        }
        Permissions permissions = new Permissions(byName);
        return new Caller(new ClientRights("user", "secret", false, permissions, permissions));
    }
}
