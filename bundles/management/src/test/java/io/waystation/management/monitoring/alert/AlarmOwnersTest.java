package io.waystation.management.monitoring.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.internal.call.CallCodec;
import io.waystation.management.Change;
import io.waystation.management.Resource;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.management.core.state.SecretEntries;
import io.waystation.management.monitoring.notification.Episode.Description;
import io.waystation.spi.alarm.AlarmSubject;
import io.waystation.spi.alarm.AlarmSubject.Kind;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Who sees and acknowledges an alarm that a replica raises about an application. */
final class AlarmOwnersTest {
    private static final Predicate<Resource> ORDERS = Resource.topic("orders")::equals;
    private static final AlarmSubject BILLING = Kind.CONSUMER_GROUP.named("billing");

    @Test
    void theOwnerOfATopicSeesItsUnreadMessagesWithoutTheNamesOfOthers() {
        Alarm shared =
                raised(
                        "UNREAD_DELETED",
                        "billing",
                        "billing lost messages of wages and orders",
                        BILLING,
                        topic("wages", 5),
                        topic("orders", 2));

        assertTrue(shared.concerns(ORDERS));
        assertTrue(shared.concerns(Resource.group("billing")::equals));
        assertFalse(shared.concerns(Resource.topic("billing")::equals));
        String seen = shared.restrictedTo(ORDERS).toString();
        assertFalse(seen.contains("wages") || seen.contains("billing"), seen);
        assertEquals(shared, shared.restrictedTo(_ -> true));
        assertEquals(
                List.of(
                        "1 messages of topic wages, orders were deleted unread in broker group g1"
                                + " (consumer group: billing)",
                        "2 messages of topic orders were deleted unread in broker group g1"
                                + " (consumer group: -)"),
                List.of(
                        shared.message(Locale.ENGLISH),
                        shared.restrictedTo(ORDERS).message(Locale.ENGLISH)));
    }

