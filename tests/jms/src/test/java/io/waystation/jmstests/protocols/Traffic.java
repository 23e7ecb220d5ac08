package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.drill.TestCluster;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** A sender that waits for each confirmation, and a consumer, on a queue of their own. */
final class Traffic implements AutoCloseable {
    private static final int MESSAGES_PER_PHASE = 50;

    final String protocol;
    final String queue;
    final List<Object> problems = new CopyOnWriteArrayList<>();
    final AtomicInteger repeats = new AtomicInteger();
    final AtomicInteger confirmed = new AtomicInteger();

    private final Set<Integer> received = ConcurrentHashMap.newKeySet();
    private final List<Integer> ports;
    private final FutureTask<?> sender = new FutureTask<>(this::send, null);
    private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
    private volatile boolean isSending = true;
    private volatile boolean isClosed;
    private volatile long longestPauseNs;

    private interface Sender {
        void send(String text) throws Exception;
    }

    /** With several ports, the clients reconnect. */
    Traffic(String protocol, List<Integer> ports) {
        this.protocol = protocol;
        this.ports = ports;
        queue = "TRAFFIC." + UUID.randomUUID();
        Thread.ofPlatform().daemon().start(sender);
    }

    void awaitProgress() {
        int goal = confirmed.get() + MESSAGES_PER_PHASE;
        Awaitility.await(protocol + " traffic")
                .atMost(TestCluster.LIMIT)
                .until(() -> received.size() >= goal || !problems.isEmpty());
        assertEquals(List.of(), problems, protocol);
    }

    /** Stops sending, and waits for every confirmed message. */
    void finish() throws Exception {
        isSending = false;
        sender.get();
        Awaitility.await(protocol + " messages")
                .atMost(TestCluster.LIMIT)
                .until(received::size, size -> size == confirmed.get());
        assertEquals(List.of(), problems, protocol);
    }

    long longestPauseMs() {
        return TimeUnit.NANOSECONDS.toMillis(longestPauseNs);
    }

    private void send() {
        try {
            Sender next = protocol.equals("stomp") ? openStomp() : openJms();
            while (isSending) {
                long startNs = System.nanoTime();
                next.send(Integer.toString(confirmed.get()));
                longestPauseNs =
                        confirmed.incrementAndGet() == 1
                                ? 0
                                : Math.max(longestPauseNs, System.nanoTime() - startNs);
            }
        } catch (Exception | AssertionError e) {
            problems.add(e);
        }
    }

    private Sender openJms() throws JMSException {
        Connection connection =
                Clients.factory(
                                protocol,
                                ports.stream()
                                        .map(port -> "127.0.0.1:" + port)
                                        .toArray(String[]::new))
                        .createConnection();
        opened.add(connection);
        connection.setExceptionListener(problems::add);
        Session receiver = connection.createSession();
        receiver.createConsumer(receiver.createQueue(queue))
                .setMessageListener(message -> {
                    try {
                        onMessage(((TextMessage) message).getText(), message.getJMSRedelivered());
                    } catch (JMSException e) {
                        problems.add(e);
                    }
                });
        connection.start();
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(session.createQueue(queue));
        return text -> producer.send(session.createTextMessage(text));
    }

    private Sender openStomp() {
        Thread.ofPlatform().daemon().start(this::consumeWithStomp);
        AtomicReference<StompClient> current = new AtomicReference<>(connectWithStomp());
        return text -> {
            while (true) {
                try {
                    current.get().send("/queue/" + queue, text);
                    return;
                } catch (IOException | AssertionError e) {
                    noteLoss(e);
                    current.set(connectWithStomp());
                }
            }
        };
    }

    private void consumeWithStomp() {
        while (!isClosed && problems.isEmpty()) {
            try (StompClient client = connectWithStomp()) {
                client.write(
                        "SUBSCRIBE",
                        "",
                        "id:s",
                        "ack:client-individual",
                        "destination:/queue/" + queue);
                while (!isClosed) {
                    StompClient.Frame frame = client.expect("MESSAGE");
                    onMessage(frame.body(), frame.get("redelivered") != null);
                    client.write("ACK", "", "id:" + frame.get("ack"));
                }
            } catch (IOException | AssertionError e) {
                noteLoss(e);
            }
        }
    }

    /** A STOMP program reconnects by itself. */
    private StompClient connectWithStomp() {
        AtomicInteger attempts = new AtomicInteger();
        StompClient client =
                Awaitility.await()
                        .atMost(TestCluster.LIMIT)
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptions()
                        .until(
                                () ->
                                        StompClient.connect(
                                                ports.get(
                                                        attempts.getAndIncrement() % ports.size()),
                                                "1.2"),
                                _ -> true);
        opened.add(client);
        return client;
    }

    private void noteLoss(Throwable cause) {
        if (ports.size() == 1 && !isClosed) {
            problems.add(cause);
        }
    }

    private void onMessage(String text, boolean isRedelivered) {
        if (!received.add(Integer.parseInt(text))) {
            repeats.incrementAndGet();
            // Only OpenWire recognizes a send that the client repeats on another connection.
            if (!isRedelivered && protocol.equals("openwire")) {
                problems.add(text + " was repeated without the mark");
            }
        }
    }

    @Override
    public void close() throws Exception {
        isSending = false;
        isClosed = true;
        for (AutoCloseable each : opened) {
            each.close();
        }
    }
}
