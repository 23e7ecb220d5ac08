package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.Map;

/** Pins the format of the handshake messages that feature level 3 adds. */
final class HandshakeFormatTest {
    private static final HexFormat HEX = HexFormat.of();

    @Test
    void greetingKeepsItsFormatAndMayGrow() {
        Greeting greeting = new Greeting(7, 256, 40_000, true, "abc");
        String fields = "000000000000000700000000000001009c400103616263";
        assertEquals("0017" + fields, HEX.formatHex(greeting.encode()));
        assertEquals(
                greeting, Greeting.decode(Unpooled.wrappedBuffer(HEX.parseHex(fields + "ff"))));
    }

    @Test
    void generationsFollowTheGreeting() {
        Greeting greeting = new Greeting(7, 256, 40_000, true, "", 1, Map.of(new NodeId("n"), 2));
        String fields = "000000000000000700000000000001009c400100" + "000000010001016e00000002";
        assertEquals("0020" + fields, HEX.formatHex(greeting.encode()));
        assertEquals(
                greeting, Greeting.decode(Unpooled.wrappedBuffer(HEX.parseHex(fields + "ff"))));
    }

    @Test
    void refusalOfADuplicateKeepsItsFormat() {
        byte[] fields = HEX.parseHex("00000000000000070000000000000100683a31");
        PeerProcess process = PeerProcess.decode(Unpooled.wrappedBuffer(fields));
        assertEquals(7, process.incarnation());
        assertEquals("h:1", process.address());
        assertEquals("00130000000000000007", HEX.formatHex(process.encode(), 0, 10));
    }
}
