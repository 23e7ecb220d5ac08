package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.BODY;
import static io.waystation.wire.jms.JmsField.BYTES;
import static io.waystation.wire.jms.JmsField.CONSUMER;
import static io.waystation.wire.jms.JmsField.CORRELATION_ID;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.CURSOR;
import static io.waystation.wire.jms.JmsField.DELIVERY_COUNT;
import static io.waystation.wire.jms.JmsField.DELIVERY_ID;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.DRAIN;
import static io.waystation.wire.jms.JmsField.EXPIRATION;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.LAST_DELIVERY;
import static io.waystation.wire.jms.JmsField.MESSAGE_ID;
import static io.waystation.wire.jms.JmsField.PRIORITY;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.SELECTOR;
import static io.waystation.wire.jms.JmsField.XID;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.format.Pins;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.jms.session.TailMessages;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.store.PinLists;
import io.waystation.simulation.Seeds;
import io.waystation.simulation.jms.QueueModel.Copy;
import io.waystation.simulation.jms.QueueModel.Filter;
import io.waystation.simulation.jms.QueueModel.Sent;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs random operations through crashes, and compares every delivery, its count, every browsed
 * page and the pinned payloads with {@link QueueModel}. Each seed runs with single rows, with runs,
 * and with an upgrade between them. {@code -Djms.seeds} sets the number of seeds.
 */
