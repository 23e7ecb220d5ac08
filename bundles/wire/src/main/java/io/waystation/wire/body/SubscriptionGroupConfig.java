package io.waystation.wire.body;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings of a consumer group. One instance is the request body of
 * UPDATE_AND_CREATE_SUBSCRIPTIONGROUP and the response body of GET_SUBSCRIPTIONGROUP_CONFIG; a
 * table of them is the response body of GET_ALL_SUBSCRIPTIONGROUP_CONFIG.
 */
public final class SubscriptionGroupConfig {

    private static final String TABLE = "subscriptionGroupTable";
    private static final int RETRY_MAX_TIMES = 16;
    private static final int CONSUME_TIMEOUT_MINUTES = 15;

    private final String groupName;
    private final boolean consumeEnable;
    private final boolean consumeFromMinEnable;
    private final boolean consumeBroadcastEnable;
    private final boolean consumeMessageOrderly;
    private final int retryQueueNums;
    private final int retryMaxTimes;
    private final List<Long> retryDelaysMs;
    private final boolean notifyConsumerIdsChangedEnable;

    // Waystation does not use these, but changing a group on RocketMQ must not reset them.
    private final long brokerId;
    private final long brokerIdWhenSlow;
    private final int consumeTimeoutMinutes;
    private final int systemFlag;

    private SubscriptionGroupConfig(JsonObject in) {
        groupName = in.requiredText("groupName");
        consumeEnable = in.bool("consumeEnable", true);
        consumeFromMinEnable = in.bool("consumeFromMinEnable", true);
        consumeBroadcastEnable = in.bool("consumeBroadcastEnable", true);
        consumeMessageOrderly = in.bool("consumeMessageOrderly", false);
        retryQueueNums = in.intValue("retryQueueNums", 1);
        retryMaxTimes = in.intValue("retryMaxTimes", RETRY_MAX_TIMES);
        retryDelaysMs = RetryDelays.decode(in.object("groupRetryPolicy"));
        notifyConsumerIdsChangedEnable = in.bool("notifyConsumerIdsChangedEnable", true);
        brokerId = in.longValue("brokerId", 0);
        brokerIdWhenSlow = in.longValue("whichBrokerWhenConsumeSlowly", 1);
        consumeTimeoutMinutes = in.intValue("consumeTimeoutMinute", CONSUME_TIMEOUT_MINUTES);
        systemFlag = in.intValue("groupSysFlag", 0);
    }

    /** Creates the settings of an unordered group with all consumption options enabled. */
    public SubscriptionGroupConfig(String groupName, int retryMaxTimes) {
        this.groupName = groupName;
        this.retryMaxTimes = retryMaxTimes;
        consumeEnable = true;
        consumeFromMinEnable = true;
        consumeBroadcastEnable = true;
        consumeMessageOrderly = false;
        retryQueueNums = 1;
        retryDelaysMs = Collections.emptyList();
        notifyConsumerIdsChangedEnable = true;
        brokerId = 0;
        brokerIdWhenSlow = 1;
        consumeTimeoutMinutes = CONSUME_TIMEOUT_MINUTES;
        systemFlag = 0;
    }

    private SubscriptionGroupConfig(
            SubscriptionGroupConfig base,
            boolean isOrdered,
            int retryMaxTimes,
            List<Long> retryDelaysMs) {
        groupName = base.groupName;
        consumeEnable = base.consumeEnable;
        consumeFromMinEnable = base.consumeFromMinEnable;
        consumeBroadcastEnable = base.consumeBroadcastEnable;
        consumeMessageOrderly = isOrdered;
        retryQueueNums = base.retryQueueNums;
        this.retryMaxTimes = retryMaxTimes;
        this.retryDelaysMs = Collections.unmodifiableList(new ArrayList<>(retryDelaysMs));
        notifyConsumerIdsChangedEnable = base.notifyConsumerIdsChangedEnable;
        brokerId = base.brokerId;
        brokerIdWhenSlow = base.brokerIdWhenSlow;
        consumeTimeoutMinutes = base.consumeTimeoutMinutes;
        systemFlag = base.systemFlag;
    }

    /** Returns a copy that says whether gRPC consumers receive each queue in order. */
    public SubscriptionGroupConfig withOrdered(boolean isOrdered) {
        return new SubscriptionGroupConfig(this, isOrdered, retryMaxTimes, retryDelaysMs);
    }

    /** Returns a copy with another retry limit and other {@linkplain RetryDelays delays}. */
    public SubscriptionGroupConfig withRetries(int maxTimes, List<Long> delaysMs) {
        return new SubscriptionGroupConfig(this, consumeMessageOrderly, maxTimes, delaysMs);
    }

    /** Decodes the settings of one group. */
    public static SubscriptionGroupConfig decode(byte[] body) {
        return new SubscriptionGroupConfig(JsonReader.object(body));
    }

    /** Decodes a table of group settings, by group name. */
    public static Map<String, SubscriptionGroupConfig> decodeTable(byte[] body) {
        return JsonReader.object(body).map(TABLE, SubscriptionGroupConfig::new);
    }

    /** Reads the body of UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST. */
    public static List<SubscriptionGroupConfig> decodeList(byte[] body) {
        return JsonReader.object(body).objects("groupConfigList", SubscriptionGroupConfig::new);
    }

    public byte[] encode() {
        return JsonWriter.object(this::write);
    }

    /** Encodes a table of group settings, by group name. */
    public static byte[] encodeTable(
            Map<String, SubscriptionGroupConfig> groups, DataVersion version) {
        Map<String, SubscriptionGroupConfig> copy = new LinkedHashMap<>(groups);
        return JsonWriter.object(out ->
                out.object("dataVersion", version::write)
                        .map(TABLE, copy, SubscriptionGroupConfig::write));
    }

    void write(JsonWriter out) {
        out.object("attributes", none -> {})
                .field("brokerId", brokerId)
                .field("consumeBroadcastEnable", consumeBroadcastEnable)
                .field("consumeEnable", consumeEnable)
                .field("consumeFromMinEnable", consumeFromMinEnable)
                .field("consumeMessageOrderly", consumeMessageOrderly)
                .field("consumeTimeoutMinute", consumeTimeoutMinutes)
                .field("groupName", groupName)
                .field("groupSysFlag", systemFlag)
                .field("notifyConsumerIdsChangedEnable", notifyConsumerIdsChangedEnable)
                .field("retryMaxTimes", retryMaxTimes)
                .field("retryQueueNums", retryQueueNums)
                .field("whichBrokerWhenConsumeSlowly", brokerIdWhenSlow);
        if (!retryDelaysMs.isEmpty()) {
            out.object("groupRetryPolicy", policy -> RetryDelays.write(retryDelaysMs, policy));
        }
    }

    public String groupName() {
        return groupName;
    }

    public boolean consumeEnable() {
        return consumeEnable;
    }

    public boolean consumeFromMinEnable() {
        return consumeFromMinEnable;
    }

    public boolean consumeBroadcastEnable() {
        return consumeBroadcastEnable;
    }

    public boolean consumeMessageOrderly() {
        return consumeMessageOrderly;
    }

    public int retryQueueNums() {
        return retryQueueNums;
    }

    public int retryMaxTimes() {
        return retryMaxTimes;
    }

    /** Returns the {@linkplain RetryDelays delays} of gRPC consumers; empty for the default. */
    public List<Long> retryDelaysMs() {
        return retryDelaysMs;
    }

    public boolean notifyConsumerIdsChangedEnable() {
        return notifyConsumerIdsChangedEnable;
    }
}
