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

/** Alarms, and a web server that is told of them. */
final class NotifierTest {
    private static final Map<Cause, Long> FULL = Map.of(new Cause(Kind.DISK, "n1"), 95L);
    private static final int LOOKS_MAX = 1_200;

    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private final AlarmBoard board = new AlarmBoard();
    private final Semaphore asked = new Semaphore(0);
    private int looks;
    private HttpServer server;
    private Notifier notifier;
    private volatile int status = 200;
    private volatile boolean isTeller = true;

    @BeforeEach
    void open() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/a");
        notifier =
                new Notifier(
                        "n7",
                        () -> Optional.of(new WebHook(address, WebHookFormat.GENERIC, "")),
                        this::isTeller);
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    private boolean isTeller() {
        boolean answer = isTeller;
        asked.release();
        return answer;
    }

    private void answer(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
        told.add(status + " " + body);
    }

    /** Looks again and again, as the node does, until the server has heard something. */
    private String tellOf(Map<Cause, Long> found) throws InterruptedException {
        for (int i = 0; i < LOOKS_MAX; i++) {
            board.look(++looks, found);
            notifier.look(board.list());
            String heard = told.poll(100, TimeUnit.MILLISECONDS);
            if (heard != null) {
                return heard;
            }
        }
        throw new AssertionError("the server hears nothing");
    }

    @Test
    void tellsOfAnAlarmUntilThatIsTakenAndWhenItIsOver() throws Exception {
        status = 503;
        assertTrue(tellOf(FULL).contains("\"event\":\"begun\""));
        status = 200;
        String taken = tellOf(FULL);
        while (taken.startsWith("503")) {
            taken = tellOf(FULL);
        }
        assertTrue(taken.contains("begun: the disk of node n1 is 95 % full"), taken);
        String next = tellOf(Map.of());
        assertTrue(next.contains("\"event\":\"over\"") && next.contains("\"of\":\"n1\""), next);
    }

    /** Another node tells; when that is gone, this one goes on with what is new. */
    @Test
    void leavesItToAnotherNodeUntilThatIsGone() throws Exception {
        isTeller = false;
        board.look(++looks, FULL);
        board.look(++looks, FULL);
        notifier.look(board.list());
        assertTrue(asked.tryAcquire(60, TimeUnit.SECONDS));
        isTeller = true;
        String next =
                tellOf(Map.of(new Cause(Kind.DISK, "n1"), 96L, new Cause(Kind.DISK, "n2"), 97L));
        assertTrue(next.contains("begun: the disk of node n2"), next);
    }

    @Test
    void whatIsSeenOnceIsNoAlarm() {
        board.look(1, FULL);
        assertEquals(List.of(), board.list());
        board.look(2, Map.of());
        board.look(3, FULL);
        assertEquals(List.of(), board.list());
        board.look(4, FULL);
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
        assertTrue(tellOf(Map.of()).contains("begun: replica g1@n2: The link is  down"));

        board.collect(7, Map.of());
        assertTrue(tellOf(Map.of()).contains("over: replica g1@n2"));
    }
}
