package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.ATTEMPT;
import static io.waystation.wire.jms.JmsField.BYTES;
import static io.waystation.wire.jms.JmsField.CONNECTION;
import static io.waystation.wire.jms.JmsField.CONSUMER;
import static io.waystation.wire.jms.JmsField.CONTINUATION;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.DELIVERY_ID;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.DRAIN;
import static io.waystation.wire.jms.JmsField.EPOCH;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.LAST_DELIVERY;
import static io.waystation.wire.jms.JmsField.MESSAGE;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.SEQUENCE;
import static io.waystation.wire.jms.JmsOperation.ACKNOWLEDGE;
import static io.waystation.wire.jms.JmsOperation.CONNECT;
import static io.waystation.wire.jms.JmsOperation.FLOW;
import static io.waystation.wire.jms.JmsOperation.MANAGE;
import static io.waystation.wire.jms.JmsOperation.OPEN_CONSUMER;
import static io.waystation.wire.jms.JmsOperation.SEND;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.JmsService;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.request.ClientLink;
import io.waystation.broker.jms.request.JmsRequest;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.FullDestination;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsFigures;
import io.waystation.wire.jms.JmsOperation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A simulated JMS client that follows the protocol's failover rules. Its socket drops in-flight
 * requests and responses when it is closed.
 */
final class ModelClient {
    private static final long LATENCY_NS = 2_000_000;

    long epoch;
    long latencyNs = LATENCY_NS;
    private final JmsNode node;
    private final String id;
    private final Long holder;
    Caller caller;
    private final List<Pending> unanswered = new ArrayList<>();
    final List<JmsFields> received = new ArrayList<>();
    private Socket socket;
    private long attempt;
    long sequence;
    long confirmedSequence;
    long lastDelivery;
    private long lastConsumer;
    private long offlineUntilNs;
    private boolean isKilled;

    /** Until this time, the socket accepts no deliveries. */
    long fullUntilNs;

    /** How often the broker has considered a delivery to this client. */
    int socketChecks;

    private record Pending(
            JmsOperation operation, JmsFields request, CompletableFuture<JmsFields> response) {}

    ModelClient(JmsNode node, String id, Caller caller) {
        this(node, id, caller, null);
    }

    /** With a holder, creates a gateway for a client that redelivers by itself. */
    ModelClient(JmsNode node, String id, Caller caller, Long holder) {
        this.holder = holder;
        this.node = node;
        this.id = id;
        this.caller = caller;
        reconnect();
    }

    CompletableFuture<JmsFields> start(JmsOperation operation, JmsFields request) {
        JmsFields copy =
                JmsFields.decode(request.encode())
                        .with(SEQUENCE, operation.isSequenced() ? ++sequence : null);
        Pending pending = new Pending(operation, copy, new CompletableFuture<>());
        unanswered.add(pending);
        if (socket.isConnected) {
            socket.transmit(pending);
        }
        return pending.response;
    }

    JmsFields call(JmsOperation operation, JmsFields request) {
        CompletableFuture<JmsFields> response = start(operation, request);
        node.await(response::isDone);
        if (response.isCompletedExceptionally()) {
            WireException error = (WireException) response.exceptionNow();
            throw error instanceof FullDestination full
                    ? new FullDestination(
                            JmsError.of(full.responseCode()), full.address(), full.getMessage())
                    : new WireException(error.responseCode(), error.getMessage());
        }
        return response.resultNow();
    }

    JmsFields manage(JmsCommand command, JmsFields request) {
        return call(MANAGE, request.with(NAME, command.name()));
    }

    void configure(JmsAddress destination, String setting, Object value) {
        manage(
                JmsCommand.PUT_DESTINATION,
                fields(DESTINATION, destination).with(PROPERTIES, Map.of(setting, value)));
    }

    void putPolicy(String pattern, Map<String, Object> settings) {
        Map<String, Object> arguments = new HashMap<>(settings);
        arguments.put("pattern", pattern);
        manage(JmsCommand.PUT_POLICY, fields(PROPERTIES, arguments));
    }