    @Test
    void aSentenceNamesOnlyTheLargestBacklogsButEveryOwnerSeesItsOwn() {
        AlarmSubject[] topics =
                Stream.of("a", "b", "c", "d", "e", "orders")
                        .map(name -> topic(name, 3))
                        .toArray(AlarmSubject[]::new);
        Alarm alarm = raised("UNREAD_DELETED", "", "", topics);

        String message = alarm.message(Locale.ENGLISH);
        assertTrue(message.contains("of topic a, b, c, d, e, ... were deleted"), message);
        assertEquals(
                "主题 orders 在 Broker 组 g1 中有 3 条消息未被读取即被删除（消费组：-）",
                alarm.restrictedTo(ORDERS).message(Locale.CHINESE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Reworded.",
                "7 in topic wages (consumer group payroll).",
                "queue wages"
            })
    void theWordingOfNoAlarmDecidesWhoSeesIt(String wording) {
        for (AlarmType type : AlarmCatalog.all()) {
            for (String subject : List.of("", "orders", "queue orders")) {
                List<Resource> seenBy = raised(type.name(), subject, wording, BILLING).resources();
                assertEquals(
                        raised(
                                        type.name(),
                                        subject,
                                        "2 in topic orders (no consumer group)",
                                        BILLING)
                                .resources(),
                        seenBy,
                        type.name());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic",
                "queue",
                "in",
                "wages orders",
                "topic orders",
                "7 in topic orders (x)"
            })
    void aNameMayContainTheWordsOfASentence(String name) {
        List<Resource> destination = List.of(Resource.destination(name));

        assertEquals(destination, raised("JMS_EXPIRY_QUEUE_FULL", name, name).resources());
        assertEquals(destination, raised("JMS_SLOW_SUBSCRIBER", "topic " + name, name).resources());
        assertEquals(
                destination,
                Alarm.from(new Alarm.Cause("JMS_BACKLOG", "queue " + name), 1, 0, "").resources());
        assertEquals(destination, raised("UNREAD_DELETED", "", name, topic(name, 1)).resources());
    }

    @Test
    void aSubjectNamesWhatItsTypeDeclares() {
        assertTrue(raised("UNREAD_HIDDEN", "orders", "").concerns(ORDERS));
        assertEquals(
                List.of(Resource.group("orders")),
                raised("FILTER_CHANGED", "orders", "").resources());
        assertEquals(
                List.of(Resource.group("billing")),
                Alarm.from(new Alarm.Cause("TOPIC_DELAY", "billing@orders"), 1, 0, "").resources());
        assertFalse(raised("DISK_PRESSURE", "orders", "", topic("orders", 7)).concerns(ORDERS));
    }

    @Test
    void anAlarmKeepsItsOwnerIfANodeReportsForItsReplica() {
        Alarm relayed =
                Alarm.raisedBy("n1", new ReplicaAlarm("TOPIC_QUOTA_NEAR", "g1 orders", 1, ""), 0);

        assertEquals(raised("TOPIC_QUOTA_NEAR", "orders", "").subjects(), relayed.subjects());
    }

    @Test
    void anAlarmWhoseSubjectIsUnknownBelongsToTheCluster() throws IOException {
        String text = "7 in topic orders (consumer group billing).";
        String json =
                """
                {"kind":"UNREAD_DELETED","subject":"g1 billing","value":7,"message":"%s"}\
                """
                        .formatted(text);
        Map<String, String> table = Map.of("waystation.alarm.UNREAD_DELETED.billing", "7 " + text);
        List<Alarm> unknown =
                List.of(
                        Alarm.raisedBy(
                                "n1", JsonMappers.LENIENT.readValue(json, ReplicaAlarm.class), 0),
                        Alarm.raisedBy("g1@n1", ReplicaAlarm.listIn(table).getFirst(), 0),
                        Alarm.from(
                                new Description("UNREAD_DELETED", "g1@n1", "billing", 7, 0, text)),
                        raised("OF_A_LATER_RELEASE", "orders", text, topic("orders", 7)),
                        raised("JMS_SLOW_SUBSCRIBER", "temporary topic orders", text));

        unknown.forEach(alarm ->
                assertEquals(List.of(Resource.CLUSTER), alarm.resources(), alarm::toString));
    }

    @Test
    void twoTeamsAcknowledgeTheirOwnOccurrences() {
        Alarm.Cause orders = raised("TOPIC_QUOTA_REACHED", "orders", "").cause();
        Alarm.Cause wages = raised("TOPIC_QUOTA_REACHED", "wages", "").cause();
        AlarmHandling one = AlarmHandling.NONE.with(acknowledgement("tom", orders));
        assertEquals(Optional.empty(), one.covering(List.of(orders, wages)));

        AlarmHandling both = one.with(acknowledgement("ann", wages));
        assertEquals("tom", both.covering(List.of(orders)).orElseThrow().user());
        assertEquals("ann", both.covering(List.of(orders, wages)).orElseThrow().user());
        assertEquals(one, both.withoutAcknowledgementOf(Set.of(wages)));
    }

    @Test
    void aFlappingAlarmIsReportedEveryFiveMinutes() {
        AlarmBoard board = new AlarmBoard();
        List<Change> reported = new ArrayList<>();
        EndedAlarms ended = new EndedAlarms(board, reported::add);
        for (long nowMs = 0; nowMs < 600_000; nowMs += 10_000) {
            List<ReplicaAlarm> active =
                    nowMs % 20_000 == 0
                            ? List.of(new ReplicaAlarm("TOPIC_QUOTA_NEAR", "orders", 90, ""))
                            : List.of();
            board.collectNodes(nowMs, Map.of("g1@n1", active));
            ended.poll(nowMs);
        }
        assertEquals(
                List.of(
                        new Change("TOPIC_QUOTA_NEAR", "1970-01-01T00:00:00Z", "g1@n1 orders"),
                        new Change("TOPIC_QUOTA_NEAR", "1970-01-01T00:00:20Z", "g1@n1 orders")),
                reported);
    }

    /** The text is the stored format of a role's webhook. */
    @Test
    void aStoredWebHookOpensAndIsEncrypted() {
        String key = "setting.WEB_HOOK_SECRET.orders";
        String text = "{\"url\":\"https://chat.example/t\",\"format\":\"slack\",\"secret\":\"s\"}";
        TeamWebHook stored =
                TeamWebHook.of("orders", new KeyValues(1, Map.of(key, text), List.of()))
                        .orElseThrow();

        assertEquals(new TeamWebHook("https://chat.example/t", "slack", "s"), stored);
        assertEquals(text, stored.text());
        assertTrue(SecretEntries.holdsSecret(key, text));
    }

    /** Returns an alarm as it arrives in a replica's status. */
    private static Alarm raised(
            String kind, String subject, String message, AlarmSubject... subjects) {
        ReplicaAlarm sent = new ReplicaAlarm(kind, subject, 1, message, List.of(subjects));
        return Alarm.raisedBy(
                "g1@n1", CallCodec.decode(CallCodec.encode(sent), ReplicaAlarm.class), 0);
    }

    private static AlarmSubject topic(String name, long messages) {
        return new AlarmSubject(Kind.TOPIC, name, messages);
    }

    private static Acknowledgement acknowledgement(String user, Alarm.Cause cause) {
        return new Acknowledgement(cause.kind(), List.of(cause), 0, user, "");
    }
}
