package io.waystation.jmstests.differential;

import static io.waystation.jmstests.differential.Program.MAIN;

import io.waystation.jmstests.differential.Step.Body;
import io.waystation.jmstests.differential.Step.Event;
import io.waystation.jmstests.differential.Step.Mode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Writes the second part of a program: features whose result is determined only in a certain order
 * of steps, such as those of competing consumers. Each episode has its own destinations.
 */
final class Episodes {
    private static final String GROUP = "JMSXGroupID";

    private final Program program;
    private final Choices choose;

    Episodes(Program program, Choices choose) {
        this.program = program;
        this.choose = choose;
    }

    void write() {
        List<Runnable> episodes =
                new ArrayList<>(
                        List.of(
                                this::selector,
                                this::selector,
                                this::groups,
                                this::delay,
                                this::requestAndReply,
                                this::severalQueues,
                                this::permission,
                                this::mistake));
        if (program.protocol != Protocol.AMQP) {
            episodes.add(this::preferredConsumer);
        }
        if (program.protocol != Protocol.STOMP) {
            episodes.addAll(List.of(this::poison, this::pullingWorkers));
        }
        for (int i = 0; i < 3; i++) {
            episodes.remove(choose.below(episodes.size())).run();
        }
    }

    private void selector() {
        String address = choose.oneIn(2) ? program.newQueue() : program.newTopic();
        String selector = new Model.Selector(choose.selector(2), _ -> true).written();
        String consumer = program.subscribe(MAIN, address, Map.of("selector", selector));
        for (int i = 0; i < 6; i++) {
            program.send(address, choose.fields());
        }
        program.drain(consumer, address);
        program.add(new Step.Close(consumer));
    }

    /** Groups stay with their consumer when another one opens, and move when it closes. */
    private void groups() {
        String queue = program.newQueue();
        String client = program.connect(choose.user(), Mode.AUTO);
        String first = program.subscribe(client, queue);
        List<String> groups = List.of("a", "b", "c").subList(0, 1 + choose.below(3));
        for (String group : groups) {
            program.send(queue, Map.of(GROUP, group));
            program.receive(first);
        }
        String second = program.subscribe(MAIN, queue);
        // Classic assigns a group anew at the sequence number 1.
        for (int i = 2; i < 6; i++) {
            program.send(queue, Map.of(GROUP, choose.of(groups), "JMSXGroupSeq", i));
            program.receive(first);
        }
        program.add(choose.oneIn(2) ? new Step.Close(first) : new Step.Disconnect(client));
        program.send(queue, Map.of(GROUP, choose.of(groups)));
        program.drain(second, queue);
    }

    /** An exclusive consumer, or one with a priority, gets everything until it closes. */
    private void preferredConsumer() {
        String queue = program.newQueue();
        String ordinary = program.subscribe(MAIN, queue);
        String client = program.connect(choose.user(), Mode.AUTO);
        String preferred =
                program.subscribe(
                        client,
                        queue,
                        choose.oneIn(2) ? Map.of("exclusive", "true") : Map.of("priority", "5"));
        program.send(queue);
        program.send(queue);
        program.drain(preferred, queue);
        program.add(choose.oneIn(2) ? new Step.Close(preferred) : new Step.Disconnect(client));
        program.drain(ordinary, queue);
    }

    /** Without a prefetch, the program decides which worker gets a message. */
    private void pullingWorkers() {
        String queue = program.newQueue();
        List<String> workers = new ArrayList<>();
        String client = program.connect(choose.user(), Mode.AUTO, "jms.prefetchPolicy.all=0");
        for (int i = 0; i < 2; i++) {
            workers.add(program.subscribe(client, queue));
            program.send(queue);
            program.send(queue);
        }
        for (int i = 0; i < 3; i++) {
            program.receive(choose.of(workers));
        }
        program.drainQueue(queue);
    }

