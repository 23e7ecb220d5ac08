package io.waystation.importer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;

import io.waystation.importer.ImportReport.Kind;
import io.waystation.importer.ImportReport.Result;
import io.waystation.internal.access.SystemGroups;
import io.waystation.wire.WireException;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.RetryDelays;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads {@code topics.json} and {@code subscriptionGroup.json}. */
public record MetadataReader(ImportPlan plan) {

    /** The consumer group in which RocketMQ's proxies exchange heartbeats. */
    public static final String PROXY_GROUP = "CID_DefaultHeartBeatSyncerTopic";

    private static final String TOPICS = "topicConfigTable";
    private static final String GROUPS = "subscriptionGroupTable";
    private static final int QUEUES_MAX = 1024;
    private static final int CONSUME_TIMEOUT_MINUTES = 15;
    private static final int READ_WRITE = QueueData.PERM_READ | QueueData.PERM_WRITE;
    private static final Pattern INTERNAL_TOPIC =
            Pattern.compile("RMQ_SYS_.*|SELF_TEST_TOPIC|BenchmarkTest|DefaultHeartBeatSyncerTopic");

    /**
     * RocketMQ topic attributes with the values that every Waystation topic implicitly has. They do
     * not need to be imported.
     */
    private static final Map<String, String> IMPLIED_ATTRIBUTES =
            Map.of("cleanup.policy", "DELETE", "queue.type", "SimpleCQ");

    /** A parser as lenient as fastjson, which RocketMQ uses for these files. */
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(
                            JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES,
                            JsonReadFeature.ALLOW_SINGLE_QUOTES,
                            JsonReadFeature.ALLOW_JAVA_COMMENTS,
                            JsonReadFeature.ALLOW_TRAILING_COMMA)
                    .enable(
                            DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                            DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
                    .build();

    public void read(String text) {
        JsonNode file = parse(text);
        if (!file.path(TOPICS).isObject() && !file.path(GROUPS).isObject()) {
            throw new IllegalArgumentException("contains neither " + TOPICS + " nor " + GROUPS);
        }
        readEach(
                file.path(TOPICS),
                Kind.TOPIC,
                topic -> readTopic(TopicConfig.decode(bytes(topic)), file.path(TOPICS)));
        readEach(file.path(GROUPS), Kind.GROUP, this::readGroup);
        file.path("forbiddenTable")
                .forEachEntry((group, topics) -> {
                    if (!topics.isEmpty()) {
                        unsupported(
                                Kind.GROUP,
                                group,
                                "forbiddenTable "
                                        + topics
                                        + "; use the permissions of client users");
                    }
                });
    }

    private static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            String line = e.getLocation() == null ? "" : " at line " + e.getLocation().getLineNr();
            throw new IllegalArgumentException(
                    "invalid JSON"
                            + line
                            + ": "
                            + e.getOriginalMessage().split(" \\(| for `|: enable `", 2)[0],
                    e);
        }
    }

    private void readEach(JsonNode table, Kind kind, Consumer<JsonNode> reader) {
        table.forEachEntry((name, entry) -> {
            try {
                reader.accept(entry);
            } catch (WireException | IllegalArgumentException e) {
                plan.report().add(kind, name, Result.FAILED, String.valueOf(e.getMessage()));
            }
        });
    }

    private void readTopic(TopicConfig source, JsonNode table) {
        String name = source.topicName();
        if (isInternal(source, table)) {
            plan.report().add(Kind.TOPIC, name, Result.SKIPPED, "internal topic");
            return;
        }
        checkName(Names.topicProblem(name));
        checkQueues("readQueueNums", source.readQueueNums());
        if (source.writeQueueNums() != 0) {
            checkQueues("writeQueueNums", source.writeQueueNums());
        }
        TopicConfig topic =
                new TopicConfig(
                        name,
                        source.readQueueNums(),
                        source.writeQueueNums(),
                        source.perm() & READ_WRITE,
                        source.order());
        if (topic.perm() != source.perm()) {
            unsupported(
                    Kind.TOPIC,
                    name,
                    "perm " + source.perm() + ": only the read and write bits are imported");
        }
        for (Map.Entry<String, String> attribute : source.attributes().entrySet()) {
            if (attribute.getKey().equals(TopicConfig.MESSAGE_TYPE)) {
                topic = topic.with(attribute.getKey(), attribute.getValue());
            } else if (!IMPLIED_ATTRIBUTES.entrySet().contains(attribute)) {
                unsupported(Kind.TOPIC, name, "attribute " + attribute);
            }
        }
        plan.add(new ImportItem.Topic(topic));
    }

    private boolean isInternal(TopicConfig topic, JsonNode table) {
        String name = topic.topicName();
        String replyOwner = name.replaceFirst("_" + Names.REPLY_SUFFIX + "$", "");
        boolean isNamedAfterServer =
                plan.isServerName(name)
                        || table.has(Names.replyTopic(name))
                        || table.has(Names.SYSTEM_PREFIX + "SYNC_BROKER_MEMBER_" + name);
        return Names.isSystemTopic(name)
                || Names.isRetryTopic(name)
                || Names.isDlqTopic(name)
                || INTERNAL_TOPIC.matcher(name).matches()
                || (isNamedAfterServer && isTemplate(topic.perm()))
                || (!replyOwner.equals(name)
                        && isTemplate(table.path(replyOwner).path("perm").asInt()));
    }

    /**
     * Returns whether a topic's permissions include the inherit bit. RocketMQ sets that bit on the
     * internal topics that are named after its cluster and broker.
     */
    private static boolean isTemplate(int perm) {
        return (perm & QueueData.PERM_INHERIT) != 0;
    }

    private void readGroup(JsonNode source) {
        SubscriptionGroupConfig group = SubscriptionGroupConfig.decode(bytes(source));
        String name = group.groupName();
        if (SystemGroups.contains(name) || name.equals(PROXY_GROUP)) {
            plan.report().add(Kind.GROUP, name, Result.SKIPPED, "internal group");
            return;
        }
        checkName(Names.groupProblem(name));
        checkQueues("retryQueueNums", Math.max(1, group.retryQueueNums()));
        if (group.retryQueueNums() < 1) {
            unsupported(Kind.GROUP, name, "retryQueueNums 0: the group gets one retry queue");
        }
        String delaysProblem = RetryDelays.problem(group.retryDelaysMs());
        if (delaysProblem != null) {
            unsupported(
                    Kind.GROUP,
                    name,
                    "groupRetryPolicy: the default retry delays apply. " + delaysProblem);
            group = group.withRetries(group.retryMaxTimes(), List.of());
        }
        if (source.path("consumeTimeoutMinute").asInt(CONSUME_TIMEOUT_MINUTES)
                != CONSUME_TIMEOUT_MINUTES) {
            unsupported(Kind.GROUP, name, "consumeTimeoutMinute");
        }
        source.path("attributes")
                .forEachEntry((key, _) -> unsupported(Kind.GROUP, name, "attribute " + key));
        plan.add(new ImportItem.Group(group));
    }

    private void unsupported(Kind kind, String name, String detail) {
        plan.report().add(kind, name, Result.UNSUPPORTED, detail);
    }

    private static void checkName(@Nullable String problem) {
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static void checkQueues(String field, int queues) {
        if (queues < 1 || queues > QUEUES_MAX) {
            throw new IllegalArgumentException(
                    field + " must be 1 to " + QUEUES_MAX + ", not " + queues);
        }
    }

    private static byte[] bytes(JsonNode node) {
        return node.toString().getBytes(StandardCharsets.UTF_8);
    }
}
