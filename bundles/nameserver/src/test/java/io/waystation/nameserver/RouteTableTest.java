package io.waystation.nameserver;

import static io.waystation.nameserver.Routes.A;
import static io.waystation.nameserver.Routes.B;
import static io.waystation.nameserver.Routes.NODE_1;
import static io.waystation.nameserver.Routes.NODE_2;
import static io.waystation.nameserver.Routes.replica;
import static io.waystation.nameserver.Routes.term;
import static io.waystation.nameserver.Routes.topic;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.wire.WireException;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

class RouteTableTest {
    private long nowNs;
    private final RouteTable table = new RouteTable(() -> nowNs);
    private final KvConfig config = new KvConfig();
    private final RouteResponses responses = new RouteResponses(table, config, Listener.INTERNAL);

    @Test
    void ignoresAMasterOfAnOlderTerm() {
        table.publish(replica(A, NODE_2, 0, 6));
        table.publish(replica(A, NODE_1, 0, 5));
        assertEquals(Map.of(0L, "127.0.0.1:10921"), addresses(A));
    }

    @Test
    void newMasterReplacesDeposedMaster() {
        table.publish(replica(A, NODE_1, 0, 5));
        table.publish(replica(A, NODE_2, 0, 6));
        assertEquals(Map.of(0L, "127.0.0.1:10921"), addresses(A));
        table.publish(replica(A, NODE_1, 1, 6));
        assertEquals(Map.of(0L, "127.0.0.1:10921", 1L, "127.0.0.1:10911"), addresses(A));
    }

    @Test
    void aSlaveStandsInForRocketMqClientsWhileTheMasterChanges() {
        table.publish(replica(A, NODE_1, 0, 5));
        table.publish(replica(A, NODE_2, 2, 5));
        table.publishTopics(A, term(5), List.of(topic("T", 8)));
        String standIn = "\"0\":\"127.0.0.1:10921\"";

        table.publish(replica(A, NODE_1, 1, 5));
        assertTrue(text(responses.routeOfTopicOrBrokers("T", "z1")).contains(standIn));
        table.withdraw(A, NODE_1, term(6));
        assertTrue(text(responses.routeOfTopicOrBrokers("T", "z1")).contains(standIn));
        assertFalse(text(responses.route("T", "z1")).contains(standIn));
        assertFalse(text(responses.clusters()).contains(standIn));

        nowNs += Vacancies.STAND_IN_NS;
        assertArrayEquals(responses.route("T", "z1"), responses.routeOfTopicOrBrokers("T", "z1"));
    }

    @Test
    void ignoresTopicsOfAnOlderTerm() {
        table.publish(replica(A, NODE_1, 0, 5));
        table.publishTopics(A, term(5), List.of(topic("T", 8)));
        table.publishTopics(A, term(4), List.of(topic("T", 4), topic("Old", 4)));
        table.withdrawTopics(A, term(4), List.of("T"));
        assertEquals(8, queues("T").readQueues());
        assertTrue(table.queues("Old").isEmpty());
    }

    @Test
    void ignoresWithdrawalOfOlderTerm() {
        table.publish(replica(A, NODE_1, 0, 5));
        table.withdraw(A, NODE_1, term(4));
        assertEquals(Map.of(0L, "127.0.0.1:10911"), addresses(A));
    }

    @Test
    void keepsTermAfterLastReplicaIsWithdrawn() {
        table.publish(replica(A, NODE_1, 0, 5));
        table.withdraw(A, NODE_1, term(5));
        assertFalse(group(A).isLive());
        table.publish(replica(A, NODE_2, 0, 4));
        assertFalse(group(A).isLive());
        table.publish(replica(A, NODE_1, 0, 5));
        assertTrue(group(A).isLive());
    }

