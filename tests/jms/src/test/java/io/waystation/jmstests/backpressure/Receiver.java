package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.util.Objects.requireNonNull;

import io.waystation.jmstests.protocols.StompClient;

import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An application that consumes a queue, and notes the labels of its texts. Thread-safe. */
final class Receiver implements AutoCloseable {
    /** Follows the last label of a receiver that has failed. No label has a space. */
    private static final String END = "the end";

    private final BlockingQueue<String> labels = new LinkedBlockingQueue<>();
    private final AutoCloseable client;
    private final CompletableFuture<Void> reading;

    /** Subscribes, and runs an action before each receive. */
    Receiver(Nodes nodes, String protocol, String queue, Background.Action pause) throws Exception {
        Callable<String> next;
        if (protocol.equals("stomp")) {
            StompClient stomp = nodes.stomp();
            stomp.socket.setSoTimeout(0);
            stomp.write(
                    "SUBSCRIBE",
                    "",
                    "id:s",
                    "ack:client-individual",
                    "destination:/queue/" + queue);
            client = stomp;
            next =
                    () -> {
                        StompClient.Frame frame = stomp.expect("MESSAGE");
                        stomp.write("ACK", "", "id:" + frame.get("ack"));
                        return frame.body();
                    };
        } else {
            // ActiveMQ's reading thread would otherwise start a thread for the session. Among
            // thousands of closing clients, that takes so long that it misses its keep-alives.
            Connection connection =
                    protocol.equals("openwire")
                            ? nodes.connect(protocol, "alwaysSessionAsync=false")
                            : nodes.connect(protocol);
            Session session = connection.createSession();
            MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
            client = connection;
            next =
                    () ->
                            requireNonNull(consumer.receive(), "The consumer was closed")
                                    .getBody(String.class);
        }
        reading =
                Background.start(() -> {
                    while (true) {
                        pause.run();
                        String text = next.call();
                        labels.add(
                                text.contains(" ") ? text.substring(0, text.indexOf(' ')) : text);
                    }
                });
        var _ = reading.whenComplete((_, _) -> labels.add(END));
    }

    /** Returns the next label, or null if none arrives in time. */
    String poll(Duration limit) throws InterruptedException {
        String label = labels.poll(limit.toMillis(), TimeUnit.MILLISECONDS);
        if (END.equals(label)) {
            throw new AssertionError("The receiver has failed", reading.exceptionNow());
        }
        return label;
    }

    /** Asserts that these labels arrive next, in their order. */
    void expect(List<String> expected) throws InterruptedException {
        for (int i = 0; i < expected.size(); i++) {
            assertEquals(
                    expected.get(i),
                    poll(BackPressureFixture.WAIT),
                    "After " + i + " of " + expected.size());
        }
    }

    @Override
    public void close() {
        Background.close(client);
    }
}
