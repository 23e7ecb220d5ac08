package io.waystation.migration.remote;

import static io.waystation.wire.RemotingCommand.request;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.management.core.connect.Requests;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.message.Names;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Counts RocketMQ's messages that are in no topic's queue yet. Blocks. Thread-safe. */
public record Deferred(Brokers source) {
    private static final String TRANSACTION_CHECKER = "CID_RMQ_SYS_TRANS";
    private static final String DELAY_LEVELS = "messageDelayLevel";

    /** The schedule topic declares this many queues, however many levels a broker has. */
    private static final int DECLARED_LEVELS = 18;

    /** The settings with which a broker keeps messages where no request here counts them. */
    private static final List<String> OTHER_STORES =
            List.of("enableLmq", "timerRocksDBEnable", "transRocksDBEnable");

    /** Returns the number of messages, including retries, of each delay level that has some. */
    public Map<Integer, Long> delayed() {
        Map<Integer, Long> counts = new TreeMap<>();
        for (Map.Entry<String, String> master : source.masters().entrySet()) {
            String broker = master.getKey();
            JsonNode delivered =
                    source.call(master.getValue(), request(RequestCode.GET_ALL_DELAY_OFFSET))
                            .table("offsetTable");
            List<Integer> levels = levels(broker, delivered);
            List<Long> waiting = Requests.map(levels, level -> delayed(broker, level, delivered));
            for (int i = 0; i < levels.size(); i++) {
                counts.merge(levels.get(i), waiting.get(i), Long::sum);
            }
        }
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    /** Includes the levels that a broker has used, but no longer has in its settings. */
    private List<Integer> levels(String broker, JsonNode delivered) {
        String configured = source.settings(broker).getOrDefault(DELAY_LEVELS, "");
        int last = Math.max(DECLARED_LEVELS, configured.split(" +", -1).length);
        for (Map.Entry<String, JsonNode> level : delivered.properties()) {
            if (level.getKey().matches("\\d{1,4}")) {
                last = Math.max(last, Integer.parseInt(level.getKey()));
            }
        }
        return IntStream.rangeClosed(1, last).boxed().toList();
    }

    private long delayed(String broker, int level, JsonNode delivered) {
        MessageQueue queue = new MessageQueue(Names.SCHEDULE_TOPIC, broker, level - 1);
        long next = delivered.path(Integer.toString(level)).asLong();
        long end = offset(queue, RequestCode.GET_MAX_OFFSET);
        return end <= next ? 0 : end - Math.max(next, offset(queue, RequestCode.GET_MIN_OFFSET));
    }

    private long offset(MessageQueue queue, int code) {
        return source.call(queue, request(code)).number("offset");
    }

    /**
     * Returns the number of timers of each topic that has some. Only RocketMQ 5 has them. Those of
     * its revive topic stand for POP deliveries.
     */
    public Map<String, Long> timers() {
        Map<String, Long> counts = new TreeMap<>();
        for (Map.Entry<String, String> master : source.masters().entrySet()) {
            Reply reply = source.call(master.getValue(), request(RequestCode.GET_TIMER_METRICS));
            boolean hasNoStore =
                    reply.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                            || reply.remark().contains("store is null");
            if (hasNoStore && !isOn(master.getKey(), "timerWheelEnable")) {
                continue;
            }
            for (Map.Entry<String, JsonNode> topic : reply.table("timingCount").properties()) {
                counts.merge(
                        topic.getKey(),
                        Math.max(0, topic.getValue().path("count").asLong(1)),
                        Long::sum);
            }
        }
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    /** Returns the number of timers that are stored, but not yet counted under their topic. */
    public long unsortedTimers() {
        return source.callAll(() -> request(RequestCode.GET_BROKER_RUNTIME_INFO)).stream()
                .map(reply ->
                        reply.decode(TextTable::decode).getOrDefault("timerOffsetBehind", "0"))
                .mapToLong(count ->
                        count.matches("-?\\d{1,18}") ? Math.max(0, Long.parseLong(count)) : 1)
                .sum();
    }

    /**
     * Returns the number of half messages that RocketMQ's periodic check has not passed. Some may
     * be resolved.
     */
    public long transactions() {
        long count = 0;
        for (String broker : source.masters().keySet()) {
            MessageQueue halves = new MessageQueue(Names.HALF_TOPIC, broker, 0);
            long end = offset(halves, RequestCode.GET_MAX_OFFSET);
            count +=
                    end <= 0
                            ? 0
                            : Math.max(
                                    0, end - source.offset(TRANSACTION_CHECKER, halves).orElse(0));
        }
        return count;
    }

    /** Returns the keys of the settings because of which these counts may be incomplete. */
    public Set<String> obscuringSettings() {
        Set<String> keys = new TreeSet<>();
        for (String broker : source.masters().keySet()) {
            OTHER_STORES.stream().filter(key -> isOn(broker, key)).forEach(keys::add);
            if (!source.settings(broker).containsKey(DELAY_LEVELS)) {
                keys.add(DELAY_LEVELS);
            }
        }
        return keys;
    }

    private boolean isOn(String broker, String key) {
        return Boolean.parseBoolean(source.settings(broker).get(key));
    }
}
