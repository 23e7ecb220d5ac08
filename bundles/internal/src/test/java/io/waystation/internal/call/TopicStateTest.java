package io.waystation.internal.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.call.TopicCalls.Lag;
import io.waystation.internal.call.TopicCalls.States;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class TopicStateTest {
    @Test
    void theLargestLagIsThatOfOneConsumerGroupInAllBrokerGroups() {
        States first =
                new States(
                        Map.of("orders", new TopicState(100, 0, true, false, 0)),
                        List.of(new Lag("orders", "billing", 5), new Lag("orders", "audit", 7)));
        States second =
                new States(
                        Map.of("orders", new TopicState(20, 0, true, true, 9)),
                        List.of(new Lag("orders", "billing", 4)));

        assertEquals(
                Map.of("orders", new TopicState(120, 9, true, true, 9)),
                TopicState.combine(List.of(first, second), true));
        assertEquals(
                Map.of("orders", new TopicState(100, 7, false, false, 0)),
                TopicState.combine(List.of(first), false));
    }
}
