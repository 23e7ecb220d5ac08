package io.waystation.broker.group.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.RedeliveryMark;
import io.waystation.broker.group.site.SiteSetup;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/** Tests the format and the feature level of redelivery marks. */
final class RedeliveryLogTest {
    private static final RedeliveryMark MARK = new RedeliveryMark(15, 256);

    @Test
    void keepsItsLevel4Format() {
        ByteBuffer out = ByteBuffer.allocate(64);
        MARK.encode(out, new QueueKey("C", 7));
        assertEquals(
                "000143" + "0000000000000007" + "000000000000000f" + "0000000000000100",
                HexFormat.of().formatHex(out.array(), 0, out.position()));

        GroupFixture group = new GroupFixture().started();
        record(group);
        assertEquals(
                "000000000000000f" + "0000000000000100",
                HexFormat.of()
                        .formatHex(
                                group.store
                                        .state()
                                        .get(
                                                HexFormat.of()
                                                        .parseHex("774300" + "0000000000000007"))));
    }

    @Test
    void waitsForTheUpgradeOfALinkedSite() {
        GroupFixture group = new GroupFixture();
        group.engine.site().fence().configure(new SiteSetup("a", "a", true, 0, false, true, 2_000));
        group.started();
        for (int level : List.of(3, 4)) {
            group.engine.site().authority().observeFeatureLevel(level);
            record(group);
            assertEquals(
                    level == 4 ? 15 : 0, group.engine.redeliveries().deliveredSince("C", 7, 256));
        }
    }

    private static void record(GroupFixture group) {
        group.engine.redeliveries().record("C", 7, MARK);
        group.executor.run();
    }
}
