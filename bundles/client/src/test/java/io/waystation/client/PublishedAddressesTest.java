package io.waystation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.body.BrokerData;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class PublishedAddressesTest {
    private final List<String> disconnected = new ArrayList<>();
    private final PublishedAddresses published = new PublishedAddresses(true, disconnected::add);

    @Test
    void leavesTheBalancersConnectionOnceWhenTheMasterChanges() {
        assertEquals("lb:1", adopt("n1:1"));
        assertEquals(List.of(), disconnected);
        assertEquals("lb:1", adopt("n2:1"));
        assertEquals("lb:1", adopt("n2:1"));
        assertEquals(List.of("lb:1"), disconnected);
    }

    @Test
    void returnsToTheBalancerIfTheNodeIsUnreachable() {
        assertEquals("lb:1", adopt("n1:1"));
        assertFalse(published.avoid("other:1"));
        assertTrue(published.avoid("lb:1"));
        assertEquals("n1:1", adopt("n1:1"));
        assertTrue(published.avoid("n1:1"));
        assertEquals("lb:1", adopt("n1:1"));
    }

    private String adopt(String master) {
        BrokerData group =
                new BrokerData("C", "g1", Map.of(0L, master), null).withPublishedAddress("lb:1");
        return published.adopt(List.of(group)).get(0).addresses().get(0L);
    }
}
