package io.waystation.broker.group.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.Deletion;

import org.junit.jupiter.api.Test;

import java.util.List;

final class DeletionStateTest {
    private final GroupFixture group = new GroupFixture().started();

    @Test
    void findsTheDeletionsOfOneNameUntilTheyAreFinal() {
        for (String topic : List.of("T", "other", "T")) {
            group.send(topic, 0, "message");
            group.executor.run();
            group.engine.topics().deleteTopic(topic, group.completion(""));
            group.executor.run();
        }
        DeletionState deletions = group.engine.view().deletions();
        List<Long> ids = List.copyOf(deletions.all().keySet());
        assertEquals(List.of(ids.get(2), ids.get(0)), deletions.idsOfTopic("T"));

        group.environment.advanceMs(Deletion.WINDOW_MS);
        group.advanceMs(2_000);
        assertEquals(List.of(), deletions.idsOfTopic("T"));
    }
}
