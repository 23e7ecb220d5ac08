package io.waystation.broker.group.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.format.PopFilter;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;

final class PopFilterTest extends PopFixture {
    @Test
    void aFilterOutlastsARestartButNotItsGroupOrTopic() {
        sendToOneQueue("m");
        PopFilter deleted = put("deleted");
        PopFilter kept = put("kept");

        group.engine.topics().deleteGroup("deleted", true, group.completion(""));
        group.executor.run();
        restart(group.store);
        assertNull(stored(deleted));
        assertEquals(kept, stored(kept));

        group.engine.topics().deleteTopic("T", group.completion(""));
        group.executor.run();
        restart(group.store);
        assertNull(stored(kept));
    }

    @Test
    void filtersNeedFeatureLevel7() {
        assertTrue(group.engine.pops().storesFilters());
        group.environment.setFeatureLevel(FeatureLevel.BASE);
        assertFalse(group.engine.pops().storesFilters());
    }

    @Test
    void theFormatIsStable() {
        byte[] bytes =
                HexFormat.of()
                        .parseHex("000167" + "00000007" + "0000000000000009" + "00012a" + "01");
        PopFilter filter = new PopFilter("g", 7, 9, "*", true);
        ByteBuffer encoded = ByteBuffer.allocate(filter.length());
        filter.encode(encoded);

        assertEquals(ByteBuffer.wrap(bytes), encoded.flip());
        assertEquals(filter, PopFilter.decode(ByteBuffer.wrap(bytes)));
    }

    @Test
    void theEntryKindAndTheRowOfLevel7AreStable() {
        sendToOneQueue("m");
        String topic = "%08x".formatted(put("g").topic());

        assertEquals(18, EntryKind.POP_FILTER);
        assertEquals(
                "000167" + topic + "0000000000000001" + "000470616964" + "00",
                HexFormat.of()
                        .formatHex(
                                group.store
                                        .state()
                                        .get(
                                                HexFormat.of()
                                                        .parseHex("666700" + "00000000" + topic))));
    }

    private PopFilter put(String name) {
        PopFilter filter =
                new PopFilter(name, group.engine.view().topic("T").number(), 1, "paid", false);
        group.engine.topics().ensureGroup(name, group.completion(""));
        group.engine.pops().putFilter(filter, group.completion(""));
        group.executor.run();
        return filter;
    }

    private @Nullable PopFilter stored(PopFilter filter) {
        return group.engine.view().filters().of(filter.group(), filter.topic());
    }
}
