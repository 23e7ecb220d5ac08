package io.waystation.management.monitoring.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.waystation.internal.call.PreviousRelease;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.monitoring.alert.Alarm.Cause;
import io.waystation.management.monitoring.notification.Origin;
import io.waystation.management.monitoring.notification.OutboxCopies;
import io.waystation.management.monitoring.notification.WebHookFormat;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.AlarmSubject;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.transport.TcpTransport;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests alarm notifications against a local webhook server. A check stands for ten seconds. */
final class NotifierTest {
    private static final Map<Cause, Long> FULL = Map.of(new Cause("DISK", "n1"), 95L);
    private static final String BEGUN = "begun: The disk of node n1 is 95% full";
    private static final String OVER = "over: The disk of node n1 is 95% full";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int CHECKS_PER_MINUTE = 6;

    private final List<JsonNode> accepted = new CopyOnWriteArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Path directory;
    private volatile WebHookFormat format = WebHookFormat.GENERIC;
    private volatile boolean isRefusing;

    /** DingTalk's code for a rate limit, unless a test sets another. */
    private volatile int errorCode = 130101;

    private volatile String forbiddenWord = "unused";

    /** A node with a real transport. Node n1 connects to n2. */
    private final class Node {
        final AlarmBoard board = new AlarmBoard();
        final TcpTransport transport;
        final NodeCalls calls;
        final Notifier notifier;
        AlarmHandling handling = AlarmHandling.NONE;
        boolean isSender = true;
        int checks;

        Node(String name, int n2Port) throws IOException {
            transport =
                    TcpTransport.start(
                            new NodeId(name),
                            n2Port == 0
                                    ? new String[] {"n1@127.0.0.1:1"}
                                    : new String[] {"n1@127.0.0.1:1", "n2@127.0.0.1:" + n2Port},
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            "known to both");
            calls = new NodeCalls(transport, true, () -> {});
            URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/a");
            notifier =
                    new Notifier(
                            () -> new Origin("Payments", "east", name),
                            "webhook",
                            () -> Optional.of(new WebHook(address, format, "", Outbound.NONE)),
                            () -> isSender,
                            new OutboxCopies(
                                    "webhook",
                                    Files.createDirectories(directory.resolve(name)),
                                    calls,
                                    () -> List.of(name.equals("n1") ? "n2" : "n1")));
            nodes.add(this);
        }

        void check(int times, Map<Cause, Long> found) throws InterruptedException {
            for (int i = 0; i < times; i++) {
                board.update(++checks, found);
                notifier.update(board, handling, _ -> true);
                assertTrue(notifier.awaitIdle(TIMEOUT));
            }
        }

        void stop() {
            nodes.remove(this);
            notifier.close();
            calls.close();
            transport.close();
        }
    }

    NotifierTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void close() {
        List.copyOf(nodes).forEach(Node::stop);
        server.stop(0);
    }

