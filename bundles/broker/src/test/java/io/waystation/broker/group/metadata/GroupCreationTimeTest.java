package io.waystation.broker.group.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.ConsumerGroupSettings;

import org.junit.jupiter.api.Test;

import java.util.List;

final class GroupCreationTimeTest {
    private final GroupFixture group = new GroupFixture().started();

    @Test
    void onlyAnOperatorsCreationIsRecordedAndNoChangeMovesIt() {

        long nowMs = group.environment.wallMs();
        put("created");
        group.engine.topics().ensureGroup("automatic", group.completion(""));
        group.advanceMs(5_000);

        List<String> names = List.of("created", "automatic");
        names.forEach(this::put);
        assertEquals(
                List.of(nowMs, 0L),
                names.stream().map(name -> group.engine.view().group(name).createdAtMs()).toList());
    }

    private void put(String name) {
        group.engine.topics().putGroup(ConsumerGroupSettings.defaults(name), group.completion(""));
        group.executor.run();
    }
}