    private void delay() {
        String address = choose.oneIn(2) ? program.newQueue() : program.newTopic();
        String consumer = program.subscribe(MAIN, address);
        Map<String, Object> fields = choose.fields();
        fields.put(
                program.protocol == Protocol.AMQP && choose.oneIn(2) ? "delay" : Application.DELAY,
                200L);
        program.send(address, fields);
        program.receive(consumer);
        program.drain(consumer, address);
    }

    private void requestAndReply() {
        String requests = program.newQueue();
        String replies = choose.of("/temp-queue/", "/temp-topic/") + "replies";
        String service = program.connect(Brokers.BOB, Mode.AUTO);
        String inbox = program.subscribe(MAIN, replies);
        String request = program.send(requests, Map.of("reply-to", replies));
        program.receive(program.subscribe(service, requests));
        program.send(service, "reply:" + request, choose.body(), choose.fields());
        program.drain(inbox, replies);
    }

    private void severalQueues() {
        String prefix = program.newQueue();
        List<String> queues = List.of(prefix + ".A", prefix + ".B");
        program.send(queues.getFirst());
        String consumer =
                program.subscribe(
                        MAIN, choose.of(prefix + ".*", prefix + ".>", String.join(",", queues)));
        for (int i = 0; i < 3; i++) {
            program.send(choose.of(queues));
        }
        program.add(new Step.Collect(consumer, 4));
        program.add(new Step.Close(consumer));
        program.drainQueue(choose.of(queues));
    }

    /** The client's redelivery policy gives up. */
    private void poison() {
        String queue = program.newQueue();
        int redeliveries = choose.below(3);
        String client =
                program.connect(
                        choose.user(),
                        Mode.TRANSACTED,
                        (program.protocol == Protocol.AMQP
                                        ? "jms.redeliveryPolicy.maxRedeliveries="
                                        : "jms.redeliveryPolicy.maximumRedeliveries=")
                                + redeliveries,
                        "jms.prefetchPolicy.all=" + choose.of(1, 1_000));
        Map<String, Object> fields = choose.fields();
        fields.put("persistent", true);
        program.send(MAIN, queue, choose.body(), fields);
        String consumer = program.subscribe(client, queue);
        for (int i = 0; i <= redeliveries; i++) {
            program.add(new Step.Receive(consumer, Collections.nCopies(i, Event.ROLLED_BACK)));
            program.add(new Step.Rollback(client));
        }
        program.drain(consumer, queue);
        program.add(new Step.Commit(client));
        program.add(new Step.Disconnect(client));
        program.receive(program.subscribe(MAIN, queue.replace("/queue/", "/queue/DLQ.")));
        program.drainQueue(queue);
    }

    /** Bob may only read below READ, only write below WRITE, and do neither below CLOSED. */
    private void permission() {
        String kind = choose.of("/queue/", "/topic/");
        String address = kind + choose.of("READ.", "WRITE.", "CLOSED.") + program.name + ".p";
        String client = program.connect(Brokers.BOB, Mode.AUTO);
        if (choose.oneIn(2)) {
            program.subscribe(client, address);
            return;
        }
        String consumer = program.subscribe(MAIN, address);
        program.send(client, address, Body.TEXT, Map.of());
        program.drain(consumer, address);
    }

    private void mistake() {
        switch (choose.below(4)) {
            case 0 -> program.connect(Brokers.STRANGER, Mode.AUTO);
            case 1 -> program.add(new Step.Connect(MAIN, Brokers.ALICE, Mode.AUTO, List.of()));
            case 2 ->
                    program.add(
                            new Step.Unsubscribe(
                                    program.connect(choose.user(), Mode.AUTO), "unknown"));
            default ->
                    program.subscribe(
                            program.connect(choose.user(), Mode.AUTO),
                            program.newQueue(),
                            Map.of("selector", choose.of("color =", "color LIKE 7", "(a")));
        }
    }
}
