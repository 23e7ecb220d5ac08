package io.waystation.broker.group.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.spi.cluster.FeatureLevel;

import org.junit.jupiter.api.Test;

import java.util.List;

final class GroupCreationTimeTest {
    private final GroupFixture group = new GroupFixture().started();

    @Test
    void onlyAnOperatorsCreationAtLevel6IsRecordedAndNoChangeMovesIt() {
        group.environment.setFeatureLevel(FeatureLevel.V5);
        put("old");
        group.environment.setFeatureLevel(FeatureLevel.V6);
        long nowMs = group.environment.wallMs();
        put("created");
        group.engine.topics().ensureGroup("automatic", group.completion(""));
        group.advanceMs(5_000);

        List<String> names = List.of("old", "created", "automatic");
        names.forEach(this::put);
        assertEquals(
                List.of(0L, nowMs, 0L),
                names.stream().map(name -> group.engine.view().group(name).createdAtMs()).toList());
    }

    private void put(String name) {
        group.engine.topics().putGroup(ConsumerGroupSettings.defaults(name), group.completion(""));
        group.executor.run();
    }
}
