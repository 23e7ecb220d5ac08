package io.waystation.broker.group.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.format.RemovalCause;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.internal.store.StateChanges;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The records of why messages left a topic. */
final class RemovalsTest extends StorageFixture {
    /** The format of feature level 5. Later releases must read it unchanged. */
    private static final String ENTRY =
            "000154"
                    + "06"
                    + "0003616e6e"
                    + "0000000000000007"
                    + "0000000000000002"
                    + "0000000000000064"
                    + "00000000000000c8";

    @Test
    void nameTheCauseAndItsOriginAndSurviveAFailover() {
        store("T", 10);
        consume("g", "T", 4);
        group.setPolicy("T*", "untilConsumed=5min");
        group.advanceMs(380_000);
        consume("g", "T", 5);
        purge("ann");
        store("T", 1);
        purge("bob");

        restart();
        assertEquals(List.of("OPERATOR ann 6 5", "OPERATOR bob 1 1", "POLICY T* 4 0"), records());
    }

    @Test
    void fitTheStateTableForTheLongestRetryTopic() {
        String topic = "%RETRY%" + "g".repeat(255) + "_" + "t".repeat(127);

        byte[] key = new Removal.Key(topic, RemovalCause.AGE, "").bytes();

        assertEquals(StateChanges.KEY_BYTES_MAX, key.length);
    }

    @Test
    void countAMessageOnceIfTwoPurgesOverlap() {
        store("T", 10);
        group.store.log().hold(true);
        purge("ann");
        purge("bob");
        group.store.log().hold(false);
        group.store.log().flush();
        group.advanceMs(1_000);
        assertEquals(List.of("OPERATOR ann 10 10"), records());
    }

    @Test
    void beyondTheLimitOfAListingTheOldestAreOnlyCounted() {
        for (int i = 0; i < RemovalLog.LISTED_MAX + 2; i++) {
            store("T", 1);
            purge("user" + i);
            group.environment.advanceMs(1);
        }
        assertEquals(2, listing().omitted());
        assertEquals(
                List.of("OPERATOR user2 1 1"),
                records().stream().filter(each -> each.matches("OPERATOR user[012] .*")).toList());
    }

    @Test
    void areDroppedAfterThirtyDays() {
        store("T", 1);
        purge("ann");
        group.environment.advanceMs(Duration.ofDays(29).toMillis());
        group.advanceMs(120_000);
        assertEquals(1, records().size());
        group.environment.advanceMs(Duration.ofDays(1).toMillis());
        group.advanceMs(120_000);
        assertEquals(List.of(), records());
    }

    @Test
    void keepTheirFormat() {
        Removal removal =
                new Removal(new Removal.Key("T", RemovalCause.OPERATOR, "ann"), 7, 2, 100, 200);
        ByteBuffer encoded = ByteBuffer.allocate(removal.length());
        removal.encode(encoded);
        assertEquals(ENTRY, HexFormat.of().formatHex(encoded.array()));

        StateChanges changes = new StateChanges();
        Removal.apply(ByteBuffer.wrap(HexFormat.of().parseHex(ENTRY)), changes);
        List<String> rows = new ArrayList<>();
        changes.forEach((key, value) ->
                rows.add(HexFormat.of().formatHex(key) + " " + HexFormat.of().formatHex(value)));
        assertEquals(List.of("52540006de3f837829bc51d4 " + ENTRY), rows);
    }

    private void purge(String user) {
        group.engine
                .retention()
                .policies()
                .purge("T", Long.MAX_VALUE, user, true, group.reply("purge"));
        group.executor.run();
    }

    private RemovalLog.Listing listing() {
        return group.result(reply -> group.engine.removals().list("T", reply));
    }

    private List<String> records() {
        return listing().removals().stream()
                .map(each ->
                        "%s %s %d %d"
                                .formatted(
                                        each.key().cause().name(),
                                        each.key().origin(),
                                        each.messages(),
                                        each.unread()))
                .sorted()
                .toList();
    }
}