    /** Saves a route that is written as {@code NAME MODE FROM TO,TO}, and optionally a selector. */
    void putRoute(String route) {
        String[] words = (route + " ").split(" ", 5);
        manage(
                JmsCommand.PUT_ROUTE,
                fields(
                        PROPERTIES,
                        Map.of(
                                "name",
                                words[0],
                                "mode",
                                words[1],
                                "from",
                                words[2],
                                "to",
                                words[3],
                                "selector",
                                words[4])));
    }

    void deleteRoute(String name) {
        manage(JmsCommand.DELETE_ROUTE, fields(PROPERTIES, Map.of("name", name)));
    }

    /** Runs a purge, move or retry to its end, and returns the number of affected messages. */
    int transfer(JmsCommand command, JmsFields request) {
        int count = 0;
        do {
            JmsFields step = manage(command, request);
            count += step.get(COUNT);
            request.with(CONTINUATION, step.find(CONTINUATION));
        } while (request.has(CONTINUATION));
        return count;
    }

    Object attribute(JmsAddress destination, String name) {
        return manage(JmsCommand.LIST_DESTINATIONS, fields(DESTINATION, destination))
                .get(ITEMS)
                .getFirst()
                .get(PROPERTIES)
                .get(name);
    }

    void send(JmsFields... envelopes) {
        call(SEND, messages(envelopes));
    }

    long open(JmsAddress destination) {
        return open(fields(DESTINATION, destination));
    }

    /** Opens a consumer of a shared durable subscription. */
    long subscribe(JmsAddress topic, String name) {
        return open(
                fields(DESTINATION, topic)
                        .with(NAME, name)
                        .with(JmsField.DURABLE, true)
                        .with(JmsField.SHARED, true));
    }

    /** Opens many consumers without waiting for each, and returns the last. */
    long openMany(JmsAddress destination, int count) {
        for (int i = 1; i < count; i++) {
            var _ =
                    start(
                            OPEN_CONSUMER,
                            fields(DESTINATION, destination).with(CONSUMER, ++lastConsumer));
        }
        return open(destination);
    }

    void close(long consumer) {
        call(JmsOperation.CLOSE_CONSUMER, fields(CONSUMER, consumer));
    }

    JmsFigures figures(JmsAddress destination) {
        return JmsFigures.of(
                manage(JmsCommand.MEASURE_DESTINATIONS, fields(DESTINATION, destination))
                        .get(ITEMS)
                        .getFirst());
    }

    /** Returns the names on the first page of destinations. */
    List<String> destinations() {
        return manage(JmsCommand.LIST_DESTINATIONS, new JmsFields()).get(ITEMS).stream()
                .map(item -> item.get(DESTINATION).name())
                .toList();
    }

    long open(JmsFields request) {
        call(OPEN_CONSUMER, request.with(CONSUMER, ++lastConsumer));
        return lastConsumer;
    }

    /**
     * Receives up to {@code count} of the currently available messages, without acknowledging them.
     */
    List<JmsFields> receive(long consumer, int count) {
        received.clear();
        call(
                FLOW,
                fields(CONSUMER, consumer)
                        .with(COUNT, count)
                        .with(BYTES, Long.MAX_VALUE)
                        .with(DRAIN, true));
        return List.copyOf(received);
    }

    /** Grants credit that stays with the consumer, as a message listener does. */
    void listen(long consumer) {
        call(FLOW, fields(CONSUMER, consumer).with(COUNT, 100).with(BYTES, Long.MAX_VALUE));
    }

    /** Receives and acknowledges all available messages. */
    List<String> consume(long consumer) {
        List<JmsFields> deliveries = receive(consumer, Integer.MAX_VALUE);
        call(ACKNOWLEDGE, fields(DELIVERY_IDS, ids(deliveries)));
        return bodies(deliveries);
    }

