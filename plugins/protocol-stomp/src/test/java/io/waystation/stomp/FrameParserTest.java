package io.waystation.stomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.waystation.spi.protocol.ProtocolException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Tests what the parser makes of damaged frames. */
@SuppressWarnings({"StringConcatToTextBlock", "EnumOrdinal"})
class FrameParserTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long ALLOCATED_BYTES_MAX = 1 << 20;
    private static final String INSERTED = "\0\n\r:\\9-c\u00ff";
    private static final String FRAMES =
            String.join(
                    "\0\n",
                    "SEND\n"
                            + "destination:/queue/A,/topic/B\n"
                            + "content-length:5\n"
                            + "note:a\\cb\n"
                            + "priority:7\n\n"
                            + "ab\0cd",
                    "SEND\r\n"
                            + "destination:/queue/A\r\n"
                            + "content-type:text/plain\r\n"
                            + "expires:1\r\n\r\n"
                            + "text",
                    "ACK\nid:1\ncontent-length:9\n\n",
                    "DISCONNECT\n\n",
                    "");

    @Test
    void mutatedFramesAreParsedOrRefusedWithinAMemoryCapHoweverTheyArrive() {
        SplittableRandom random = new SplittableRandom(1);
        assertEquals(4, parse(FRAMES, Version.V1_2, 1).size());
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            String input = mutate(random);
            Version version = Version.values()[i % Version.values().length];
            long before = THREADS.getCurrentThreadAllocatedBytes();
            List<String> whole = parse(input, version, input.length());
            long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            assertTrue(allocated < ALLOCATED_BYTES_MAX, () -> allocated + " bytes for " + input);
            assertEquals(whole, parse(input, version, random.nextInt(1, 20)), input);
            refused += whole.contains("refused") ? 1 : 0;
        }
        assertTrue(refused > 2_000 && refused < 18_000, refused + " inputs were refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:b\n", "x"})
    void endlessHeadersAreRefused(String repeated) {
        assertEquals(
                List.of("refused"),
                parse("SEND\n" + repeated.repeat(300_000), Version.V1_2, 4_096));
    }

    private static String mutate(SplittableRandom random) {
        StringBuilder text = new StringBuilder(FRAMES);
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int at = random.nextInt(text.length());
            text.replace(
                    at,
                    at + random.nextInt(2),
                    String.valueOf(INSERTED.charAt(random.nextInt(INSERTED.length())))
                            .repeat(random.nextInt(4) == 0 ? 7 : 1));
        }
        return text.toString();
    }

    /** Describes the frames of an input that arrives in parts of one size. */
    private static List<String> parse(String input, Version version, int partBytes) {
        FrameParser parser = new FrameParser();
        parser.noteLogin(version);
        byte[] bytes = input.getBytes(StandardCharsets.ISO_8859_1);
        ByteBuf in = Unpooled.wrappedBuffer(bytes).writerIndex(0);
        List<String> frames = new ArrayList<>();
        try {
            while (in.writerIndex() < bytes.length) {
                in.writerIndex(Math.min(bytes.length, in.writerIndex() + partBytes));
                for (Frame frame = parser.next(in, _ -> true);
                        frame != null;
                        frame = parser.next(in, _ -> true)) {
                    frames.add(frame.command + frame.headers + Arrays.toString(frame.body));
                }
            }
        } catch (ProtocolException e) {
            frames.add("refused");
        }
        return frames;
    }
}
