package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.simulation.jms.Requests.vendor;
import static io.waystation.wire.jms.JmsAddress.queue;
import static io.waystation.wire.jms.JmsAddress.topic;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsOperation.SEND;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.FullDestination;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Tests the routes that forward and copy messages between destinations. */
final class JmsRouteTest {
    private static final JmsAddress IN = queue("IN");
    private static final JmsAddress A = queue("A");
    private static final JmsAddress B = queue("B");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    private List<String> consume(JmsAddress queue) {
        long consumer = client.open(queue);
        List<String> bodies = client.consume(consumer);
        client.close(consumer);
        return bodies;
    }

    private static JmsFields numbered(JmsAddress destination, int n) {
        return message(destination, "m" + n).with(PROPERTIES, Map.of("n", n));
    }

    private static String queues(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "queue://" + prefix + i)
                .collect(Collectors.joining(","));
    }

    @Test
    void aMessageThatNoRouteForwardsStaysWhereItWasSent() {
        client.putRoute("small forward queue://IN queue://A n < 2");
        client.putRoute("odd copy queue://IN queue://A,queue://B n = 1 OR n = 3");
        client.send(numbered(IN, 0), numbered(IN, 1), numbered(IN, 2), numbered(IN, 3));
        assertEquals(4, client.figures(IN).enqueued());
        assertEquals(List.of("m2", "m3"), consume(IN));
        assertEquals(List.of("m0", "m1", "m3"), consume(A));
        assertEquals(List.of("m1", "m3"), consume(B));

        client.deleteRoute("small");
        node.crash();
        client.send(numbered(IN, 0));
        assertEquals(List.of("m0"), consume(IN));
        node.assertEmpty();
    }

    @Test
    void onlyAnAdministratorCanSayWhatAnotherBrokerHasDone() {
        client.putRoute("audit copy queue://IN queue://A,queue://B");
        JmsFields pastTheRoute =
                new JmsFields()
                        .with(JmsField.MESSAGES, List.of(message(IN, "bridged").encode()))
                        .with(
                                JmsField.COPIED_TO,
                                List.of(new JmsFields().with(JmsField.DESTINATION, A)));
        JmsFields deadLetter =
                message(IN, "dead")
                        .with(JmsField.DEAD_LETTER, true)
                        .with(
                                PROPERTIES,
                                Map.of(
                                        "JMS_WaystationOrigin",
                                        "A",
                                        "JMS_WaystationOriginKind",
                                        "queue"));
        Permissions all = new Permissions(Map.of("IN", Permission.PUB));
        ModelClient user =
                node.connect(new Caller(new ClientRights("shop", "secret", false, all, all)));
        JmsFields copy = message(IN, "copy").with(JmsField.COPY_OF, A);
        for (Runnable send :
                List.<Runnable>of(
                        () -> user.call(JmsOperation.SEND, pastTheRoute),
                        () -> user.send(deadLetter),
                        () -> user.send(copy))) {
            String refusal = assertThrows(WireException.class, send::run).getMessage();
            assertTrue(refusal.contains("not an administrator"), refusal);
        }

        client.call(JmsOperation.SEND, pastTheRoute);
        client.send(deadLetter);
        node.crash();
        assertEquals(
                1,
                client.transfer(JmsCommand.RETRY, new JmsFields().with(JmsField.DESTINATION, IN)));
        assertEquals(List.of("bridged"), consume(IN));
        assertEquals(List.of("dead"), consume(A));
        assertEquals(List.of("bridged"), consume(B));
        node.assertEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "r copy queue://IN queue://IN | cycle",
                "r copy queue://> queue://AUDIT | cycle",
                "r copy topic://VirtualTopic.X queue://IN | through the routes r, first",
                "r copy queue://Consumer.*.VirtualTopic.X queue://IN | through the routes r, first",
                "r move queue://A queue://B | forward or copy",
                "r copy A queue://B | queue:// or topic://",
                "r copy queue://A,B queue://C | without a comma",
                "r copy queue://A* queue://B | whole segment",
                "r copy queue://A queue://B.* | plain name",
                "r copy queue://A queue://B.{name} | plain name",
                "r forward topic://A queue://B.*.{name} | plain name",
                "r copy topic://A queue://B.*.{name},queue://C | plain name",
                "r copy topic://A queue://B{name} | plain name",
                "r copy queue://A queue://B n = | selector",
                "VirtualTopics copy queue://A queue://B | built in"
            })
    void aRefusedRouteChangesNothing(String route, String cause) {
        client.putRoute("first forward queue://IN topic://VirtualTopic.X");
        String error = assertThrows(WireException.class, () -> client.putRoute(route)).getMessage();
        assertTrue(error.contains(cause), error);
        assertEquals(1, client.manage(JmsCommand.LIST_ROUTES, new JmsFields()).get(ITEMS).size());
        assertEquals(List.of("IN", "VirtualTopic.X"), client.destinations());
    }

    @Test
    void aFullTargetHoldsBackTheWholeSendAndItsCredit() {
        client.putRoute("r copy queue://IN queue://A,queue://B");
        JmsFields asking = messages(message(IN, "first")).with(JmsField.CREDIT, true);
        assertTrue(client.call(SEND, asking).is(JmsField.CREDIT));
        client.putPolicy("B", Map.of("messagesMax", 2L, "blockTimeoutMs", 1_000L));
        assertFalse(client.call(SEND, asking).is(JmsField.CREDIT));

        JmsFields late = messages(message(IN, "late"));
        assertEquals(
                B, assertThrows(FullDestination.class, () -> client.call(SEND, late)).address());
        assertFails(JmsError.BLOCKED, () -> client.call(SEND, late.with(JmsField.BLOCKED_MS, 0L)));
        Stream.of(IN, A, B).forEach(each -> assertEquals(List.of("first", "first"), consume(each)));
    }

    @Test
    void theSessionsOfAllSourcesShareTheCreditOfTheirTarget() {
        client.putRoute("r forward queue://IN.* queue://A");
        client.configure(A, "messagesMax", 9_000L);

        long credited =
                LongStream.range(0, 12)
                        .mapToObj(session ->
                                messages(message(queue("IN." + session), "m"))
                                        .with(JmsField.CREDIT, true)
                                        .with(JmsField.STREAM, session))
                        .filter(send -> client.call(SEND, send).is(JmsField.CREDIT))
                        .count();

        assertEquals((9_000 - 12) / JmsProtocol.UNCONFIRMED_SENDS_MAX, credited);
    }

    @Test
    void aRouteWhoseLastTargetExceedsALimitCreatesNoDestination() {
        client.putRoute("v copy topic://T.> queue://VTC.*.{name}");
        String tooDeep = "queue://VTC.A.T" + ".x".repeat(20);

        assertFails(
                JmsError.LIMIT_EXCEEDED,
                () -> client.putRoute("r copy queue://IN queue://A," + tooDeep));

        assertEquals(List.of(), client.destinations());
    }

    @Test
    void virtualRoutesThatDifferInTheirSelectorsAllFeedAQueue() {
        client.putRoute("low copy topic://T.> queue://VTC.*.{name} n < 2");
        client.putRoute("odd copy topic://T.> queue://VTC.*.{name} n = 1 OR n = 3");
        client.putRoute("other copy topic://T.> queue://OTHER.*.{name}");
        client.putRoute("specific copy topic://T.B queue://VTC.*.{name} n = 2");
        long general = client.open(queue("VTC.A.T.A"));
        long specific = client.open(queue("VTC.A.T.B"));

        for (int n = 0; n < 4; n++) {
            client.send(numbered(topic("T.A"), n), numbered(topic("T.B"), n));
        }

        assertEquals(List.of("m0", "m1", "m3"), client.consume(general));
        assertEquals(List.of("m2"), client.consume(specific));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBuiltInRouteContinuesToFeedTheQueuesOfASavedOne(boolean isReplaced) {
        client.putRoute("v copy topic://VirtualTopic.> queue://Consumer.*.{name}");
        long consumer = client.open(queue("Consumer.A.VirtualTopic.X"));

        if (isReplaced) {
            client.putRoute("v copy topic://VirtualTopic.Y queue://Consumer.*.{name}");
        } else {
            client.deleteRoute("v");
        }

        client.send(message(topic("VirtualTopic.X"), "first"));
        node.crash();
        client.send(message(topic("VirtualTopic.X"), "second"));
        assertEquals(List.of("first", "second"), client.consume(consumer));
    }

    @Test
    void aPreparedBranchKeepsTheRoutesOfItsSends() {
        client.putRoute("r forward queue://IN queue://A,queue://B");
        JmsFields work =
                messages(message(IN, "m")).with(JmsField.XID, new byte[] {0, 0, 0, 1, 1, 7, 8});
        Stream.of(JmsOperation.XA_START, JmsOperation.XA_END, JmsOperation.XA_PREPARE)
                .forEach(step -> client.call(step, work));
        client.deleteRoute("r");
        node.crash();
        assertEquals(List.of(), consume(A));
        client.call(JmsOperation.XA_COMMIT, work);
        assertEquals(List.of(), consume(IN));
        Stream.of(A, B).forEach(each -> assertEquals(List.of("m"), consume(each)));
        node.assertEmpty();
    }

    @Test
    void theSourcesDuplicateWindowDecidesForAllTargets() {
        client.putPolicy(">", Map.of("duplicateWindowMs", 60_000L));
        client.putRoute("r forward queue://IN queue://A,queue://B");
        Map<String, Object> key = Map.of("_AMQ_DUPL_ID", "k");
        client.send(message(A, "direct").with(PROPERTIES, key));
        client.send(message(IN, "first").with(PROPERTIES, key));
        client.send(message(IN, "repeat").with(PROPERTIES, key));
        assertEquals(List.of("direct", "first"), consume(A));
        assertEquals(List.of("first"), consume(B));
    }

    @Test
    void aLargeBodyIsStoredOnceForAllTargets() {
        client.putRoute("r forward queue://IN " + queues("Q", 100));
        byte[] chunk = new byte[1 << 20];
        JmsFields upload = fields(JmsField.UPLOAD, 1L);
        client.call(
                JmsOperation.WRITE_CHUNK, fields(JmsField.UPLOAD, 1L).with(JmsField.BODY, chunk));
        client.send(upload.with(DESTINATION, IN).with(JmsField.BODY_LENGTH, chunk.length));
        long logged =
                node.committed.records().stream().mapToLong(each -> each.bytes().remaining()).sum();
        assertTrue(logged < 2L * chunk.length, logged + " bytes");
        IntStream.range(0, 99)
                .forEach(i ->
                        client.transfer(JmsCommand.PURGE, fields(DESTINATION, queue("Q" + i))));
        JmsFields delivery = client.receive(client.open(queue("Q99")), 1).getFirst();
        assertEquals(
                chunk.length,
                client.call(JmsOperation.READ_CHUNK, delivery.with(JmsField.INDEX, 0))
                        .get(JmsField.BODY)
                        .length);
    }

    @Test
    void theDestinationsOfARouteCannotBeDeleted() {
        client.putPolicy(">", Map.of("autoDeleteMs", 1L));
        client.close(client.open(A));
        client.putRoute("r forward queue://IN queue://A,topic://T");
        node.advanceTime(30_000);
        for (JmsAddress named : List.of(IN, A, topic("T"))) {
            assertFails(
                    JmsError.ILLEGAL_STATE,
                    () -> client.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, named)));
        }
        assertEquals(List.of("A", "IN", "T"), client.destinations());
        client.deleteRoute("r");
        client.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, A));
        assertFails(JmsError.INVALID_DESTINATION, () -> client.deleteRoute("r"));
    }

    @Test
    void aDeadLetterReturnsOnlyToTheTargetThatItLeft() {
        client.putPolicy("A", Map.of("deliveriesMax", 1L));
        client.putRoute("r forward queue://IN queue://A,queue://B");
        client.putRoute("unused forward queue://DLQ queue://ELSEWHERE");
        client.send(message(IN, "m"));
        long consumer = client.open(A);
        client.call(JmsOperation.ROLLBACK, fields(DELIVERY_IDS, ids(client.receive(consumer, 1))));
        assertEquals(1, client.transfer(JmsCommand.RETRY, fields(DESTINATION, queue("DLQ"))));
        assertEquals(List.of("m"), client.consume(consumer));
        assertEquals(List.of("m"), consume(B));
        node.assertEmpty();
    }

    @Test
    void aVirtualRouteFeedsEveryQueueOfItsFormWhileItExists() {
        JmsAddress early = queue("VTC.A.Orders.EU.in");
        JmsAddress deleted = queue("VTC.D.Orders.EU.in");
        client.putPolicy(">", Map.of("autoDeleteMs", 1_000L));
        client.close(client.open(early));
        client.putRoute("v copy topic://Orders.> queue://VTC.*.{name}.in n > 0");
        long wildcard = client.open(vendor(queue("VTC.B.Orders.*.in")));
        long subscriber = client.open(topic("Orders.EU"));
        client.close(client.open(deleted));
        client.send(numbered(topic("Orders.EU"), 0));
        client.close(client.open(queue("idle")));
        node.advanceTime(20_000);
        assertFalse(client.destinations().contains("idle"));
        client.send(numbered(topic("Orders.EU"), 1));
        client.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, deleted));
        client.send(numbered(topic("Orders.EU"), 2), numbered(topic("Orders.US"), 3));
        node.crash();
        Object id =
                client.manage(JmsCommand.LIST_DELETED, new JmsFields())
                        .get(ITEMS)
                        .getFirst()
                        .get(PROPERTIES)
                        .get("id");
        client.manage(JmsCommand.UNDELETE, fields(PROPERTIES, Map.of("id", id)));
        client.send(numbered(topic("Orders.EU"), 4));
        client.deleteRoute("v");
        client.send(numbered(topic("Orders.EU"), 5));

        assertEquals(List.of("m1", "m2", "m4"), consume(early));
        assertEquals(List.of("m1", "m4"), consume(deleted));
        assertEquals(List.of("m1", "m2", "m3", "m4"), client.consume(wildcard));
        assertEquals(List.of("m0", "m1", "m2", "m4", "m5"), client.consume(subscriber));
        assertFalse(node.hasRows(Table.SOURCES));
    }

    @Test
    void aScheduledMessageOfATopicFollowsTheRoutesThatExistWhenItIsDue() {
        client.send(
                message(topic("T"), "m")
                        .with(JmsField.DELIVERY_TIME, node.clock.wallMs() + 10_000)
                        .with(JmsField.ROUTE_WHEN_DUE, true));
        client.putRoute("r forward topic://T queue://A");
        assertEquals(List.of(), consume(A));
        node.advanceTime(11_000);
        assertEquals(List.of("m"), consume(A));
        node.assertEmpty();
    }

    @Test
    void aScheduledMessageOfAQueueReachesTheLaterSubscribersOfItsTargets() {
        client.putRoute("r copy queue://IN queue://A,topic://T");
        long early = client.open(topic("T"));
        client.send(dueLater(IN));
        long late = client.open(topic("T"));
        node.crash();
        assertEquals(List.of(), client.consume(early));

        node.advanceTime(11_000);

        Stream.of(early, late).forEach(each -> assertEquals(List.of("m"), client.consume(each)));
        Stream.of(IN, A).forEach(each -> assertEquals(List.of("m"), consume(each)));
        node.assertEmpty();
    }

    @Test
    void aScheduledMessageArrivesOnceWhereTwoPathsMerge() {
        client.putRoute("r forward queue://IN queue://A,topic://T");
        client.putRoute("back copy topic://T queue://A");
        client.putRoute("both forward queue://B topic://U.1,topic://U.2");
        long subscriber = client.open(vendor(topic("U.*")));
        client.send(dueLater(IN), dueLater(B));

        node.advanceTime(11_000);

        assertEquals(List.of("m"), consume(A));
        assertEquals(List.of("m"), client.consume(subscriber));
    }

    private JmsFields dueLater(JmsAddress destination) {
        return message(destination, "m")
                .with(JmsField.DELIVERY_TIME, node.clock.wallMs() + 10_000)
                .with(JmsField.ROUTE_WHEN_DUE, true);
    }

    @Test
    void noRouteAppliesToATemporaryDestination() {
        JmsAddress replies = new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, "replies");
        client.putRoute("r forward queue://> topic://T");
        client.call(JmsOperation.CREATE_DESTINATION, fields(DESTINATION, replies));

        client.send(message(replies, "private"));

        assertEquals(List.of("private"), consume(replies));
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void theTargetsOfAllRoutesAndTheCopiesOfOneMessageAreLimited() {
        List<JmsAddress> topics = List.of(topic("T0"), topic("T1"));
        IntStream.range(0, 49)
                .forEach(i -> client.putRoute(i + " copy topic://IN " + queues(i + ".", 100)));
        client.putRoute("topics copy topic://IN topic://T0,topic://T1");
        assertFails(
                JmsError.LIMIT_EXCEEDED,
                () -> client.putRoute("more copy topic://IN " + queues("more.", 99)));
        client.send(
                message(topic("IN"), "due")
                        .with(JmsField.DELIVERY_TIME, node.clock.wallMs() + 60_000)
                        .with(JmsField.ROUTE_WHEN_DUE, true));
        long last =
                topics.stream().mapToLong(each -> client.openMany(each, 7_600)).max().orElseThrow();
        assertFails(JmsError.LIMIT_EXCEEDED, () -> client.send(message(topic("IN"), "refused")));
        node.clock.jump(60_000);
        node.advanceTime(2_000);
        assertEquals(List.of("due"), client.consume(last));
        assertEquals(List.of("due"), consume(queue("0.0")));
    }

    @Test
    void noRouteIsSavedBeforeFeatureLevel7() {
        node.setFeatureLevel(FeatureLevel.BASE);
        assertFails(JmsError.UNSUPPORTED, () -> client.putRoute("r copy queue://IN queue://A"));
        client.open(vendor(queue("Consumer.A.VirtualTopic.X")));
        assertFalse(node.hasRows(Table.ROUTE));
        assertTrue(node.hasRows(Table.SOURCES), "A master of level 6 needs this row");
    }

    /**
     * Never rewrite the fixture after a release. {@code -Djms.routeFixture=FILE} writes a new one.
     */
    @Test
    void opensTheRoutesOfFeatureLevel7() throws IOException {
        client.putRoute("large forward queue://IN queue://A,topic://Orders.EU n > 1");
        client.putRoute("virtual copy topic://Orders.> queue://VTC.*.{name}");
        client.close(client.open(queue("VTC.A.Orders.EU")));
        if (System.getProperty("jms.routeFixture") != null) {
            Files.write(Path.of(System.getProperty("jms.routeFixture")), node.encodedLog());
        }
        for (List<String> log : List.of(node.encodedLog(), LogFixtures.read("routes-7.base64"))) {
            ModelClient resumed = LogFixtures.restore(log).connect();
            resumed.send(numbered(IN, 1), numbered(IN, 2));
            assertEquals(
                    List.of(List.of("m1"), List.of("m2"), List.of("m2")),
                    Stream.of(IN, A, queue("VTC.A.Orders.EU"))
                            .map(each -> resumed.consume(resumed.open(each)))
                            .toList());
        }
    }
}
