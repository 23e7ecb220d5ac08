package io.waystation.system.driver;

import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Pulled;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.Sent;

import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Converts between the harness's records and the RocketMQ client's classes. */
final class Translation {
    private Translation() {}

    static Message message(Outgoing from) {
        byte[] body = from.body().getBytes(StandardCharsets.UTF_8);
        Message message = new Message(from.topic(), from.tags(), from.keys(), body);
        from.properties().forEach(message::putUserProperty);
        if (from.delayLevel() > 0) {
            message.setDelayTimeLevel(from.delayLevel());
        }
        if (from.deliverAtMs() > 0) {
            message.setDeliverTimeMs(from.deliverAtMs());
        }
        return message;
    }

    static MessageQueue queue(QueueRef from) {
        return new MessageQueue(from.topic(), from.broker(), from.id());
    }

    static QueueRef queue(MessageQueue from) {
        return new QueueRef(from.getTopic(), from.getBrokerName(), from.getQueueId());
    }

    static List<QueueRef> queues(Collection<MessageQueue> from) {
        return from.stream().map(Translation::queue).sorted().toList();
    }

    static Sent sent(SendResult from) {
        return new Sent(
                from.getSendStatus().name(),
                from.getMsgId(),
                from.getOffsetMsgId(),
                queue(from.getMessageQueue()),
                from.getQueueOffset());
    }

    static Received received(MessageExt from) {
        return new Received(
                new QueueRef(from.getTopic(), text(from.getBrokerName()), from.getQueueId()),
                from.getQueueOffset(),
                from.getMsgId(),
                text(from.getTags()),
                text(from.getKeys()),
                new String(from.getBody(), StandardCharsets.UTF_8),
                from.getStoreSize(),
                from.getReconsumeTimes(),
                from.getBornTimestamp(),
                from.getStoreTimestamp(),
                Map.copyOf(from.getProperties()));
    }

    static List<Received> received(@Nullable List<MessageExt> from) {
        return Objects.requireNonNullElse(from, List.<MessageExt>of()).stream()
                .map(Translation::received)
                .toList();
    }

    static Pulled pulled(PullResult from) {
        return new Pulled(
                from.getPullStatus().name(),
                from.getNextBeginOffset(),
                from.getMinOffset(),
                from.getMaxOffset(),
                received(from.getMsgFoundList()));
    }

    private static String text(@Nullable String from) {
        return Objects.requireNonNullElse(from, "");
    }
}
