package io.waystation.simulation.limits;

import static io.waystation.simulation.limits.Requests.messages;
import static io.waystation.simulation.limits.Requests.property;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.StoredMessage;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Generates requests for every request code, with field values at and around the broker's limits.
 * Each request starts with valid values in all known fields. Only a few fields are then replaced,
 * so that most requests pass validation.
 */
final class BoundaryRequests {
    private static final long[] NUMBERS = {
        Long.MIN_VALUE,
        Integer.MIN_VALUE,
        -5,
        0,
        4,
        8,
        12,
        16,
        256,
        1_024,
        Short.MAX_VALUE,
        3_600_000,
        43_200_000,
        Integer.MAX_VALUE,
        Long.MAX_VALUE
    };
    private static final int[] NAME_LENGTHS = {
        1, 120, 127, 248, 255, 255, 383, 390, 400, 1_024, 32_767, 65_536
    };
    private static final List<String> PROPERTIES =
            List.of(
                    ("DELAY TIMER_DELAY_MS TIMER_DELAY_SEC TIMER_DELIVER_MS __STARTDELIVERTIME"
                         + " PGROUP CHECK_IMMUNITY_TIME_IN_SECONDS RETRY_TOPIC ORIGIN_MESSAGE_ID"
                         + " CLUSTER POP_CK 1ST_POP_TIME UNIQ_KEY KEYS TAGS")
                            .split(" "));

    /** The request fields whose valid default value is 0. */
    private static final List<String> ZEROS =
            List.of(
                    "queueId queueOffset flag reconsumeTimes delayLevel initMode subVersion timestamp beginTimestamp index topicSysFlag"
                            .split(" "));

    /** The request fields whose valid default value is 1. */
    private static final List<String> ONES =
            List.of(
                    "bornTimestamp bornTime commitOffset defaultTopicQueueNums maxReconsumeTimes readQueueNums writeQueueNums maxNum count"
                            .split(" "));

    private static final List<String> SEND_V2_FIELDS =
            List.of(
                    "producerGroup topic defaultTopic defaultTopicQueueNums queueId sysFlag bornTimestamp flag properties reconsumeTimes unitMode maxReconsumeTimes batch"
                            .split(" "));

    /**
     * The request codes that write to the log. The generator picks these more often than other
     * codes.
     */
    static final List<Integer> WRITING =
            List.of(
                    RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.PULL_MESSAGE,
                    RequestCode.POP_MESSAGE,
                    RequestCode.CONSUMER_SEND_MSG_BACK,
                    RequestCode.END_TRANSACTION,
                    RequestCode.RECALL_MESSAGE,
                    RequestCode.ACK_MESSAGE,
                    RequestCode.BATCH_ACK_MESSAGE,
                    RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    RequestCode.LOCK_BATCH_MQ,
                    RequestCode.HEART_BEAT,
                    RequestCode.SET_MESSAGE_REQUEST_MODE,
                    RequestCode.UPDATE_AND_CREATE_TOPIC,
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                    RequestCode.CLONE_GROUP_OFFSET);

    private final Random random;
    private final List<Integer> allCodes = new ArrayList<>();
    private final List<String> topics =
            List.of("T", "T", "t".repeat(127), "%RETRY%g", "%DLQ%" + "g".repeat(250));
    private final List<String> groups = List.of("g", "g".repeat(120), "g".repeat(255));

    /**
     * Field values taken from earlier responses, such as receipts, that a follow-up request needs
     * in order to succeed. Keyed by the request code of the follow-up.
     */
    private final Map<Integer, Map<String, Object>> followUps = new HashMap<>();

    BoundaryRequests(long seed) throws IllegalAccessException {
        random = new Random(seed);
        for (Field field : RequestCode.class.getFields()) {
            if (field.getType() == int.class) {
                allCodes.add(field.getInt(null));
            }
        }
        Collections.sort(allCodes);
    }

    RemotingCommand next() {
        int code = pick(random.nextInt(3) == 0 ? allCodes : WRITING);
        Map<String, Object> fields = validFields(code);
        List<String> names = List.copyOf(fields.keySet());
        for (int i = random.nextInt(8); i > 0; i--) {
            fields.compute(
                    pick(names), (name, value) -> value instanceof Number ? number() : name());
        }
        if (random.nextInt(6) == 0) {
            fields.put(pick(List.of("consumerGroup", "topic", "group")), name());
        }
        RemotingCommand request = RemotingCommand.request(code);
        fields.forEach((name, value) -> request.add(name, value.toString()));
        for (int i = 0; i < SEND_V2_FIELDS.size(); i++) {
            request.add(Character.toString('a' + i), fields.get(SEND_V2_FIELDS.get(i)).toString());
        }
        // Long polling is disabled because it would only slow down the test.
        return request.add("suspendTimeoutMillis", 0)
                .add("pollTime", 0)
                .withBody(requestBody(code, fields));
    }

