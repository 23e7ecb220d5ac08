package io.waystation.broker.group.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.call.PolicyCalls;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.internal.status.Holding;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

final class TopicQuotasTest extends StorageFixture {
    private static final String TEN_MESSAGES = "quota=97KiB";
    private static final String REFUSED = "QUOTA_EXCEEDED";

    @Test
    void warnsAndThenRefusesOnlyTheFullTopic() {
        group.setPolicy("logs-*", TEN_MESSAGES);
        store("logs-a", 8);
        group.advanceMs(10_000);
        assertEquals(List.of("logs-a"), subjects("TOPIC_QUOTA_NEAR"));

        store("logs-a", 2);
        for (MessageDraft draft : List.of(draft(), scheduled(), half())) {
            assertEquals(REFUSED, send("logs-a", draft));
        }
        store("logs-b", 1);
        store("orders", 20);
        group.advanceMs(10_000);
        assertEquals(List.of("logs-a"), subjects("TOPIC_QUOTA_REACHED"));
        assertEquals("logs-a", status("", 1).holdings().getFirst().name());

        group.setPolicy("logs-*", "");
        store("logs-a", 1);
        group.advanceMs(10_000);
        assertEquals(List.of(), group.engine.alarms().list());
    }

    @Test
    void countsUncommittedSends() {
        group.setPolicy("T", TEN_MESSAGES);
        group.store.log().hold(true);
        for (int i = 0; i < 30; i++) {
            group.send("T", 0, List.of(draft()));
            group.executor.run();
        }

        assertEquals(20, Collections.frequency(group.drainEvents(), "refused " + REFUSED));
    }

    @Test
    void countsPendingMessagesAfterARestartAndStillDeliversThem() {
        group.setPolicy("T", TEN_MESSAGES);
        for (int i = 0; i < 5; i++) {
            send("T", scheduled());
            send("T", half());
        }
        restart();
        assertEquals(REFUSED, send("T", draft()));

        group.advanceMs(101_000);
        assertEquals(5, group.bodies("T", 0).size());
    }

    @Test
    void resumesWhenConsumedMessagesAreDeleted() {
        group.setPolicy("T", "untilConsumed=10m " + TEN_MESSAGES);
        store("T", 10);
        consume("g", "T", 4);
        assertEquals(REFUSED, send("T", draft()));

        group.advanceMs(900_000);
        store("T", 4);
        assertEquals(REFUSED, send("T", draft()));
    }

    @Test
    void unreadDeadLettersCountForTheTopicThatTheyCameFrom() {
        group.setPolicy("*", TEN_MESSAGES);
        for (String topic : List.of("T", "other")) {
            store(topic, 1);
            consume("g", topic, 1);
        }
        for (int i = 0; i < 10; i++) {
            assertEquals(
                    "stored",
                    send(
                            "%DLQ%g",
                            GroupFixture.draft("x".repeat(MESSAGE_BYTES), "RETRY_TOPIC\1T\2")));
        }
        group.advanceMs(11_000);
        assertEquals(REFUSED, send("T", draft()));
        assertEquals("retries", holding("T").heldBy());
        store("other", 1);

        consume("handler", "%DLQ%g", 10);
        group.advanceMs(11_000);
        store("T", 1);
    }

    @Test
    void theMessagesThatAnUndeleteHoldsDoNotCount() {
        group.setPolicy("T", "untilConsumed=5min " + TEN_MESSAGES);
        store("T", 1);
        consume("unused", "T", 1);
        group.engine.topics().deleteGroup("unused", true, group.completion(""));
        for (int sent = 9; sent < 30; sent += 8) {
            store("T", 8);
            consume("g", "T", sent);
            group.advanceMs(420_000);
        }
        assertEquals(24, group.bodies("T", 0).size());
        assertEquals(
                List.of("deleted-hold", "topic"),
                status("T", 2).holdings().stream().map(Holding::kind).toList());
    }

    @Test
    void theMessagesThatAnUndeleteHoldsDoNotCountBetweenATopicsTurns() {
        group.setPolicy("*", "untilConsumed=5min " + TEN_MESSAGES);
        List<String> topics = List.of("A", "B");
        for (String topic : topics) {
            group.engine
                    .topics()
                    .putTopic(
                            new TopicSettings(topic, 0, 1_024, 1_024, 6, 0, false),
                            group.topicReply());
            store(topic, 1);
            consume("unused", topic, 1);
        }
        group.engine.topics().deleteGroup("unused", true, group.completion(""));
        for (String topic : topics) {
            store(topic, 8);
            for (int reader = 0; reader < 20; reader++) {
                consume("g" + reader, topic, 9);
            }
        }
        group.advanceMs(420_000);

        for (int turn = 0; turn < topics.size(); turn++) {
            group.advanceMs(10_000);
            topics.forEach(topic -> store(topic, 3));
        }
    }

    @Test
    void sendsAndExpiryResumeAfterAClockThatWasAheadIsCorrected() {
        group.setPolicy("T", "untilConsumed=5min " + TEN_MESSAGES);
        store("T", 1);
        long trueMs = group.environment.wallMs();
        group.environment.setWallMs(trueMs + TimeUnit.DAYS.toMillis(30));
        store("T", 1);
        group.advanceMs(20_000);
        group.environment.setWallMs(trueMs + 20_000);
        group.advanceMs(20_000);
        group.engine.retention().resume(group.completion(""));
        for (int sent = 7; sent < 30; sent += 5) {
            store("T", 5);
            consume("g", "T", sent);
            group.advanceMs(240_000);
            assertFalse(group.bodies("T", 0).isEmpty(), "the minimum age still holds");
            group.advanceMs(240_000);
        }
        assertEquals(List.of(), group.bodies("T", 0));
    }

    @Test
    void aPreviewNamesTheTopicsThatAQuotaWouldRefuse() {
        store("large", 12);
        store("little", 2);
        PolicyCalls.Preview preview =
                group.result(reply ->
                        group.engine
                                .retention()
                                .policies()
                                .preview(
                                        List.of(TopicPolicy.parse("l*", TEN_MESSAGES)),
                                        _ -> Stream.of(),
                                        reply));
        assertEquals(List.of("large"), preview.refused());
    }

    @Test
    void onlyWarnsOfDeadLetters() {
        group.setPolicy("%DLQ%*", TEN_MESSAGES);
        store("%DLQ%g", 12);
        group.advanceMs(10_000);

        assertEquals(List.of("%DLQ%g"), subjects("TOPIC_QUOTA_REACHED"));
        assertFalse(holding("%DLQ%g").isRefused());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raise", "shorten", "purge"})
    void eachRemedyEndsTheAlarmButConsumingDoesNot(String remedy) {
        group.setPolicy("T", TEN_MESSAGES);
        store("T", 10);
        consume("g", "T", 10);
        group.advanceMs(120_000);
        assertEquals(List.of("T"), subjects("TOPIC_QUOTA_REACHED"));

        switch (remedy) {
            case "raise" -> group.setPolicy("T", "quota=1GB");
            case "shorten" -> group.setPolicy("T", "untilConsumed=5min " + TEN_MESSAGES);
            default ->
                    group.engine
                            .retention()
                            .policies()
                            .purge("T", Long.MAX_VALUE, "ann", true, group.reply("purge"));
        }
        group.advanceMs(600_000);
        group.drainEvents();

        assertEquals(List.of(), group.engine.alarms().list());
        store("T", 1);
    }
}
