package io.waystation.interop;

import static io.waystation.interop.Deployment.TIMEOUT_MS;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.ServerKind;

import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.header.PopMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.RecallMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The part of the differential test that has fixed cases. RocketMQ 5.5.0 and Waystation must both
 * give the expected results.
 */
@Tag("full")
@Tag("interop")
@ParameterizedClass
@EnumSource(
        value = ServerKind.class,
        names = {"ROCKETMQ", "WAYSTATION"})
final class FixedCasesTest {
    private static final String BROKER = "group-0";
    private static final String GROUP = "billing";
    private static final int QUEUES = 4;

    private static Deployment deployment;

    @Parameter ServerKind kind;

    @BeforeParameterizedClassInvocation
    static void start(ServerKind kind) throws Exception {
        deployment = new Deployment(kind, 2);
        SubscriptionGroupConfig group = new SubscriptionGroupConfig();
        group.setGroupName(GROUP);
        for (String broker : deployment.brokers()) {
            deployment.api().createSubscriptionGroup(deployment.address(broker), group, TIMEOUT_MS);
        }
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        deployment.close();
    }

    @Test
    void aPriorityIsAQueueAndPopReadsFromTheHighest() throws Exception {
        createTopic("urgent", "PRIORITY");
        List<Integer> queues = new ArrayList<>();
        for (String priority : List.of("0", "2", "99", "1", "3", "2")) {
            queues.add(send("urgent", priority, 1).getMessageQueue().getQueueId());
        }
        awaitStored("urgent", queues.size());

        assertEquals(List.of(0, 2, 3, 1, 3, 2), queues);
        assertEquals(List.of(99, 3, 2), priorities(pop("urgent", 3)));
        assertEquals(List.of(2, 1, 0), priorities(pop("urgent", 32)));
    }

    @Test
    void withoutAValidPriorityAMessageKeepsItsQueue() throws Exception {
        createTopic("unsure", "PRIORITY");
        for (String priority : List.of("-1", "high", "2147483648", "1.0")) {
            assertEquals(2, send("unsure", priority, 2).getMessageQueue().getQueueId(), priority);
        }
        Message ordered = message("unsure", "3");
        MessageAccessor.putProperty(ordered, "__SHARDINGKEY", "k");

        SendResult sent = deployment.send(ordered, new MessageQueue("unsure", BROKER, 1));

        assertEquals(1, sent.getMessageQueue().getQueueId());
    }

    @Test
    void aBrokerGroupWithoutTheTopicHasNoProgressAndNoConsumers() throws Exception {
        createTopic("one-sided", "NORMAL");
        String other = deployment.address("group-1");

        assertEquals(
                Map.of(),
                deployment
                        .api()
                        .getConsumeStats(other, GROUP, "one-sided", TIMEOUT_MS)
                        .getOffsetTable());
        assertEquals(
                Set.of(),
                deployment
                        .api()
                        .queryTopicConsumeByWho(other, "one-sided", TIMEOUT_MS)
                        .getGroupList());
        deployment.api().cloneGroupOffset(other, GROUP, "copy", "one-sided", true, TIMEOUT_MS);
    }

    @Test
    void aRecallCanBeRepeated() throws Exception {
        createTopic("later", "DELAY");
        Message message = new Message("later", new byte[1]);
        message.setDelayTimeSec(3_600);
        SendResult sent = deployment.send(message, new MessageQueue("later", BROKER, 0));

        for (int i = 0; i < 2; i++) {
            RecallMessageRequestHeader header = new RecallMessageRequestHeader();
            header.setProducerGroup("producers");
            header.setTopic("later");
            header.setRecallHandle(sent.getRecallHandle());
            assertEquals(
                    sent.getMsgId(),
                    deployment.api().recallMessage(deployment.address(BROKER), header, TIMEOUT_MS));
        }
    }

    private static void createTopic(String name, String type) throws Exception {
        TopicConfig topic = new TopicConfig(name, QUEUES, QUEUES);
        topic.setAttributes(Map.of("+message.type", type));
        deployment.putTopic(topic, List.of(BROKER));
    }

    private static Message message(String topic, String priority) {
        Message message = new Message(topic, priority.getBytes(StandardCharsets.UTF_8));
        MessageAccessor.putProperty(message, "_SYS_MSG_PRIORITY_", priority);
        return message;
    }

    private static SendResult send(String topic, String priority, int queue) throws Exception {
        return deployment.send(message(topic, priority), new MessageQueue(topic, BROKER, queue));
    }

    /** RocketMQ indexes a message only after acknowledging it. */
    private static void awaitStored(String topic, long messages) {
        Deployment.await()
                .until(() ->
                        deployment
                                        .api()
                                        .getTopicStatsInfo(
                                                deployment.address(BROKER), topic, TIMEOUT_MS)
                                        .getOffsetTable()
                                        .values()
                                        .stream()
                                        .mapToLong(queue -> queue.getMaxOffset())
                                        .sum()
                                == messages);
    }

    private static List<Integer> priorities(List<MessageExt> messages) {
        return messages.stream().map(MessageExt::getPriority).toList();
    }

    private static List<MessageExt> pop(String topic, int messagesMax) throws Exception {
        PopMessageRequestHeader header = new PopMessageRequestHeader();
        header.setConsumerGroup(GROUP);
        header.setTopic(topic);
        header.setQueueId(-1);
        header.setMaxMsgNums(messagesMax);
        header.setInvisibleTime(300_000);
        header.setBornTime(System.currentTimeMillis());
        PopReceiver.PopFuture future = new PopReceiver.PopFuture();
        deployment
                .api()
                .popMessageAsync(BROKER, deployment.address(BROKER), header, TIMEOUT_MS, future);
        return Objects.requireNonNullElse(future.get().getMsgFoundList(), List.of());
    }
}