    @Test
    void responseIsIndependentOfCallOrder() {
        List<Runnable> calls = new ArrayList<>();
        calls.add(() -> table.publish(replica(B, NODE_2, 0, 1)));
        calls.add(() -> table.publish(replica(B, NODE_1, 3, 1)));
        calls.add(() -> table.publish(replica(A, NODE_1, 0, 1)));
        calls.add(() -> table.publishTopics(A, term(1), List.of(topic("T", 8), topic("U", 1))));
        calls.add(() -> table.publishTopics(B, term(1), List.of(topic("U", 2), topic("T", 4))));
        String first = null;
        for (int seed = 0; seed < 20; seed++) {
            Collections.shuffle(calls, new Random(seed));
            table.withdraw(A, NODE_1, term(1));
            table.withdraw(B, NODE_1, term(1));
            table.withdraw(B, NODE_2, term(1));
            table.withdrawTopics(A, term(1), List.of("T", "U"));
            table.withdrawTopics(B, term(1), List.of("T", "U"));
            calls.forEach(Runnable::run);
            String all =
                    text(responses.route("T", "z1"))
                            + text(responses.clusters())
                            + text(responses.topics());
            first = first == null ? all : first;
            assertEquals(first, all, "order of seed " + seed);
        }
    }

    @Test
    void republishingDoesNotChangeResponse() {
        table.publish(replica(A, NODE_1, 0, 1));
        table.publishTopics(A, term(1), List.of(topic("T", 8)));
        byte[] before = responses.route("T", "z1");
        table.publish(replica(A, NODE_1, 0, 1));
        table.publishTopics(A, term(1), List.of(topic("T", 8)));
        assertArrayEquals(before, responses.route("T", "z1"));
    }

    @Test
    void distinguishesUnknownTopicFromUnavailableBroker() {
        assertTrue(noRoute("T").contains("'T' is not known"));
        table.publish(replica(A, NODE_1, 0, 1));
        table.publishTopics(A, term(1), List.of(topic("T", 8)));
        table.withdraw(A, NODE_1, term(1));
        assertTrue(noRoute("T").contains("no broker that has it is running"));
    }

    @Test
    void retryTopicRouteIsUnchangedByCreation() {
        table.publish(replica(A, NODE_1, 0, 1));
        table.publish(replica(B, NODE_2, 0, 1));
        byte[] before = responses.route("%RETRY%g", "z1");
        assertTrue(text(before).contains("broker-a") && text(before).contains("broker-b"));
        table.publishTopics(B, term(1), List.of(topic("%RETRY%g", 1)));
        assertArrayEquals(before, responses.route("%RETRY%g", "z1"));
    }

    @Test
    void noRetryTopicRouteWithoutMaster() {
        assertTrue(noRoute("%RETRY%g").contains("not known"));
        table.publish(replica(A, NODE_1, 1, 1));
        assertTrue(noRoute("%RETRY%g").contains("not known"));
        table.publish(replica(A, NODE_2, 0, 1));
        assertTrue(noRoute("%RETRY%").contains("not known"));
        assertTrue(noRoute("%RETRY%illegal name").contains("not known"));
    }

    @Test
    void servesTenThousandTopicsCreatedOneByOne() {
        table.publish(replica(A, NODE_1, 0, 1));
        for (int i = 0; i < 10_000; i++) {
            table.publishTopics(A, term(1), List.of(topic("topic-" + i, 8)));
            assertEquals(8, queues("topic-" + i).writeQueues());
        }
        assertEquals(10_000, table.topics().size());
        assertTrue(text(responses.topics()).contains("\"topic-9999\""));
    }

    private GroupRoute group(GroupName group) {
        return Objects.requireNonNull(table.groups().get(group));
    }

    private TopicRoute queues(String topic) {
        return Objects.requireNonNull(table.queues(topic).get(A));
    }

    private Map<Long, String> addresses(GroupName group) {
        return group(group).addresses(Listener.INTERNAL);
    }

    private String noRoute(String topic) {
        WireException refused =
                assertThrows(WireException.class, () -> responses.route(topic, "z1"), topic);
        assertEquals(17, refused.responseCode());
        return String.valueOf(refused.getMessage());
    }

    private static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8);
    }
}
