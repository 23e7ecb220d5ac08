package io.waystation.jmstests.differential;

import static io.waystation.jmstests.differential.Program.MAIN;

import io.waystation.jmstests.differential.Step.Body;
import io.waystation.jmstests.differential.Step.Event;
import io.waystation.jmstests.differential.Step.Mode;

import java.util.Collections;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** The programs that show the {@link KnownDifferences}. */
final class Examples {
    private Examples() {}

    /** Returns a program that sends one message with these fields, and receives it. */
    static Consumer<Program> roundTrip(Map<String, Object> fields) {
        return program -> {
            String queue = program.newQueue();
            program.send(queue, fields);
            program.receive(program.subscribe(MAIN, queue));
        };
    }

    static Consumer<Program> sendTo(String address, Map<String, Object> fields) {
        return program -> program.send(address.formatted(program.name), fields);
    }

    static Consumer<Program> subscribeTo(String address, Map<String, String> options) {
        return program -> program.subscribe(MAIN, address.formatted(program.name), options);
    }

    static void compositeSend(Program program) {
        String queue = program.newQueue();
        program.send(queue + "," + program.newTopic());
        program.drainQueue(queue);
    }

    static void returnedMessage(Program program) {
        String queue = program.newQueue();
        if (program.protocol == Protocol.STOMP) {
            // Classic marks the returned messages of a queue.
            String client = program.connect(Brokers.ALICE, Mode.CLIENT);
            String topic = program.newTopic();
            Map<String, String> durable = Map.of("durable", "durable");
            String first = program.subscribe(client, topic, durable);
            program.send(topic);
            program.receive(first);
            program.add(new Step.Close(first));
            program.receive(program.subscribe(client, topic, durable), Event.HELD_AT_CLOSE);
            return;
        }
        program.send(queue);
        String client = program.connect(Brokers.ALICE, Mode.TRANSACTED);
        String consumer = program.subscribe(client, queue);
        program.receive(consumer);
        program.add(new Step.Rollback(client));
        program.receive(consumer, Event.ROLLED_BACK);
        program.add(new Step.Rollback(client));
        program.add(new Step.Close(consumer));
        program.receive(program.subscribe(MAIN, queue), Event.ROLLED_BACK, Event.ROLLED_BACK);
    }

    static void repeatedEnd(Program program, Event event, Function<String, Step> end) {
        String queue = program.newQueue();
        program.send(queue);
        program.send(queue);
        for (int i = 0; i < 3; i++) {
            String client = program.connect(Brokers.ALICE, Mode.INDIVIDUAL);
            Step receive =
                    new Step.Receive(
                            program.subscribe(client, queue), Collections.nCopies(i, event));
            program.add(receive);
            program.add(receive);
            program.add(end.apply(client));
        }
    }

    static void largeTransaction(Program program) {
        String topic = program.newTopic();
        String client = program.connect(Brokers.ALICE, Mode.TRANSACTED);
        program.send(client, topic, Body.LARGE, Map.of());
        String consumer = program.subscribe(MAIN, topic);
        program.add(new Step.Commit(client));
        program.drain(consumer, topic);
    }

    static void priorities(Program program) {
        String queue = program.newQueue();
        program.send(queue, Map.of("priority", 5));
        program.send(queue, Map.of("priority", 9));
        program.drainQueue(queue);
    }

    static void passedMessage(Program program) {
        String queue = program.newQueue();
        program.send(queue);
        program.send(queue, Map.of("color", "red"));
        String client = program.connect(Brokers.ALICE, Mode.CLIENT);
        program.receive(program.subscribe(client, queue, Map.of("selector", "color = 'red'")));
        program.add(new Step.Disconnect(client));
        program.drainQueue(queue);
    }

    static void browsedTransaction(Program program) {
        String queue = program.newQueue();
        program.send(queue);
        String client =
                program.connect(Brokers.ALICE, Mode.TRANSACTED, "jms.transactedIndividualAck=true");
        program.receive(program.subscribe(client, queue));
        program.add(new Step.Browse(MAIN, queue, ""));
    }

    static void deadLetter(Program program) {
        String queue = program.newQueue();
        reject(program, queue, Map.of("ttl", 3_600_000));
        program.receive(program.subscribe(MAIN, queue.replace("/queue/", "/queue/DLQ.")));
    }

    /** Returns a program that looks for a rejected message in a shared dead-letter queue. */
    static Consumer<Program> deadLetterIn(String letters, boolean isPersistent) {
        return program -> {
            reject(
                    program,
                    "/queue/PLAIN." + program.name,
                    Map.of("persistent", isPersistent, "correlation-id", program.name));
            drainShared(program, letters, isPersistent);
        };
    }

    static void expiredMessage(Program program) {
        String queue = "/queue/PLAIN." + program.name;
        program.send(queue, Map.of("ttl", Application.EXPIRED, "correlation-id", program.name));
        program.drainQueue(queue);
        program.receive(subscribeToOwn(program, "/queue/ActiveMQ.DLQ,/queue/WAYSTATION.EXPIRED"));
    }

    static void nack(Program program) {
        String queue = program.newQueue();
        reject(program, queue, Map.of());
        program.drainQueue(queue);
    }

    static void arithmetic(Program program) {
        String topic = program.newTopic();
        program.subscribe(MAIN, topic, Map.of("selector", "amount / 2 = 50"));
        program.send(topic, Map.of("amount", 7));
    }

    static void frameAfterError(Program program) {
        program.add(new Step.Unsubscribe(MAIN, "unknown"));
        program.send(program.newQueue());
    }

    private static void reject(Program program, String queue, Map<String, Object> fields) {
        String label = program.send(queue, fields);
        boolean isOpenWire = program.protocol == Protocol.OPENWIRE;
        String client =
                isOpenWire
                        ? program.connect(
                                Brokers.ALICE,
                                Mode.TRANSACTED,
                                "jms.redeliveryPolicy.maximumRedeliveries=0")
                        : program.connect(Brokers.ALICE, Mode.INDIVIDUAL);
        String consumer = program.subscribe(client, queue);
        program.receive(consumer);
        program.add(isOpenWire ? new Step.Rollback(client) : new Step.Reject(consumer, label));
        program.add(new Step.Disconnect(client));
    }

    private static String subscribeToOwn(Program program, String queue) {
        return program.subscribe(
                MAIN, queue, Map.of("selector", "JMSCorrelationID = '" + program.name + "'"));
    }

    private static void drainShared(Program program, String queue, boolean isPersistent) {
        String consumer = subscribeToOwn(program, queue);
        Map<String, Object> fields =
                Map.of("persistent", isPersistent, "correlation-id", program.name);
        String sentinel = program.send(MAIN, queue, Body.TEXT, fields).label();
        program.add(new Step.Drain(consumer, sentinel, Map.of(), true));
    }
}
