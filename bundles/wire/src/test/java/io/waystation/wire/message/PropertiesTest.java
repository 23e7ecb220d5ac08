package io.waystation.wire.message;

import static io.waystation.wire.message.StoredMessageTest.utf8;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

class PropertiesTest {

    private static final ByteBuffer BLOCK = utf8("KEYS\u0001k1 k2\u0002TAGS\u0001ü\u0002");

    private static String text(ByteBuffer block) {
        return StandardCharsets.UTF_8.decode(block.duplicate()).toString();
    }

    @Test
    void findsOnePropertyWithoutTheOthers() {
        assertEquals("k1 k2", MessageProperties.get(BLOCK, "KEYS"));
        assertEquals("ü", MessageProperties.get(BLOCK, "TAGS"));
        assertNull(MessageProperties.get(BLOCK, "TAG"));
        assertNull(MessageProperties.get(BLOCK, "k1 k2"));
        assertTrue(MessageProperties.has(BLOCK, "TAGS"));
        assertFalse(MessageProperties.has(utf8(""), "TAGS"));
    }

    @Test
    void readsIrregularBlocks() {
        assertEquals("v", MessageProperties.get(utf8("a\u0001v"), "a"));
        assertEquals("2", MessageProperties.get(utf8("a\u00011\u0002a\u00012\u0002"), "a"));
        assertEquals("", MessageProperties.get(utf8("a\u0001\u0002"), "a"));
        assertNull(MessageProperties.get(utf8("a\u0002\u0002"), "a"));
        assertEquals(
                Map.of("b", "x\u0001y"), MessageProperties.toMap(utf8("a\u0002b\u0001x\u0001y")));
        assertEquals("x\u0001y", MessageProperties.get(utf8("a\u0002b\u0001x\u0001y"), "b"));
    }

    @Test
    void hashesTagsAsJavaDoes() {
        for (String tag : new String[] {"TagA", "ü", "", "a long tag with 日本語"}) {
            ByteBuffer block = utf8("x\u0001y\u0002TAGS\u0001" + tag + "\u0002");
            int hash = MessageProperties.hashOf(block, 0, block.remaining(), "TAGS");
            assertEquals(tag.hashCode(), hash);
        }
        assertEquals(0, MessageProperties.hashOf(BLOCK, 0, 0, "TAGS"));
    }

    @Test
    void addsReplacesAndRemoves() {
        PropertiesWriter writer = new PropertiesWriter().load(BLOCK);
        writer.put("CLUSTER", "c").put("KEYS", "new").remove("TAGS").remove("absent");
        assertEquals("CLUSTER\u0001c\u0002KEYS\u0001new\u0002", text(writer.view()));
        assertEquals(text(writer.view()), text(writer.toBuffer()));
        assertEquals(writer.length(), writer.view().remaining());
        writer.load(utf8("a\u0001b")).put("c", "d".repeat(1000));
        assertEquals("b", MessageProperties.get(writer.view(), "a"));
        assertEquals(1000, String.valueOf(MessageProperties.get(writer.view(), "c")).length());
        assertEquals(0, writer.reset().length());
    }

    @Test
    void removesOnlyTheWholeName() {
        PropertiesWriter writer = new PropertiesWriter();
        writer.load(utf8("AB\u00011\u0002A\u00012\u0002B\u0001A\u0002A\u00013\u0002")).remove("A");
        assertEquals("AB\u00011\u0002B\u0001A\u0002", text(writer.view()));
    }

    @Test
    void refusesSeparatorsInsideAProperty() {
        PropertiesWriter writer = new PropertiesWriter();
        assertThrows(MessageFormatException.class, () -> writer.put("a\u0001", "b"));
        assertThrows(MessageFormatException.class, () -> writer.put("a", "b\u0002"));
        assertThrows(MessageFormatException.class, () -> writer.put("", "b"));
        assertEquals(0, writer.length());
    }

    @Test
    void roundTripsMaps() {
        Map<String, String> map = new LinkedHashMap<>();
        map.put("a", "1");
        map.put("b", "");
        assertEquals(map, MessageProperties.toMap(MessageProperties.ofMap(map)));
        assertEquals(Map.of(), MessageProperties.toMap(utf8("")));
    }
}
