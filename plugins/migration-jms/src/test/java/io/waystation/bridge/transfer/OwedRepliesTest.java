package io.waystation.bridge.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.bridge.home.StateRecord;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;

final class OwedRepliesTest {
    private static final StateRecord STORED =
            new StateRecord("ID:record", "owed", List.of("alias", "ID:1", "order", "500"));

    private final List<String> events = new ArrayList<>();
    private final OwedReplies owed =
            new OwedReplies(List.of(STORED), events::add, () -> events.add("forgetting"));

    @ParameterizedTest
    @CsvSource({
        "alias, ID:1, 0",
        "alias, order, 0",
        "alias, '', 0",
        "alias, ID:2, 1",
        "alias, invented, 1",
        "other, ID:1, 1"
    })
    void onlyItsOwnReplyEndsARequest(String destination, String correlationId, int left) {
        owed.answer(
                new JmsFields()
                        .with(JmsField.DESTINATION, JmsAddress.queue(destination))
                        .with(JmsField.CORRELATION_ID, correlationId));
        assertEquals(left, owed.count(0));
        assertEquals(left == 0 ? List.of(STORED.id()) : List.of(), events);
    }

    @Test
    void anExpiredRequestNeedsNoReply() {
        assertEquals(List.of(1L, 0L), List.of(owed.count(499), owed.count(500)));
    }

    @Test
    void reportsThatItForgetsTheOldestBeyondTheLimit() {
        JmsFields request = new JmsFields().with(JmsField.REPLY_TO, JmsAddress.queue("alias"));
        for (int i = 0; i < OwedReplies.OWED_MAX; i++) {
            assertEquals(List.of("alias", "", "", "0"), owed.expect(request).values());
        }
        assertEquals(List.of("forgetting", STORED.id()), events);
    }
}
