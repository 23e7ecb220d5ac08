package io.waystation.management.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.waystation.management.alert.Alarm.Cause;
import io.waystation.management.alert.Alarm.Kind;
import io.waystation.management.connect.ReplicaFacts;
import io.waystation.management.notification.WebHookFormat;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Tests alarm notifications against a local webhook server. */
final class NotifierTest {
    private static final Map<Cause, Long> FULL = Map.of(new Cause(Kind.DISK, "n1"), 95L);
    private static final int CHECKS_MAX = 1_200;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final AlarmBoard board = new AlarmBoard();
    private final Semaphore senderChecks = new Semaphore(0);
    private int checks;
    private HttpServer server;
    private Notifier notifier;
    private volatile int status = 200;
    private volatile boolean isSender = true;

    @BeforeEach
    void open() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/a");
        notifier =
                new Notifier(
                        "n7",
                        () -> Optional.of(new WebHook(address, WebHookFormat.GENERIC, "")),
                        this::isSender);
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    private boolean isSender() {
        boolean answer = isSender;
        senderChecks.release();
        return answer;
    }

    private void respond(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
        received.add(status + " " + body);
    }

    /** Repeats the alarm check, as the node does, until the server receives a notification. */
    private String awaitNotification(Map<Cause, Long> found) throws InterruptedException {
        for (int i = 0; i < CHECKS_MAX; i++) {
            board.update(++checks, found);
            notifier.update(board.list());
            String notification = received.poll(100, TimeUnit.MILLISECONDS);
            if (notification != null) {
                return notification;
            }
        }
        throw new AssertionError("the server received no notification");
    }

    @Test
    void retriesNotificationUntilAcceptedAndReportsClearing() throws Exception {
        status = 503;
        assertTrue(awaitNotification(FULL).contains("\"event\":\"begun\""));
        status = 200;
        String accepted = awaitNotification(FULL);
        while (accepted.startsWith("503")) {
            accepted = awaitNotification(FULL);
        }
        assertTrue(accepted.contains("begun: the disk of node n1 is 95 % full"), accepted);
        String next = awaitNotification(Map.of());
        assertTrue(next.contains("\"event\":\"over\"") && next.contains("\"of\":\"n1\""), next);
    }

    /**
     * A node that takes over the sending of notifications from another node reports only the alarms
     * that are raised after the takeover.
     */
    @Test
    void reportsOnlyNewAlarmsAfterBecomingSender() throws Exception {
        isSender = false;
        board.update(++checks, FULL);
        board.update(++checks, FULL);
        notifier.update(board.list());
        assertTrue(senderChecks.tryAcquire(60, TimeUnit.SECONDS));
        isSender = true;
        String next =
                awaitNotification(
                        Map.of(new Cause(Kind.DISK, "n1"), 96L, new Cause(Kind.DISK, "n2"), 97L));
        assertTrue(next.contains("begun: the disk of node n2"), next);
    }

    @Test
    void requiresTwoConsecutiveChecksToRaiseAlarm() {
        board.update(1, FULL);
        assertEquals(List.of(), board.list());
        board.update(2, Map.of());
        board.update(3, FULL);
        assertEquals(List.of(), board.list());
        board.update(4, FULL);
        assertEquals(List.of(new Alarm(Kind.DISK, "n1", 95, 3)), board.list());
    }

    @Test
    void notifiesOfAnAlarmThatAReplicaRaises() throws Exception {
        Map<String, String> runtime = new HashMap<>(Map.of("waystation.node", "n2"));
        new ReplicaAlarm("PLUGIN_FAULT", "a.b", 7, "The link is\r\ndown").addTo(runtime);
        board.collect(5, Map.of("g1", List.of(new ReplicaFacts("", runtime))));
        board.collect(6, Map.of("g1", List.of(new ReplicaFacts("", runtime))));
        assertEquals(
                List.of(
                        new Alarm(
                                Kind.REPLICA,
                                "g1@n2",
                                7,
                                5,
                                "PLUGIN_FAULT a.b",
                                "The link is  down")),
                board.list());
        assertTrue(awaitNotification(Map.of()).contains("begun: replica g1@n2: The link is  down"));

        board.collect(7, Map.of());
        assertTrue(awaitNotification(Map.of()).contains("over: replica g1@n2"));
    }
}
