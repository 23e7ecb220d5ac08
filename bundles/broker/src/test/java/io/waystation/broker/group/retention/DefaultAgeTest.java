package io.waystation.broker.group.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.ReclaimEntry;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.memory.MemoryGroupStore;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tests what a group deletes while no operator has set an age limit. */
final class DefaultAgeTest extends RetentionFixture {

    @BeforeEach
    void start() {
        start(Map.of());
    }

    @Test
    void deletesOnlyWhatEveryReaderHasConsumed() {
        send("T", "no-reader", "%DLQ%slow", "%RETRY%slow");
        consume("fast", "T", 10);
        consume("slow", "T", 4);
        consume("slow", "%RETRY%slow", 1);

        assertEquals(List.of(10), afterHours(71, "T"));
        assertEquals(
                List.of(6, 10, 10, 9), afterHours(2, "T", "no-reader", "%DLQ%slow", "%RETRY%slow"));
        assertEquals(List.of("AGE 4 0"), removals("T"));
        assertEquals(
                List.of(6, 10, 10, 9),
                afterHours(10_000, "T", "no-reader", "%DLQ%slow", "%RETRY%slow"));
        assertEquals(List.of(), group.engine.alarms().list());

        consume("slow", "T", 10);
        assertEquals(List.of(0), afterHours(0, "T"));
        assertEquals(0, group.engine.retention().unreadDeleted());
    }

    @ParameterizedTest
    @CsvSource({
        "broker.retention.hours, 72, 0",
        "retentionHours, 72, 0",
        "broker.retention.hours, 168, 10",
        "broker.retention.hours, 0, 10",
        "retentionHours, 0, 10",
        "broker.retention.bytes, 1, 0"
    })
    void aLimitThatIsSetTreatsConsumedAndUnreadMessagesAlike(String key, String value, int left) {
        start(Map.of(key, value));
        send("unread", "T");
        consume("g", "T", 10);

        assertEquals(List.of(left, left), afterHours(73, "unread", "T"));
    }

    @Test
    void aPolicyReplacesTheDefaultOnlyIfItHasAnAge() {
        group.setPolicy("aged", "age=100h");
        group.setPolicy("jobs", "untilConsumed=100h");
        group.setPolicy("sized", "size=1GB");
        for (String topic : List.of("aged", "jobs", "sized")) {
            send(topic);
            consume("g", topic, 4);
        }

        assertEquals(List.of(10, 10, 6), afterHours(73, "aged", "jobs", "sized"));
        assertEquals(List.of(0, 6, 6), afterHours(28, "aged", "jobs", "sized"));
        assertEquals(List.of("AGE 4 0"), removals("sized"));
        assertEquals(List.of("POLICY 4 0"), removals("jobs"));
    }

    @Test
    void tracesAndTopicsThatOnlyBroadcastingConsumersReadKeepTheAge() {
        String[] topics = {Names.TRACE_TOPIC, "prices", "shared", "%DLQ%g"};
        send(topics);
        consume("abandoned", Names.TRACE_TOPIC, 1);
        consume("offline", "shared", 1);
        group.broadcastTopics.addAll(List.of("prices", "shared", "%DLQ%g"));
        afterHours(0);

        assertEquals(List.of(10, 10, 10, 10), afterHours(71, topics));
        assertEquals(List.of(0, 0, 9, 10), afterHours(2, topics));
        assertEquals(List.of("AGE 10 10"), removals("prices"));
    }

    @Test
    void shortVisitsOfABroadcastingConsumerDeleteNoBacklog() {
        send("T");
        for (int day = 0; day < 10; day++) {
            afterHours(16);
            group.broadcastTopics.add("T");
            afterHours(0);
            assertEquals(List.of(10), afterHours(8, "T"));
            group.broadcastTopics.clear();
        }
    }

    @Test
    void aBroadcastTopicKeepsExpiringAfterARestart() {
        send("T");
        group.broadcastTopics.add("T");
        afterHours(0);
        afterHours(2);
        send("T");
        assertEquals(List.of(10), afterHours(71, "T"));

        group.engine.replication().detach();
        group.executor.run();
        group.started();
        assertEquals(List.of(0), afterHours(2, "T"));
    }

    @Test
    void aDeletedReaderKeepsItsBacklogWhileItCanBeUndeleted() {
        send("T", "other");
        consume("fast", "T", 10);
        consume("abandoned", "T", 4);
        assertEquals(List.of(6), afterHours(100, "T"));

        group.engine.topics().deleteGroup("abandoned", true, group.completion(""));
        consume("fast", "other", 10);
        assertEquals(List.of(6, 0), afterHours(0, "T", "other"));
        assertEquals(List.of(6), afterHours(23, "T"));
        assertEquals(List.of(0), afterHours(2, "T"));
    }

    @Test
    void aGroupWithoutUnreadMessagesOnlyTrims() {
        send("T");
        consume("g", "T", 10);

        assertEquals(List.of(0), afterHours(73, "T"));
        assertEquals(0, ReclaimEntry.wantedPosition(group.store.state()));
    }

    private void start(Map<String, String> settings) {
        group =
                new GroupFixture(new MemoryGroupStore(), true, DataRules.of(settings).retention())
                        .started();
    }

    private void send(String... topics) {
        Stream.of(topics).forEach(topic -> send(topic, 10));
    }

    /** Lets time pass, and returns the number of messages in each topic's first queue. */
    private List<Integer> afterHours(int hours, String... topics) {
        group.executor.run();
        group.environment.advanceMs(TimeUnit.HOURS.toMillis(hours));
        group.advanceMs(90_000);
        return Stream.of(topics).map(this::remaining).toList();
    }

    private List<String> removals(String topic) {
        RemovalLog.Listing listing =
                group.result(reply -> group.engine.removals().list(topic, reply));
        return listing.removals().stream()
                .map(each ->
                        each.key().cause().name() + " " + each.messages() + " " + each.unread())
                .toList();
    }
}
