package io.waystation.bridge.home;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.jms.JmsAddress;

import org.junit.jupiter.api.Test;

import java.util.Base64;
import java.util.List;

final class StateRecordTest {
    @Test
    void keepsTheFormatOfFeatureLevel4() {
        byte[] stored =
                Base64.getDecoder()
                        .decode(
                                "AQAAAAIBcQIAAAAESUQ6MQsAAAAHcmVjZWlwdA0AAAAEAAAABA4AAAASVAAAAARJRDphVAAAAARJRDpi");
        StateRecord record = new StateRecord("ID:1", "receipt", List.of("ID:a", "ID:b"));
        assertEquals(record, StateRecord.decode(stored));
        assertArrayEquals(stored, record.encode(JmsAddress.queue("q")));
    }
}
