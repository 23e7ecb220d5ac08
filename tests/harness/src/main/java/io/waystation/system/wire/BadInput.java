package io.waystation.system.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A randomly generated malformed input and the server reactions that are acceptable for it.
 *
 * @param kind a description of the defect, for failure messages
 * @param bytes the bytes to write to a new connection
 * @param codes the acceptable response codes, or empty if no response is expected
 * @param mustClose whether the server must close the connection
 */
public record BadInput(String kind, ByteBuffer bytes, Set<Integer> codes, boolean mustClose) {
    private static final int FRAME_BYTES_MAX = 16 << 20;
    private static final int BODY_BYTES_MAX = 4 << 20;

    private static final int SEND_V2 = 310;
    private static final int SEND_BATCH = 320;
    private static final int PULL = 11;
    private static final int HEARTBEAT = 34;
    private static final int UPDATE_OFFSET = 15;
    private static final int LOCK = 41;
    private static final int CREATE_TOPIC = 17;
    private static final int ROUTE = 105;

    private static final int SUCCESS = 0;
    private static final int SYSTEM_ERROR = 1;
    private static final int NOT_SUPPORTED = 3;
    private static final int MESSAGE_ILLEGAL = 13;
    private static final int INVALID_PARAMETER = 29;

    private static final int COMPRESSED = 1;
    private static final String BAD_TOPIC_CHARACTERS = " $/\\*äß中\u0000\n\"{";
    private static final String[] BAD_NUMBERS = {
        "", "x", "1x", "--1", "1e9", "99999999999999999999", " 1", "0x10", "true"
    };

    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * Generates a random malformed input for a name server or broker. The given topic must exist on
     * that server.
     */
    public static BadInput next(RandomGenerator random, String topic) {
        return switch (random.nextInt(14)) {
            case 0 -> expectingClose("wrong frame length", wrongLength(random));
            case 1 -> expectingClose("wrong header length", wrongHeaderLength(random));
            case 2 -> expectingClose("unknown serialisation", unknownSerialization(random));
            case 3 -> expectingClose("broken JSON header", brokenJson(random));
            case 4 -> expectingClose("broken binary header", brokenBinary(random));
            case 5 -> expectingNoResponse("frame that never ends", unfinished(random));
            case 6 -> expectingNoResponse("random bytes", bytes(random, 1 + random.nextInt(500)));
            case 7 ->
                    expectingClose(
                            "start of TLS", HexFormat.of().parseHex("160301020001fc03030102"));
            case 8 -> expectingResponse("unknown code", unknownCode(random), NOT_SUPPORTED);
            case 9 -> missingField(random, topic);
            case 10 -> wrongType(random, topic);
            case 11 -> illegalName(random);
            case 12 -> truncatedBatch(random, topic);
            default -> body(random, topic);
        };
    }

    private static BadInput expectingClose(String kind, byte[] bytes) {
        return new BadInput(kind, ByteBuffer.wrap(bytes), Set.of(), true);
    }

    private static BadInput expectingNoResponse(String kind, byte[] bytes) {
        return new BadInput(kind, ByteBuffer.wrap(bytes), Set.of(), false);
    }

    private static BadInput expectingResponse(String kind, byte[] bytes, Integer... codes) {
        return new BadInput(kind, ByteBuffer.wrap(bytes), Set.of(codes), false);
    }

    private static byte[] wrongLength(RandomGenerator random) {
        int length =
                switch (random.nextInt(3)) {
                    case 0 -> random.nextInt(4);
                    case 1 -> -1 - random.nextInt(Integer.MAX_VALUE);
                    default -> FRAME_BYTES_MAX + 1 + random.nextInt(Integer.MAX_VALUE >> 1);
                };
        return withoutTls(ByteBuffer.allocate(64).putInt(length).array());
    }

    /** Changes the first byte if the server would mistake it for the start of a TLS handshake. */
    private static byte[] withoutTls(byte[] bytes) {
        if (bytes[0] == 0x16) {
            bytes[0]++;
        }
        return bytes;
    }

    private static byte[] wrongHeaderLength(RandomGenerator random) {
        int length = 20 + random.nextInt(200);
        ByteBuffer frame = ByteBuffer.allocate(4 + length).putInt(length);
        frame.putInt(length - 3 + random.nextInt(1 << 20));
        return frame.array();
    }

    private static byte[] frame(int serialization, byte[] header, byte[] body) {
        ByteBuffer frame = ByteBuffer.allocate(8 + header.length + body.length);
        frame.putInt(4 + header.length + body.length);
        frame.putInt(serialization << 24 | header.length);
        return frame.put(header).put(body).array();
    }

    private static byte[] unknownSerialization(RandomGenerator random) {
        return frame(2 + random.nextInt(250), json(PULL, Map.of()), new byte[5]);
    }

    private static byte[] brokenJson(RandomGenerator random) {
        byte[] complete = json(PULL, Map.of("topic", "T"));
        return frame(0, Arrays.copyOf(complete, random.nextInt(complete.length - 1)), new byte[5]);
    }

    private static byte[] brokenBinary(RandomGenerator random) {
        // Builds a binary header whose remark field declares a length that exceeds the rest of the
        // header.
        ByteBuffer header = ByteBuffer.allocate(21 + random.nextInt(50));
        header.putShort((short) SEND_V2).put((byte) 0).putShort((short) 1).putInt(1).putInt(0);
        header.putInt(1000 + random.nextInt(1 << 20));
        return frame(1, header.array(), new byte[5]);
    }

    private static byte[] unfinished(RandomGenerator random) {
        byte[] frame = ByteBuffer.allocate(1000).putInt(15_000_000).putInt(100).array();
        return Arrays.copyOf(frame, 1 + random.nextInt(frame.length));
    }

