package io.waystation.broker.group.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.RedeliveryMark;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;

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

    private static void record(GroupFixture group) {
        group.engine.redeliveries().record("C", 7, MARK);
        group.executor.run();
    }
}