    /**
     * Records the log positions, POP receipts and recall handles from a successful response, for
     * use in follow-up requests.
     */
    void accepted(RemotingCommand request, RemotingCommand response) {
        String topic = request.requiredText("topic");
        if (response.has("recallHandle")) {
            followUps.put(
                    RequestCode.RECALL_MESSAGE,
                    Map.of("topic", topic, "recallHandle", response.requiredText("recallHandle")));
        } else if (response.has("msgId") && response.has("queueOffset")) {
            long position = Long.parseLong(response.requiredText("msgId").substring(16, 32), 16);
            boolean isHalf = position == response.requiredLong("queueOffset");
            followUps.put(
                    isHalf ? RequestCode.END_TRANSACTION : RequestCode.CONSUMER_SEND_MSG_BACK,
                    Map.of(
                            "offset",
                            position,
                            "commitLogOffset",
                            position,
                            "tranStateTableOffset",
                            position,
                            "msgId",
                            response.has("transactionId")
                                    ? response.requiredText("transactionId")
                                    : ""));
        } else if (request.code() == RequestCode.POP_MESSAGE) {
            StoredMessage first = messages(response).getFirst();
            long popTime = response.requiredLong("popTime");
            Map<String, Object> receipt =
                    Map.of(
                            "topic",
                            topic,
                            "consumerGroup",
                            request.requiredText("consumerGroup"),
                            "offset",
                            first.queueOffset(),
                            "timestamp",
                            popTime,
                            "extraInfo",
                            "0 " + popTime + " 1 0 0 broker-a 0 " + first.queueOffset());
            List.of(
                            RequestCode.ACK_MESSAGE,
                            RequestCode.BATCH_ACK_MESSAGE,
                            RequestCode.CHANGE_MESSAGE_INVISIBLETIME)
                    .forEach(code -> followUps.put(code, receipt));
        }
    }

    private Map<String, Object> validFields(int code) {
        Map<String, Object> fields = new TreeMap<>();
        ZEROS.forEach(name -> fields.put(name, 0));
        ONES.forEach(name -> fields.put(name, 1));
        List.of("consumerGroup", "group", "groupName", "srcGroup", "destGroup")
                .forEach(name -> fields.put(name, pick(groups)));
        List.of(
                        "producerGroup",
                        "clientId",
                        "clientID",
                        "defaultTopic",
                        "key",
                        "msgId",
                        "statsName",
                        "statsKey",
                        "extraInfo",
                        "recallHandle")
                .forEach(name -> fields.put(name, "name"));
        List.of("isForce", "cleanOffset", "unitMode", "fromTransactionCheck", "suspend")
                .forEach(name -> fields.put(name, random.nextBoolean()));
        List.of("offset", "commitLogOffset", "tranStateTableOffset")
                .forEach(name -> fields.put(name, 0));
        boolean isPull = code == RequestCode.PULL_MESSAGE || code == RequestCode.LITE_PULL_MESSAGE;
        String type = random.nextInt(5) == 0 ? "SQL92" : "TAG";
        String expression = type.equals("TAG") ? "*" : selector();
        fields.putAll(
                Map.of(
                        "expressionType",
                        type,
                        "expType",
                        type,
                        "subscription",
                        expression,
                        "exp",
                        expression));
        fields.putAll(
                Map.of(
                        "perm",
                        6,
                        "maxMsgNums",
                        4,
                        "maxMsgBytes",
                        1 << 20,
                        "endTimestamp",
                        Long.MAX_VALUE));
        fields.put("topic", pick(topics));
        fields.put("sysFlag", isPull ? 5 : 0);
        fields.put("batch", code == RequestCode.SEND_BATCH_MESSAGE);
        fields.put("order", random.nextInt(5) == 0);
        fields.put("invisibleTime", pick(List.of(1, 60_000)));
        fields.put("commitOrRollback", pick(List.of(8, 12)));
        fields.put("properties", properties());
        fields.putAll(followUps.getOrDefault(code, Map.of()));
        return fields;
    }

