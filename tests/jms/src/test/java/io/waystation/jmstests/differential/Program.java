package io.waystation.jmstests.differential;

import io.waystation.jmstests.differential.Step.Body;
import io.waystation.jmstests.differential.Step.Event;
import io.waystation.jmstests.differential.Step.Mode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A list of steps, with the means to write it. Its name is part of all its destinations. */
final class Program {
    /** The client that every program begins with. It may do everything. */
    static final String MAIN = "main";

    /** The property by which a sentinel passes each selector. */
    static final String LAST = "last";

    final Protocol protocol;
    final String name;
    final List<Step> steps = new ArrayList<>();

    /** The fields of all messages. A broker orders only messages that agree in them. */
    final Map<String, Object> commonFields = new TreeMap<>(Map.of("persistent", true));

    private int names;

    Program(Protocol protocol, String name) {
        this.protocol = protocol;
        this.name = protocol.id() + "-" + name;
        add(new Step.Connect(MAIN, Brokers.ALICE, Mode.AUTO, List.of()));
    }

    static Program generate(Protocol protocol, int seed) {
        // Neighbouring seeds would begin with similar numbers.
        Random random = new Random(new Random(seed).nextLong());
        Program program = new Program(protocol, Integer.toString(seed));
        program.commonFields.put("persistent", random.nextInt(4) > 0);
        if (random.nextBoolean()) {
            program.commonFields.put("priority", random.nextInt(10));
        }
        Choices choices = new Choices(protocol, random);
        new Walk(program, choices).write();
        new Episodes(program, choices).write();
        return program;
    }

    void add(Step step) {
        steps.add(step);
    }

    String newName(String kind) {
        return kind + ++names;
    }

    /** Returns a queue that both users may use. */
    String newQueue() {
        return "/queue/OPEN." + name + "." + newName("q");
    }

    String newTopic() {
        return "/topic/OPEN." + name + "." + newName("t");
    }

    String connect(String user, Mode mode, String... options) {
        String client = newName("client");
        add(new Step.Connect(client, user, mode, List.of(options)));
        return client;
    }

    String subscribe(String client, String address) {
        return subscribe(client, address, Map.of());
    }

    String subscribe(String client, String address, Map<String, String> options) {
        String consumer = newName("c");
        add(new Step.Subscribe(client, consumer, address, new TreeMap<>(options)));
        return consumer;
    }

    /** Sends a text from the main client, and returns its label. */
    String send(String address) {
        return send(address, Map.of());
    }

    String send(String address, Map<String, Object> fields) {
        return send(MAIN, address, Body.TEXT, fields).label();
    }

    Step.Send send(String client, String address, Body body, Map<String, Object> fields) {
        Map<String, Object> all = new TreeMap<>(commonFields);
        all.putAll(fields);
        Step.Send send = new Step.Send(client, address, newName("m"), body, all);
        add(send);
        return send;
    }

    void receive(String consumer, Event... history) {
        add(new Step.Receive(consumer, List.of(history)));
    }

    /** Sends a sentinel, and receives everything up to it. */
    void drain(String consumer, String address) {
        drain(consumer, address, Map.of(), true);
    }

    void drain(
            String consumer,
            String address,
            Map<String, List<Event>> histories,
            boolean isOrdered) {
        add(new Step.Drain(consumer, send(address, Map.of(LAST, "yes")), histories, isOrdered));
    }

    /** Shows what is left in a queue that has no consumer. */
    void drainQueue(String address) {
        drainQueue(address, Map.of(), true);
    }

    void drainQueue(String address, Map<String, List<Event>> histories, boolean isOrdered) {
        String consumer = subscribe(MAIN, address);
        drain(consumer, address, histories, isOrdered);
        add(new Step.Close(consumer));
    }
}
