package io.waystation.transport.features;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.features.FeatureState.Stage;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Pins the stored format of the membership record. */
final class MembershipRecordTest {
    private static final String STORED =
            """
            # Written by Waystation. Do not edit.
            node=n1
            stage=MEMBER
            featureLevel=2
            clusterId=abc-1
            createdMs=5
            confirmedId=abc-1
            peers=n2@mq2:10913,n3@[::1]:10913
            checksum=038b9ef1
            """;

    @Test
    void keepsItsFormat() {
        MembershipRecord record =
                new MembershipRecord(
                        new NodeId("n1"),
                        new FeatureState(
                                Stage.MEMBER,
                                new FeatureLevel(2),
                                new ClusterId("abc-1"),
                                5,
                                true,
                                0),
                        List.of("n2@mq2:10913", "n3@[::1]:10913"));
        assertEquals(STORED, record.encode());
        assertEquals(record, MembershipRecord.decode(STORED));
    }

    @Test
    void detectsEveryFlippedBitAndEveryTruncation() {
        for (int i = 0; i < STORED.length(); i++) {
            String truncated = STORED.substring(0, i);
            assertThrows(WaystationException.class, () -> MembershipRecord.decode(truncated));
            for (int bit = 0; bit < 7; bit++) {
                char[] text = STORED.toCharArray();
                text[i] = (char) (text[i] ^ (1 << bit));
                assertThrows(
                        WaystationException.class, () -> MembershipRecord.decode(new String(text)));
            }
        }
    }
}