    /** Refuses as DingTalk does: with an error in a response of status 200. */
    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode body = new ObjectMapper().readTree(exchange.getRequestBody());
            boolean isRefused = isRefusing || body.toString().contains(forbiddenWord);
            if (!isRefused) {
                accepted.add(body);
            }
            String response =
                    isRefused
                            ? "{\"errcode\":" + errorCode + "}"
                            : "{\"errcode\":0,\"code\":0,\"ok\":true}";
            exchange.sendResponseHeaders(
                    isRefused && format == WebHookFormat.GENERIC ? 400 : 200, 0);
            exchange.getResponseBody().write(response.getBytes(StandardCharsets.UTF_8));
        }
    }

    private List<String> texts() {
        return accepted.stream()
                .map(body -> body.has("content") ? body.path("content") : body)
                .map(body -> body.path("text"))
                .map(text -> text.has("content") ? text.path("content").asText() : text.asText())
                .toList();
    }

    private List<String> events() {
        return texts().stream()
                .flatMap(String::lines)
                .map(line ->
                        line.replaceFirst(
                                "^Waystation Payments \\(site east\\), seen by n\\d: ", ""))
                .filter(line -> !line.matches("\\d+ begun, \\d+ over"))
                .toList();
    }

    /** Starts node n1 in a cluster that has no other node. */
    private Node alone() throws IOException {
        return new Node("n1", 0);
    }

    private Node firstConnectedTo(Node second) throws IOException {
        Node first = new Node("n1", second.transport.port());
        long startNs = System.nanoTime();
        while (!first.calls.isReachable("n2") || !second.calls.isReachable("n1")) {
            assertTrue(System.nanoTime() - startNs < TIMEOUT.toNanos(), "not connected");
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        return first;
    }

    @Test
    void deliversStartAndEndOfAnAlarmThatPassedDuringAnOutage() throws Exception {
        Node node = alone();
        isRefusing = true;
        node.check(3, FULL);
        node.check(3, Map.of());
        assertEquals("NOTIFICATION_FAILED", node.notifier.alarms().getFirst().kind());
        isRefusing = false;
        node.check(2, Map.of());
        assertEquals(List.of(BEGUN, OVER), events());
        assertEquals("over", accepted.getLast().path("event").asText());
        assertEquals("n1", accepted.getLast().path("of").asText());
        assertEquals(List.of(), node.notifier.alarms());
    }

    @ParameterizedTest
    @EnumSource(names = {"GENERIC", "DINGTALK"})
    void anEventThatIsAlwaysRejectedIsSetAsideAndReported(WebHookFormat used) throws Exception {
        format = used;
        errorCode = 430102;
        forbiddenWord = BEGUN;
        Map<Cause, Long> other = Map.of(new Cause("NO_MASTER", "g"), 0L);
        Node node = alone();
        node.check(3, FULL);
        node.check(2 * CHECKS_PER_MINUTE, other);

        assertEquals(List.of("begun: Broker group g has no master", OVER), events());
        assertEquals(
                List.of("NOTIFICATION_SET_ASIDE"),
                node.notifier.alarms().stream().map(ReplicaAlarm::kind).toList());
    }

    @Test
    void nothingIsSetAsideWhileTheReceiverRejectsEverything() throws Exception {
        Node node = alone();
        node.check(Notifier.WARM_UP_CHECKS, FULL);
        isRefusing = true;
        node.check(3 * CHECKS_PER_MINUTE, Map.of());
        isRefusing = false;
        node.check(1, Map.of());
        assertEquals(List.of(BEGUN, OVER), events());
    }

    @Test
    void anEventThatMeetsARateLimitWaitsAndHoldsBackNoOther() throws Exception {
        format = WebHookFormat.DINGTALK;
        forbiddenWord = "g3";
        Map<Cause, Long> found = new HashMap<>();
        IntStream.range(0, 8).forEach(i -> found.put(new Cause("NO_MASTER", "g" + i), 0L));
        Node node = alone();
        node.check(2 * CHECKS_PER_MINUTE, found);
        assertEquals(7, events().size(), events()::toString);

        found.putAll(FULL);
        node.check(2, found);
        assertEquals(BEGUN, events().getLast());
        assertEquals("NOTIFICATION_FAILED", node.notifier.alarms().getFirst().kind());

        forbiddenWord = "unused";
        node.check(1, found);
        assertEquals("begun: Broker group g3 has no master", events().getLast());
        assertEquals(List.of(), node.notifier.alarms());
    }

    @Test
    void aRestartNeitherRepeatsAnAlarmNorLosesItsEnd() throws Exception {
        Node node = alone();
        node.check(2, FULL);
        node.stop();
        node = alone();
        // A node needs some checks to measure a condition again.
        node.check(3, Map.of());
        node.check(3, FULL);
        assertEquals(List.of(BEGUN), events());
        node.stop();
        alone().check(Notifier.WARM_UP_CHECKS + 2, Map.of());
        assertEquals(List.of(BEGUN, OVER), events());
    }

    @Test
    void aSuccessorSendsWhatTheLostSenderOwed() throws Exception {
        Node second = new Node("n2", 1);
        Node first = firstConnectedTo(second);
        second.isSender = false;
        second.check(Notifier.WARM_UP_CHECKS, Map.of());
        first.check(2, FULL);
        isRefusing = true;
        first.check(2, Map.of(new Cause("DISK", "n1"), 95L, new Cause("NO_MASTER", "g"), 0L));
        first.stop();
        isRefusing = false;
        second.isSender = true;
        second.check(2, Map.of());
        String noMaster = ": Broker group g has no master";
        List<String> all = List.of(BEGUN, "begun" + noMaster, "over" + noMaster, OVER);
        assertEquals(all, events());

        second.isSender = false;
        firstConnectedTo(second).check(Notifier.WARM_UP_CHECKS + 2, Map.of());
        assertEquals(all, events(), "the returning sender repeats nothing");
    }

    @Test
    void aSilenceHoldsBackTheStartOfAnAlarmButNotTheEndOfANotifiedOne() throws Exception {
        AlarmHandling silenced =
                AlarmHandling.NONE.with(new Silence("1", "DISK", "", Long.MAX_VALUE, "ann", ""));
        Node node = alone();
        node.handling = silenced;
        node.check(Notifier.WARM_UP_CHECKS, FULL);
        assertEquals(List.of(), events());

        node.handling = AlarmHandling.NONE;
        node.check(1, FULL);
        node.handling = silenced;
        node.check(2, FULL);
        assertEquals(List.of(BEGUN), events());

        node.check(1, Map.of());
        assertEquals(List.of(BEGUN, OVER), events());
    }

    @Test
    void aRollingRestartIsOneNoticeAlthoughTheSenderChanges() throws Exception {
        Node second = new Node("n2", 1);
        Node first = firstConnectedTo(second);
        AlarmHandling handling = AlarmHandling.NONE;
        for (String name : List.of("n3", "n2", "n1")) {
            Node sender = name.equals("n1") ? second : first;
            handling = handling.withRestart(name, "ann", System.currentTimeMillis());
            sender.handling = handling;
            sender.check(3, Map.of(new Cause("NODE_SILENT", name), 0L));
            sender.check(2, Map.of(new Cause("REPLICA_BEHIND", "g@" + name), 0L));
            sender.check(1, Map.of());
        }

        assertEquals(
                List.of(
                        "notice: Planned restart by ann, beginning with node n3. A restarted node"
                                + " is reported only if it is not back in 5 minutes"),
                events());
    }

    @Test
    void aPlannedRestartHidesNoOtherFaultAndNoNodeThatStaysAway() throws Exception {
        long nowMs = System.currentTimeMillis();
        Node node = alone();
        node.handling =
                AlarmHandling.NONE
                        .withRestart("n2", "ann", nowMs - PlannedRestart.GRACE.toMillis())
                        .withRestart("n1", "ann", nowMs - 1);

        node.check(2, Map.of(new Cause("NODE_SILENT", "n2"), 0L, new Cause("DISK", "n1"), 95L));

        assertEquals(List.of("begun: Node n2 is unreachable", BEGUN), events().subList(0, 2));
    }

    @Test
    void bothSidesOfAPartitionEndAnAlarmOnce() throws Exception {
        Node second = new Node("n2", 1);
        second.check(2, FULL);
        Node first = alone();
        first.check(2, FULL);
        first.stop();
        second.isSender = false;
        first = firstConnectedTo(second);
        first.check(Notifier.WARM_UP_CHECKS, FULL);
        first.check(2, Map.of());
        assertEquals(List.of(BEGUN, BEGUN, OVER), events());
    }

    @Test
    void anAlarmDoesNotEndWhileItCannotBeChecked() throws Exception {
        Node node = alone();
        node.check(Notifier.WARM_UP_CHECKS, FULL);
        node.check(2, Map.of(new Cause("NO_NAME_SERVER", ""), 0L));
        node.check(2, FULL);
        String blind = ": No name server is reachable";
        assertEquals(List.of(BEGUN, "begun" + blind, "over" + blind), events());
    }

    @ParameterizedTest
    @CsvSource({
        "DISK, n2, NODE_SILENT, n2, true",
        "DISK, n2, NODE_SILENT, n3, false",
        "REPLICA_BEHIND, g@n2, NODE_SILENT, n2, true",
        "NO_MASTER, g, NO_CONTROLLER, '', true",
        "DISK, n2, NO_CONTROLLER, '', false",
        "BACKLOG, billing, NO_MASTER, g, true"
    })
    void anAlarmDoesNotEndWhileAnotherFaultHidesIt(
            String kind, String of, String fault, String faultOf, boolean isHidden)
            throws Exception {
        Node node = alone();
        node.check(Notifier.WARM_UP_CHECKS, Map.of(new Cause(kind, of), 95L));
        node.check(2, Map.of(new Cause(fault, faultOf), 0L));
        assertEquals(isHidden ? List.of("begun") : List.of("begun", "over"), eventsOf(kind));
        node.check(1, Map.of());
        assertEquals(List.of("begun", "over"), eventsOf(kind));
    }

    private List<String> eventsOf(String kind) {
        return accepted.stream()
                .filter(body -> body.path("alarm").asText().equals(kind))
                .map(body -> body.path("event").asText())
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void groupsAndPacesOneHundredAlarms(WebHookFormat used) throws Exception {
        format = used;
        List<String> groups = IntStream.range(100, 200).mapToObj(i -> "订单-" + i).toList();
        Map<Cause, Long> found = new HashMap<>();
        groups.forEach(group -> found.put(new Cause("NO_MASTER", group), 0L));
        Node node = alone();
        List<String> expected = new ArrayList<>();
        for (String event : List.of("begun", "over")) {
            int before = accepted.size();
            node.check(CHECKS_PER_MINUTE, event.equals("begun") ? found : Map.of());
            groups.forEach(
                    name -> expected.add(event + ": Broker group " + name + " has no master"));
            assertEquals(expected, events());
            assertEquals(used == WebHookFormat.GENERIC ? 100 : 3, accepted.size() - before);
        }
        texts().forEach(text -> assertTrue(text.getBytes(StandardCharsets.UTF_8).length <= 2_048));
    }

    @Test
    void staysBelowTheRateOfDingTalkWhenAlarmsCannotBeGrouped() throws Exception {
        format = WebHookFormat.DINGTALK;
        Node node = alone();
        node.check(1, Map.of());
        node.board.collectNodes(
                1,
                Map.of(
                        "n1",
                        IntStream.range(0, 100)
                                .mapToObj(
                                        i -> new ReplicaAlarm("FAULT", "s" + i, 0, "盘".repeat(999)))
                                .toList()));
        node.check(CHECKS_PER_MINUTE, Map.of());
        assertEquals(CHECKS_PER_MINUTE, accepted.size());
        node.check(2, Map.of(new Cause("NO_MASTER", "g"), 0L));
        assertEquals("begun: Broker group g has no master", events().getLast(), "urgent first");
    }

    @Test
    void sendsAlthoughTheOutboxCannotBeReadOrWritten() throws Exception {
        Files.createDirectories(directory.resolve("n1/notifications-webhook/blocked"));
        alone().check(3, FULL);
        assertEquals(List.of(BEGUN), events());
    }

    @Test
    void continuesFromAnOutboxOfFeatureLevel3() throws Exception {
        try (var fixture = NotifierTest.class.getResourceAsStream("notifications-3.json")) {
            Files.copy(
                    Objects.requireNonNull(fixture),
                    Files.createDirectories(directory.resolve("n1"))
                            .resolve("notifications-webhook"));
        }
        alone().check(Notifier.WARM_UP_CHECKS + 1, Map.of());
        assertEquals(
                List.of(
                        "begun: node n3 does not respond",
                        "over: node n3 does not respond",
                        "over: the disk of node n1 is 95 % full"),
                events());
    }

    @Test
    void requiresTwoConsecutiveChecksToRaiseAlarm() {
        AlarmBoard board = new AlarmBoard();
        board.update(1, FULL);
        assertEquals(List.of(), board.list());
        board.update(2, Map.of());
        board.update(3, FULL);
        assertEquals(List.of(), board.list());
        board.update(4, FULL);
        assertEquals(List.of(Alarm.from(new Cause("DISK", "n1"), 95, 3, "")), board.list());
    }

    @Test
    void notifiesOfAnAlarmThatAReplicaRaises() throws Exception {
        Node node = alone();
        Map<String, String> runtime = new HashMap<>(Map.of("waystation.node", "n2"));
        new ReplicaAlarm("PLUGIN_FAULT", "a.b", 7, "The link is\r\ndown").addTo(runtime);
        node.board.collect(
                5, Map.of("g1", List.of(new ReplicaFacts("", PreviousRelease.status(runtime)))));
        node.board.collect(
                6, Map.of("g1", List.of(new ReplicaFacts("", PreviousRelease.status(runtime)))));
        assertEquals(
                List.of(
                        new Alarm(
                                "PLUGIN_FAULT",
                                AlarmType.Severity.ERROR,
                                "REPLICA",
                                "g1@n2",
                                7,
                                5,
                                "PLUGIN_FAULT a.b",
                                "The link is  down",
                                List.of(
                                        AlarmSubject.Kind.NODE.named("n2"),
                                        AlarmSubject.Kind.BROKER_GROUP.named("g1")))),
                node.board.list());
        node.check(Notifier.WARM_UP_CHECKS, Map.of());
        node.board.collect(7, Map.of());
        node.check(1, Map.of());
        String text = ": g1@n2: The link is  down";
        assertEquals(List.of("begun" + text, "over" + text), events());
        assertEquals(
                List.of("REPLICA", "PLUGIN_FAULT", "ERROR"),
                Stream.of("alarm", "name", "severity")
                        .map(field -> accepted.getLast().path(field).asText())
                        .toList());
    }
}
