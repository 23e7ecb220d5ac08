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
 * Something that no client should send, made by chance, and what a server may do about it.
 *
 * @param kind of the fault, for reports
 * @param bytes to write to a new connection
 * @param codes that the answer may have; empty when there is none to expect
 * @param mustClose whether the server has to close the connection by itself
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

    /** What a name server or broker that has a topic may be given. */
    public static BadInput next(RandomGenerator random, String topic) {
        return switch (random.nextInt(14)) {
            case 0 -> closed("wrong frame length", wrongLength(random));
            case 1 -> closed("wrong header length", wrongHeaderLength(random));
            case 2 -> closed("unknown serialisation", unknownSerialization(random));
            case 3 -> closed("broken JSON header", brokenJson(random));
            case 4 -> closed("broken binary header", brokenBinary(random));
            case 5 -> open("frame that never ends", unfinished(random));
            case 6 -> open("random bytes", bytes(random, 1 + random.nextInt(500)));
            case 7 -> closed("start of TLS", HexFormat.of().parseHex("160301020001fc03030102"));
            case 8 -> answered("unknown code", unknownCode(random), NOT_SUPPORTED);
            case 9 -> missingField(random, topic);
            case 10 -> wrongType(random, topic);
            case 11 -> illegalName(random);
            case 12 -> truncatedBatch(random, topic);
            default -> body(random, topic);
        };
    }

    private static BadInput closed(String kind, byte[] bytes) {
        return new BadInput(kind, ByteBuffer.wrap(bytes), Set.of(), true);
    }

    private static BadInput open(String kind, byte[] bytes) {
        return new BadInput(kind, ByteBuffer.wrap(bytes), Set.of(), false);
    }

    private static BadInput answered(String kind, byte[] bytes, Integer... codes) {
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

    /** The first byte of a TLS handshake would be taken for one. */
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
        byte[] whole = json(PULL, Map.of("topic", "T"));
        return frame(0, Arrays.copyOf(whole, random.nextInt(whole.length - 1)), new byte[5]);
    }

    private static byte[] brokenBinary(RandomGenerator random) {
        // A remark that is said to be longer than all the rest.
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
        // Above Waystation's own codes, and within the 16 bits of a binary header.
        return frame(25_000 + random.nextInt(5_000), Map.of("a", "b"), new byte[10]);
    }

    private static BadInput missingField(RandomGenerator random, String topic) {
        Map<String, String> fields = send(topic);
        fields.remove(Set.of("b", "e", "h").stream().sorted().toList().get(random.nextInt(3)));
        return switch (random.nextInt(4)) {
            case 0 -> refused("pull without fields", frame(PULL, Map.of(), new byte[0]));
            case 1 ->
                    refused(
                            "offset without fields",
                            frame(UPDATE_OFFSET, Map.of(), bytes(random, 9)));
            case 2 -> refused("route without topic", frame(ROUTE, Map.of(), new byte[0]));
            default -> refused("send without a field", frame(SEND_V2, fields, new byte[10]));
        };
    }

    private static BadInput refused(String kind, byte[] bytes) {
        // A name server does not know the broker's commands, nor a broker a name server's.
        return answered(
                kind, bytes, SYSTEM_ERROR, NOT_SUPPORTED, MESSAGE_ILLEGAL, INVALID_PARAMETER);
    }

    private static BadInput wrongType(RandomGenerator random, String topic) {
        String bad = BAD_NUMBERS[random.nextInt(BAD_NUMBERS.length)];
        Map<String, String> fields = send(topic);
        fields.put(random.nextBoolean() ? "e" : "g", bad);
        return switch (random.nextInt(3)) {
            case 0 ->
                    refused(
                            "heartbeat without a body",
                            frame(HEARTBEAT, Map.of(), bytes(random, 40)));
            case 1 -> refused("lock without a body", frame(LOCK, Map.of(), bytes(random, 40)));
            default -> refused("number '" + bad + "'", frame(SEND_V2, fields, new byte[10]));
        };
    }

    private static BadInput illegalName(RandomGenerator random) {
        int at = random.nextInt(BAD_TOPIC_CHARACTERS.length());
        String name =
                random.nextInt(5) == 0
                        ? "t".repeat(128 + random.nextInt(30_000))
                        : "T" + BAD_TOPIC_CHARACTERS.charAt(at) + "T";
        if (random.nextBoolean()) {
            return refused("illegal topic", frame(SEND_V2, send(name), new byte[10]));
        }
        Map<String, String> made = new TreeMap<>(Map.of("topic", name, "defaultTopic", "TBW102"));
        made.putAll(Map.of("readQueueNums", "4", "writeQueueNums", "4", "perm", "6"));
        made.putAll(Map.of("topicFilterType", "SINGLE_TAG", "topicSysFlag", "0", "order", "false"));
        return refused("illegal new topic", frame(CREATE_TOPIC, made, new byte[0]));
    }

    private static BadInput truncatedBatch(RandomGenerator random, String topic) {
        ByteBuffer batch = ByteBuffer.allocate(3 * 40);
        for (int i = 0; i < 3; i++) {
            // Length, magic, checksum, flag, body, properties.
            batch.putInt(40).putInt(0).putInt(0).putInt(0).putInt(18).put(new byte[18]);
            batch.putShort((short) 0);
        }
        byte[] cut = Arrays.copyOf(batch.array(), 1 + random.nextInt(batch.capacity() - 1));
        cut = cut.length % 40 == 0 ? Arrays.copyOf(cut, cut.length - 1) : cut;
        Map<String, String> fields = send(topic);
        fields.put("m", "true");
        return refused("truncated batch", frame(SEND_BATCH, fields, cut));
    }

    private static BadInput body(RandomGenerator random, String topic) {
        Map<String, String> fields = send(topic);
        if (random.nextInt(4) == 0) {
            byte[] large = new byte[BODY_BYTES_MAX + 1 + random.nextInt(1 << 20)];
            return refused("oversized body", frame(SEND_V2, fields, large));
        }
        // Servers keep what they are given: the consumer finds out.
        fields.put("f", Integer.toString(COMPRESSED | random.nextInt(8) << 8));
        byte[] noise = bytes(random, 1 + random.nextInt(5000));
        return answered(
                "corrupt compressed body", frame(SEND_V2, fields, noise), SUCCESS, NOT_SUPPORTED);
    }

    /** Fields of a send in their one-letter form; all is well with them. */
    private static Map<String, String> send(String topic) {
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