    /** Consumes until a queue is empty, which can take a minute of redelivery pauses at most. */
    List<String> drain(long consumer, JmsAddress queue) {
        List<String> all = new ArrayList<>(consume(consumer));
        for (int second = 0; second < 60 && !attribute(queue, "depth").equals(0L); second++) {
            node.advanceTime(1_000);
            all.addAll(consume(consumer));
        }
        return all;
    }

    void dropSocket() {
        socket.close();
    }

    /** Ends the application. Its requests that are still in transit are lost. */
    void kill() {
        isKilled = true;
        node.clients.remove(this);
        dropSocket();
    }

    /** Returns the request that opens an acknowledgement socket for the current main socket. */
    JmsFields identity() {
        return fields(CONNECTION, id).with(ATTEMPT, attempt);
    }

    void disconnectFor(long ms) {
        offlineUntilNs = node.loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(ms);
        dropSocket();
    }

    private void reconnect() {
        if (isKilled) {
            return;
        }
        socket = new Socket();
        JmsFields request =
                fields(CONNECTION, id)
                        .with(JmsField.HOLDER, holder)
                        .with(JmsField.REDELIVERS, holder != null)
                        .with(ATTEMPT, ++attempt)
                        .with(EPOCH, epoch)
                        .with(SEQUENCE, confirmedSequence)
                        .with(LAST_DELIVERY, lastDelivery);
        socket.transmit(new Pending(CONNECT, request, new CompletableFuture<>()));
    }

    private final class Socket implements ClientLink {
        boolean isConnected;
        private boolean isOpen = true;

        void transmit(Pending pending) {
            JmsService.Response response =
                    new JmsService.Response() {
                        @Override
                        public void succeeded(JmsFields result) {
                            afterLatency(() -> onResponse(pending, result));
                        }

                        @Override
                        public void failed(WireException error) {
                            afterLatency(() -> onError(pending, error));
                        }
                    };
            afterLatency(() ->
                    node.service.submit(
                            new JmsRequest(this, caller, pending.operation, pending.request),
                            0,
                            response));
        }

        private void onResponse(Pending pending, JmsFields result) {
            unanswered.remove(pending);
            pending.response.complete(result);
            confirmedSequence = Math.max(confirmedSequence, pending.request.get(SEQUENCE, 0L));
            if (pending.operation == CONNECT) {
                epoch = result.get(EPOCH);
                isConnected = true;
                unanswered.forEach(this::transmit);
            }
        }

        private void onError(Pending pending, WireException error) {
            if (error.responseCode() == JmsError.RECONNECT.code()) {
                close();
            } else if (pending.operation == CONNECT) {
                throw error;
            } else {
                unanswered.remove(pending);
                pending.response.completeExceptionally(error);
            }
        }

        private void afterLatency(Runnable arrival) {
            node.loop.after(
                    latencyNs,
                    () -> {
                        if (isOpen) {
                            arrival.run();
                        }
                    });
        }

        @Override
        public void deliver(JmsFields deliveries) {
            afterLatency(() -> {
                for (JmsFields delivery : deliveries.get(ITEMS)) {
                    if (!delivery.has(MESSAGE) && delivery.has(DESTINATION)) {
                        continue; // It announces a temporary destination.
                    }
                    assertTrue(delivery.get(DELIVERY_ID) > lastDelivery, "delivery ids increase");
                    lastDelivery = delivery.get(DELIVERY_ID);
                    received.add(delivery);
                }
            });
        }

        @Override
        public boolean isWritable() {
            socketChecks++;
            return node.random.nextInt(500) > 0 && node.loop.nowNs() >= fullUntilNs;
        }

        @Override
        public void whenWritable(Runnable task) {
            node.loop.after(Math.max(1, fullUntilNs - node.loop.nowNs()), task);
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public void close() {
            if (isOpen) {
                isOpen = false;
                node.loop.after(
                        Math.max(LATENCY_NS, offlineUntilNs - node.loop.nowNs()),
                        ModelClient.this::reconnect);
            }
        }
    }
}