@Tag("simulation")
final class JmsRunsModelTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("QUEUE");
    private static final JmsAddress UNREAD = JmsAddress.queue("UNREAD");
    private static final JmsAddress TOPIC = JmsAddress.topic("TOPIC");
    private static final int STEPS = 60;

    /** Messages expire at multiples of this time, and no step begins shortly before one. */
    private static final long EXPIRY_PERIOD_MS = 4_000;

    private static final long STEP_MS_MAX = 2_000;

    @Test
    void theBrokerAgreesWithTheModel() {
        int seeds =
                Integer.getInteger("jms.seeds", Boolean.getBoolean("waystation.full") ? 200 : 8);
        List<Boolean> hadRuns = Seeds.run(seeds, seed -> new Run(seed).run());
        assertTrue(hadRuns.contains(true));
    }

    private static final class Run {

        final SplittableRandom random;
        final JmsNode node;
        final ModelClient operator;
        final QueueModel queue = new QueueModel();
        final QueueModel unread = new QueueModel();
        final List<QueueModel> subscriptions = List.of(new QueueModel(), new QueueModel());
        final List<Reader> readers = new ArrayList<>();
        final List<Branch> prepared = new ArrayList<>();
        int sent;
        long lastBranch;
        boolean hadRuns;

        record Branch(JmsFields request, QueueModel source, List<Copy> copies) {}

        Run(long seed) {

            random = new SplittableRandom(seed);
            node = JmsNode.withReliableDisk(seed);
            operator = node.connect();
            operator.putPolicy(
                    ">", Map.of("backoffInitialMs", 0L, "deliveriesMax", 0L, "expiryQueue", ""));
            operator.configure(UNREAD, "messagesMax", 0L);
            readers.add(new Reader(queue, Filter.ALL));
            readers.add(new Reader(queue, byCorrelationId()));
            readers.add(new Reader(queue, byProperty()));
            subscriptions.forEach(each -> readers.add(new Reader(each, Filter.ALL)));
        }

        boolean run() {
            for (int step = 0; step < STEPS; step++) {
                beginStep();
                step();
                hadRuns |= node.hasRows(Table.RUN);
            }
            verifyWithoutConsumers();
            verifyACopyOfTheLog();
            drain();
            return hadRuns;
        }

        private void beginStep() {
            long untilExpiryMs = EXPIRY_PERIOD_MS - node.clock.wallMs() % EXPIRY_PERIOD_MS;
            if (untilExpiryMs < STEP_MS_MAX) {
                node.advanceTime(untilExpiryMs);
            }
            models().forEach(model -> model.expire(node.clock.wallMs()));
            for (ModelClient client : node.clients) {
                var _ = client.start(JmsOperation.HEARTBEAT, new JmsFields());
            }
        }

        private void step() {
            Reader reader = readers.get(random.nextInt(readers.size()));
            switch (random.nextInt(24)) {
                case 0, 1, 2 -> send(QUEUE, List.of(queue));
                case 3 -> send(TOPIC, subscriptions);
                case 4 -> send(UNREAD, List.of(unread));
                case 5 -> IntStream.range(0, 5).forEach(_ -> sendOne());
                case 6, 7, 8, 9, 10 -> reader.receive(1 + random.nextInt(150));
                case 11, 12, 13 ->
                        reader.settle(
                                random.nextBoolean()
                                        ? JmsOperation.ACKNOWLEDGE
                                        : JmsOperation.COMMIT);
                case 14 -> reader.settle(JmsOperation.ROLLBACK);
                case 15 -> reader.giveBack();
                case 16 -> reader.prepare();
                case 17 -> completeBranch();
                case 18 -> reader.replace();
                case 19 -> purge();
                case 20 -> deleteAndUndelete();
                case 21 -> node.trim();
                case 22 -> node.advanceTime(STEP_MS_MAX);
                default -> {
                    Filter filter = anyFilter();
                    assertEquals(texts(queue.available(filter)), browse(operator, QUEUE, filter));
                }
            }
        }

        /** Executes a request, during or after which the master may crash. */
        private void call(ModelClient client, JmsOperation operation, JmsFields request) {
            CompletableFuture<JmsFields> response = client.start(operation, request);
            if (random.nextInt(8) == 0) {
                node.advanceTime(random.nextInt(20));
                node.crash();
            }
            node.await(response::isDone);
            response.join();
        }

        private void sendOne() {
            call(operator, JmsOperation.SEND, messages(envelope(QUEUE, List.of(queue), 4)));
        }

        private void send(JmsAddress destination, List<QueueModel> targets) {
            boolean hasPriorities = random.nextInt(3) == 0;
            JmsFields[] envelopes = new JmsFields[1 + random.nextInt(150)];
            for (int i = 0; i < envelopes.length; i++) {
                envelopes[i] =
                        envelope(destination, targets, hasPriorities ? random.nextInt(3, 6) : 4);
            }
            call(
                    operator,
                    random.nextBoolean() ? JmsOperation.SEND : JmsOperation.COMMIT,
                    messages(envelopes));
        }

        private JmsFields envelope(JmsAddress destination, List<QueueModel> targets, int priority) {
            long period = node.clock.wallMs() / EXPIRY_PERIOD_MS + random.nextInt(1, 4);
            Sent next =
                    new Sent(
                            sent++,
                            priority,
                            random.nextInt(20) == 0 ? random.nextInt(1, 4) : 0,
                            random.nextBoolean() ? "c" + 40 * random.nextInt(5) : null,
                            random.nextInt(6) == 0 ? period * EXPIRY_PERIOD_MS : 0);
            targets.forEach(target -> target.add(next));
            Map<String, Object> properties = new HashMap<>(Map.of("rest", next.number() % 3));
            if (next.group() != 0) {
                properties.put("JMSXGroupID", "g" + next.group());
            }
            return message(destination, String.valueOf(next.number()))
                    .with(MESSAGE_ID, "ID:" + next.number())
                    .with(PRIORITY, priority)
                    .with(CORRELATION_ID, next.correlationId())
                    .with(EXPIRATION, next.expiresAtMs())
                    .with(PROPERTIES, properties);
        }

        private Filter anyFilter() {
            int number = random.nextInt(sent + 1);
            return switch (random.nextInt(4)) {
                case 0 -> Filter.ALL;
                case 1 -> byCorrelationId();
                case 2 -> byProperty();
                default ->
                        new Filter(
                                "JMSMessageID = 'ID:" + number + "'",
                                each -> each.number() == number);
            };
        }

        private Filter byCorrelationId() {
            String id = "c" + 40 * random.nextInt(5);
            return new Filter(
                    "JMSCorrelationID = '" + id + "'", each -> id.equals(each.correlationId()));
        }

        private Filter byProperty() {
            int rest = random.nextInt(3);
            return new Filter("rest = " + rest, each -> each.number() % 3 == rest);
        }

        private void completeBranch() {
            if (prepared.isEmpty()) {
                return;
            }
            Branch branch = prepared.removeFirst();
            if (random.nextBoolean()) {
                call(operator, JmsOperation.XA_COMMIT, branch.request);
                branch.source.remove(branch.copies);
            } else {
                call(operator, JmsOperation.XA_ROLLBACK, branch.request);
                branch.source.fail(branch.copies);
            }
        }

        private void purge() {
            Filter filter = anyFilter();
            operator.transfer(
                    JmsCommand.PURGE, fields(DESTINATION, QUEUE).with(SELECTOR, filter.selector()));
            queue.remove(queue.available(filter));
        }

        private void deleteAndUndelete() {
            operator.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, UNREAD));
            if (random.nextBoolean()) {
                send(UNREAD, List.of(unread));
            }
            operator.manage(
                    JmsCommand.UNDELETE,
                    fields(PROPERTIES, deletions().getFirst().get(PROPERTIES)));
            node.await(() -> deletions().isEmpty());
            assertEquals(texts(unread.available(Filter.ALL)), browse(operator, UNREAD, Filter.ALL));
        }

        private List<JmsFields> deletions() {
            return operator.manage(JmsCommand.LIST_DELETED, new JmsFields()).get(ITEMS);
        }

        private List<String> browse(ModelClient client, JmsAddress address, Filter filter) {
            List<String> found = new ArrayList<>();
            JmsFields request =
                    fields(DESTINATION, address)
                            .with(SELECTOR, filter.selector())
                            .with(COUNT, random.nextInt(40, 200));
            do {
                JmsFields page = client.call(JmsOperation.BROWSE, request);
                found.addAll(deliveries(page.get(ITEMS)));
                request.with(CURSOR, page.find(CURSOR));
            } while (request.has(CURSOR));
            return found;
        }

        /** Everything expires without a consumer's help, and the pins name exactly the rest. */
        private void verifyWithoutConsumers() {
            node.advanceTime(3 * EXPIRY_PERIOD_MS + STEP_MS_MAX);
            beginStep();
            assertEquals(queue.all().count(), operator.attribute(QUEUE, "depth"));
            assertEquals(unread.all().count(), operator.attribute(UNREAD, "depth"));
            assertEquals(
                    new TreeSet<>(
                            models().flatMap(QueueModel::all)
                                    .map(copy -> copy.sent.number())
                                    .toList()),
                    new TreeSet<>(pinned().stream().map(this::numberAt).toList()));
        }

        private List<Long> pinned() {
            List<Long> positions = new ArrayList<>();
            PinLists lists = Pins.lists().getFirst();
            node.store
                    .state()
                    .scan(
                            Table.PAYLOAD.key(),
                            Table.PAYLOAD.key(),
                            (key, value) -> positions.add(new Row(key, value).keyPart(0)));
            node.store
                    .state()
                    .scan(
                            lists.prefix(),
                            lists.prefix(),
                            (_, value) ->
                                    positions.addAll(
                                            LongStream.of(lists.positions(value))
                                                    .boxed()
                                                    .toList()));
            return positions;
        }

        private int numberAt(long position) {
            return numberOf(
                    JmsFields.decode(JmsLog.readPayload(node.store.finder()::entryAt, position)));
        }

        /** A mirror and a backup are such copies, and the quarantine reads one. */
        private void verifyACopyOfTheLog() {
            JmsNode copy = JmsNode.withReliableDisk(1);
            copy.load(node.encodedLog());
            ModelClient client = copy.connect();
            Filter filter = anyFilter();
            assertEquals(texts(queue.available(filter)), browse(client, QUEUE, filter));
            assertEquals(texts(unread.available(Filter.ALL)), browse(client, UNREAD, Filter.ALL));
            TailMessages tail = new TailMessages(_ -> null);
            assertEquals(
                    sent,
                    node.committed.records().stream()
                            .mapToInt(record -> tail.next(record).size())
                            .sum());
        }

        private void drain() {
            while (!prepared.isEmpty()) {
                completeBranch();
            }
            readers.forEach(Reader::replace);
            readers.add(new Reader(unread, Filter.ALL));
            for (Reader reader : readers) {
                beginStep();
                reader.receive(Integer.MAX_VALUE / 2);
                reader.settle(JmsOperation.ACKNOWLEDGE, new ArrayList<>(reader.held.keySet()));
            }
            assertEquals(List.of(), models().flatMap(QueueModel::all).toList());
            node.assertEmpty();
        }

        private Stream<QueueModel> models() {
            return Stream.concat(Stream.of(queue, unread), subscriptions.stream());
        }

        /** A consumer with a connection of its own, which settles its messages late or never. */
        private final class Reader {
            final QueueModel source;
            final Filter filter;
            final Map<Long, Copy> held = new LinkedHashMap<>();
            ModelClient client;
            long consumer;

            Reader(QueueModel source, Filter filter) {
                this.source = source;
                this.filter = filter;
                open();
            }

            private void open() {
                client = node.connect();
                int index = subscriptions.indexOf(source);
                consumer =
                        index >= 0
                                ? client.subscribe(TOPIC, "s" + index)
                                : client.open(
                                        fields(DESTINATION, source == queue ? QUEUE : UNREAD)
                                                .with(SELECTOR, filter.selector()));
            }

            /** A crash makes the client repeat its grant, so it may get more than it asked for. */
            void receive(int count) {
                List<Copy> expected = source.receivable(this, filter);
                client.received.clear();
                call(
                        client,
                        JmsOperation.FLOW,
                        fields(CONSUMER, consumer)
                                .with(COUNT, count)
                                .with(BYTES, Long.MAX_VALUE)
                                .with(DRAIN, true));
                int size =
                        Math.clamp(
                                client.received.size(),
                                Math.min(count, expected.size()),
                                expected.size());
                assertEquals(texts(expected.subList(0, size)), deliveries(client.received));
                for (int i = 0; i < size; i++) {
                    expected.get(i).holder = this;
                    held.put(client.received.get(i).get(DELIVERY_ID), expected.get(i));
                }
            }

            void settle(JmsOperation operation) {
                settle(operation, some());
            }

            void settle(JmsOperation operation, List<Long> ids) {
                call(client, operation, fields(DELIVERY_IDS, array(ids)));
                if (operation == JmsOperation.ROLLBACK) {
                    source.fail(take(ids));
                } else {
                    source.remove(take(ids));
                }
            }

            void giveBack() {
                List<Long> unseen =
                        held.keySet().stream().skip(random.nextInt(held.size() + 1)).toList();
                if (!unseen.isEmpty()) {
                    call(
                            client,
                            JmsOperation.RECALL,
                            fields(CONSUMER, consumer).with(LAST_DELIVERY, unseen.getFirst() - 1));
                    take(unseen).forEach(copy -> copy.holder = null);
                }
            }

            /** Leaves out groups, because whose they are in a branch depends on the last crash. */
            void prepare() {
                List<Long> ids =
                        some().stream().filter(id -> held.get(id).sent.group() == 0).toList();
                byte[] xid =
                        ByteBuffer.allocate(13)
                                .putInt(1)
                                .put((byte) 8)
                                .putLong(++lastBranch)
                                .array();
                Branch branch =
                        new Branch(
                                fields(XID, xid).with(DELIVERY_IDS, array(ids)), source, take(ids));
                call(client, JmsOperation.XA_START, branch.request);
                call(client, JmsOperation.XA_END, branch.request);
                call(client, JmsOperation.XA_PREPARE, branch.request);
                branch.copies.forEach(copy -> copy.holder = branch);
                prepared.add(branch);
            }

            /** Ends the connection, which fails whatever the broker knows it to hold. */
            void replace() {
                client.call(JmsOperation.DISCONNECT, new JmsFields());
                node.clients.remove(client);
                source.fail(take(new ArrayList<>(held.keySet())));
                open();
            }

            private List<Long> some() {
                int percent = List.of(10, 90, 100).get(random.nextInt(3));
                return held.keySet().stream().filter(_ -> random.nextInt(100) < percent).toList();
            }

            private List<Copy> take(List<Long> ids) {
                return ids.stream().map(held::remove).toList();
            }
        }
    }

    private static long[] array(List<Long> ids) {
        return ids.stream().mapToLong(id -> id).toArray();
    }

    private static int numberOf(JmsFields envelope) {
        return Integer.parseInt(new String(envelope.get(BODY), StandardCharsets.UTF_8));
    }

    private static List<String> texts(List<Copy> copies) {
        return copies.stream().map(Copy::toString).toList();
    }

    private static List<String> deliveries(List<JmsFields> items) {
        List<String> bodies = bodies(items);
        return IntStream.range(0, items.size())
                .mapToObj(i -> bodies.get(i) + " delivery " + items.get(i).get(DELIVERY_COUNT))
                .toList();
    }
}