    private static byte[] bytes(RandomGenerator random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] unknownCode(RandomGenerator random) {
        // Use an unknown request code that is higher than Waystation's own codes but still fits the
        // 16 bits of a binary header.
        return frame(25_000 + random.nextInt(5_000), Map.of("a", "b"), new byte[10]);
    }

    private static BadInput missingField(RandomGenerator random, String topic) {
        Map<String, String> fields = sendFields(topic);
        fields.remove(Set.of("b", "e", "h").stream().sorted().toList().get(random.nextInt(3)));
        return switch (random.nextInt(4)) {
            case 0 -> expectingError("pull without fields", frame(PULL, Map.of(), new byte[0]));
            case 1 ->
                    expectingError(
                            "offset without fields",
                            frame(UPDATE_OFFSET, Map.of(), bytes(random, 9)));
            case 2 -> expectingError("route without topic", frame(ROUTE, Map.of(), new byte[0]));
            default -> expectingError("send without a field", frame(SEND_V2, fields, new byte[10]));
        };
    }

    private static BadInput expectingError(String kind, byte[] bytes) {
        // NOT_SUPPORTED is acceptable because name servers and brokers reject each other's
        // commands.
        return expectingResponse(
                kind, bytes, SYSTEM_ERROR, NOT_SUPPORTED, MESSAGE_ILLEGAL, INVALID_PARAMETER);
    }

    private static BadInput wrongType(RandomGenerator random, String topic) {
        String bad = BAD_NUMBERS[random.nextInt(BAD_NUMBERS.length)];
        Map<String, String> fields = sendFields(topic);
        fields.put(random.nextBoolean() ? "e" : "g", bad);
        return switch (random.nextInt(3)) {
            case 0 ->
                    expectingError(
                            "heartbeat without a body",
                            frame(HEARTBEAT, Map.of(), bytes(random, 40)));
            case 1 ->
                    expectingError("lock without a body", frame(LOCK, Map.of(), bytes(random, 40)));
            default -> expectingError("number '" + bad + "'", frame(SEND_V2, fields, new byte[10]));
        };
    }

    private static BadInput illegalName(RandomGenerator random) {
        int at = random.nextInt(BAD_TOPIC_CHARACTERS.length());
        String name =
                random.nextInt(5) == 0
                        ? "t".repeat(128 + random.nextInt(30_000))
                        : "T" + BAD_TOPIC_CHARACTERS.charAt(at) + "T";
        if (random.nextBoolean()) {
            return expectingError("illegal topic", frame(SEND_V2, sendFields(name), new byte[10]));
        }
        Map<String, String> fields = new TreeMap<>(Map.of("topic", name, "defaultTopic", "TBW102"));
        fields.putAll(Map.of("readQueueNums", "4", "writeQueueNums", "4", "perm", "6"));
        fields.putAll(
                Map.of("topicFilterType", "SINGLE_TAG", "topicSysFlag", "0", "order", "false"));
        return expectingError("illegal new topic", frame(CREATE_TOPIC, fields, new byte[0]));
    }

    private static BadInput truncatedBatch(RandomGenerator random, String topic) {
        ByteBuffer batch = ByteBuffer.allocate(3 * 40);
        for (int i = 0; i < 3; i++) {
            // Each entry consists of length, magic, checksum, flag, body and properties.
            batch.putInt(40).putInt(0).putInt(0).putInt(0).putInt(18).put(new byte[18]);
            batch.putShort((short) 0);
        }
        byte[] truncated = Arrays.copyOf(batch.array(), 1 + random.nextInt(batch.capacity() - 1));
        truncated =
                truncated.length % 40 == 0
                        ? Arrays.copyOf(truncated, truncated.length - 1)
                        : truncated;
        Map<String, String> fields = sendFields(topic);
        fields.put("m", "true");
        return expectingError("truncated batch", frame(SEND_BATCH, fields, truncated));
    }

    private static BadInput body(RandomGenerator random, String topic) {
        Map<String, String> fields = sendFields(topic);
        if (random.nextInt(4) == 0) {
            byte[] large = new byte[BODY_BYTES_MAX + 1 + random.nextInt(1 << 20)];
            return expectingError("oversized body", frame(SEND_V2, fields, large));
        }
        // Flag the random body as compressed. Servers store a body without decompressing it, so
        // only the consumer detects that it is corrupt.
        fields.put("f", Integer.toString(COMPRESSED | random.nextInt(8) << 8));
        byte[] noise = bytes(random, 1 + random.nextInt(5000));
        return expectingResponse(
                "corrupt compressed body", frame(SEND_V2, fields, noise), SUCCESS, NOT_SUPPORTED);
    }

    /** Returns the header fields of a valid send request, with their one-letter names. */
    private static Map<String, String> sendFields(String topic) {
        Map<String, String> fields = new TreeMap<>();
        String[] values = {"G", topic, "TBW102", "4", "0", "0", "0", "0", "", "0", "false"};
        IntStream.range(0, values.length)
                .forEach(i -> fields.put(Character.toString('a' + i), values[i]));
        fields.put("m", "false");
        return fields;
    }

    private static byte[] frame(int code, Map<String, String> fields, byte[] body) {
        return frame(0, json(code, fields), body);
    }

    private static byte[] json(int code, Map<String, String> fields) {
        ObjectNode header = JSON.createObjectNode();
        header.put("code", code).put("flag", 0).put("language", "JAVA").put("opaque", 1);
        header.put("serializeTypeCurrentRPC", "JSON").put("version", 513);
        header.set("extFields", JSON.valueToTree(fields));
        return header.toString().getBytes(UTF_8);
    }
}
