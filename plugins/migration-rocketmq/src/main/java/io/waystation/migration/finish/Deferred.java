package io.waystation.migration.finish;

import static io.waystation.wire.RemotingCommand.request;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.migration.remote.Brokers;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.message.Names;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Counts RocketMQ's messages that are in no topic's queue yet. Blocks. */
record Deferred(Brokers source) {
    private static final String TRANSACTION_CHECKER = "CID_RMQ_SYS_TRANS";

    /** Returns the number of messages with a delay level, which include the retries. */
    long delayed() {
        Map<String, JsonNode> delivered = new HashMap<>();
        source.callAll(() -> request(RequestCode.GET_ALL_DELAY_OFFSET))
                .forEach(reply -> delivered.put(reply.address(), reply.json().path("offsetTable")));
        long count = 0;
        for (Map.Entry<MessageQueue, TopicOffset> each :
                source.queues(Names.SCHEDULE_TOPIC).entrySet()) {
            JsonNode byLevel =
                    Objects.requireNonNull(
                            delivered.get(source.masters().get(each.getKey().brokerName())));
            long next = byLevel.path(Integer.toString(each.getKey().queueId() + 1)).asLong();
            count +=
                    Math.max(
                            0,
                            each.getValue().maxOffset()
                                    - Math.max(next, each.getValue().minOffset()));
        }
        return count;
    }

    /**
     * Returns the number of timers of the given topics. Only RocketMQ 5 has them, and only with its
     * timer store.
     */
    long timers(Set<String> topics) {
        return source.callAll(() -> request(RequestCode.GET_TIMER_METRICS)).stream()
                .filter(
                        reply ->
                                reply.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                                        && !reply.remark().contains("store is null"))
                .flatMap(reply -> reply.json().path("timingCount").propertyStream())
                .filter(each -> topics.contains(each.getKey()))
                .mapToLong(each -> Math.max(0, each.getValue().path("count").asLong()))
                .sum();
    }

    /**
     * Returns the number of half messages that RocketMQ's periodic check has not passed. Some may
     * be resolved.
     */
    long transactions() {
        long count = 0;
        for (String broker : source.masters().keySet()) {
            MessageQueue halves = new MessageQueue(Names.HALF_TOPIC, broker, 0);
            long end = source.call(halves, request(RequestCode.GET_MAX_OFFSET)).number("offset");
            count +=
                    end <= 0
                            ? 0
                            : Math.max(
                                    0, end - source.offset(TRANSACTION_CHECKER, halves).orElse(0));
        }
        return count;
    }
}