    private byte[] requestBody(int code, Map<String, Object> fields) {
        return switch (code) {
            case RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2 ->
                    new byte[random.nextInt(60) == 0 ? (int) around(4 << 20) : random.nextInt(3)];
            case RequestCode.SEND_BATCH_MESSAGE -> batch();
            default -> json(fields).getBytes(StandardCharsets.UTF_8);
        };
    }

    /** Returns a JSON object that is a valid body for every request type with a JSON body. */
    private String json(Map<String, Object> fields) {
        String common =
                """
                "topic":"%1$s","topicName":"%1$s","t":"%1$s","brokerName":"broker-a","mode":"POP",
                "consumerGroup":"%2$s","groupName":"%2$s","group":"%2$s","c":"%2$s","b":"AQ==",
                "clientID":"%3$s","clientId":"%3$s","queueId":%4$s,"q":%4$s,"rq":0,"it":1,
                "readQueueNums":%5$s,"writeQueueNums":%5$s,"retryQueueNums":%5$s,
                "retryMaxTimes":%6$s,"popShareQueueNum":%6$s,"so":%7$s,"pt":%8$s,
                "expressionType":"%9$s","subString":"%10$s"
                """
                        .formatted(
                                fields.get("topic"),
                                fields.get("consumerGroup"),
                                fields.get("clientId"),
                                fields.get("queueId"),
                                fields.get("readQueueNums"),
                                number(),
                                fields.get("offset"),
                                fields.get("timestamp"),
                                fields.get("expType"),
                                fields.get("exp"));
        return """
        {%1$s,"mqSet":[{%1$s}],"acks":[{%1$s}],"subscriptionData":{%1$s},
        "topicConfigList":[{%1$s}],"groupConfigList":[{%1$s}],"producerDataSet":[{%1$s}],
        "consumerDataSet":[{%1$s,"subscriptionDataSet":[{%1$s}]}]}
        """
                .formatted(common);
    }

    private byte[] batch() {
        boolean isFull = random.nextInt(60) == 0;
        int count = isFull ? (int) around(16_384) : random.nextInt(3);
        ByteBuffer properties =
                StandardCharsets.UTF_8.encode(isFull ? property("KEYS", "k") : properties());
        ByteBuffer out = ByteBuffer.allocate(count * (properties.remaining() + 32));
        for (int i = 0; i < count; i++) {
            BatchBody.append(out, 0, ByteBuffer.allocate(1), properties);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private String properties() {
        StringBuilder all = new StringBuilder(property("UNIQ_KEY", random.nextLong()));
        all.append(
                pick(
                        List.of(
                                "",
                                "",
                                "",
                                property("TRAN_MSG", true),
                                property("DELAY", 1),
                                property("TIMER_DELAY_SEC", 600))));
        for (int i = random.nextInt(3); i > 0; i--) {
            all.append(
                    property(
                            pick(PROPERTIES),
                            pick(
                                    List.<Object>of(
                                            number(),
                                            name(),
                                            "k ".repeat((int) around(64)),
                                            "a\1b"))));
        }
        if (random.nextBoolean()) {
            int length = Short.MAX_VALUE - random.nextInt(-2, pick(List.of(40, 400)));
            String name = random.nextInt(4) == 0 ? pick(PROPERTIES) : "large";
            all.append(
                    property(
                            name,
                            "x".repeat(Math.max(0, length - all.length() - name.length() - 2))));
        }
        // Randomly drop the trailing property separator, which is optional.
        return all.substring(0, all.length() - random.nextInt(2));
    }

    private String selector() {
        int count = (int) around(pick(List.of(2, 8, 32, 1_000, 4_000, 8_000)));
        return pick(
                List.of(
                        "a IS NULL",
                        "a = #",
                        "a = 99999999999999999999",
                        "(".repeat(count) + "a=1" + ")".repeat(count),
                        "(".repeat(count),
                        "NOT ".repeat(count) + "TRUE",
                        "a=1 OR ".repeat(count) + "TRUE",
                        "a=" + "-".repeat(count) + "1",
                        "a=" + "+".repeat(count) + "1"));
    }

    private String name() {
        int length = (int) around(NAME_LENGTHS[random.nextInt(NAME_LENGTHS.length)]);
        String prefix = pick(List.of("", "", "", "%RETRY%", "%DLQ%"));
        String letter =
                length > 2_000 ? "n" : pick(List.of("n", "n", "n", "n", "\u4e2d", "\0", " "));
        return prefix + letter.repeat(Math.max(0, length - prefix.length()));
    }

    private long number() {
        return around(NUMBERS[random.nextInt(NUMBERS.length)]);
    }

    private long around(long limit) {
        return limit + random.nextInt(-1, 2);
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
