package io.waystation.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.net.Addresses;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

class MessageTest {

    @Test
    void withMethodsReturnCopies() {
        byte[] body = {1, 2, 3};
        Message plain = Message.of("T", body);
        body[0] = 9;
        plain.body()[1] = 9;
        assertArrayEquals(new byte[] {1, 2, 3}, plain.body());
        Message tagged = plain.withTag("A").withProperty("p", "v").withOrderingKey("k");
        assertEquals(Map.of(), plain.properties());
        assertEquals(Map.of("TAGS", "A", "p", "v", "__SHARDINGKEY", "k"), tagged.properties());
    }

    @Test
    void rejectsInvalidMessageOnCreation() {
        Message message = Message.of("T", "");
        assertThrows(IllegalArgumentException.class, () -> Message.of("a b", ""));
        assertThrows(IllegalArgumentException.class, () -> Message.of("", ""));
        assertThrows(IllegalArgumentException.class, () -> message.withProperty("KEYS", "k"));
        assertThrows(IllegalArgumentException.class, () -> message.withProperty("p", "\u0001"));
        assertThrows(IllegalArgumentException.class, () -> message.withProperty("", "v"));
        assertThrows(IllegalArgumentException.class, () -> message.withKey("a b"));
        assertThrows(IllegalArgumentException.class, () -> message.withDelayLevel(19));
        assertThrows(IllegalArgumentException.class, () -> message.withTag("\u0002"));
    }

    @Test
    void idsAreUniqueAndInRocketMqFormat() {
        Set<String> ids = new HashSet<>();
        long nowMs = System.currentTimeMillis();
        for (int i = 0; i < 50_000; i++) {
            String id = ClientIds.messageId(nowMs);
            assertTrue(id.matches("[0-9A-F]{32}"), id);
            ids.add(id);
        }
        assertEquals(50_000, ids.size());
        assertNotEquals(ClientIds.clientId(), ClientIds.clientId());
    }

    @Test
    void badOptionsAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> ClientOptions.of(" ; "));
        assertThrows(IllegalArgumentException.class, () -> ClientOptions.of("host"));
        assertThrows(IllegalArgumentException.class, () -> ClientOptions.of("host:0"));
        assertThrows(IllegalArgumentException.class, () -> ClientOptions.of("host:99999"));
        assertThrows(IllegalArgumentException.class, () -> ProducerOptions.group("a b"));
        assertThrows(IllegalArgumentException.class, () -> ProducerOptions.group("g").timeoutMs(0));
        assertThrows(IllegalArgumentException.class, () -> StartFrom.time(-1));
        assertEquals(2, ClientOptions.of("a:1; [::1]:2").nameServers().size());
        assertEquals("::1", Addresses.parse("[::1]:2").getHostString());
    }
}
