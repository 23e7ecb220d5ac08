package io.waystation.system.driver;

import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.QueueRef;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;

/** A push consumer that replies to request messages through its own producer. */
@SuppressWarnings("deprecation") // Only deprecated methods can force an offset commit.
final class DriverReplier implements PushConsumer {
    private final DefaultMQProducer replyProducer;
    private final DefaultMQPushConsumer consumer;

    DriverReplier(
            String nameServer,
            @Nullable RPCHook hook,
            String group,
            String topic,
            UnaryOperator<String> responder) {
        replyProducer = new DefaultMQProducer(group + "-answers", hook);
        DriverClient.configure(replyProducer, nameServer);
        Calls.run(replyProducer::start);
        consumer = new DefaultMQPushConsumer(group, hook, new AllocateMessageQueueAveragely());
        DriverClient.configure(consumer, nameServer);
        consumer.setMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            messages.forEach(request -> reply(request, responder));
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        Calls.run(() -> consumer.subscribe(topic, "*"));
        Calls.run(consumer::start);
    }

    private void reply(Message request, UnaryOperator<String> responder) {
        String body = responder.apply(new String(request.getBody(), StandardCharsets.UTF_8));
        Calls.run(() ->
                replyProducer.send(
                        MessageUtil.createReplyMessage(
                                request, body.getBytes(StandardCharsets.UTF_8)),
                        DriverClient.TIMEOUT_MS));
    }

    @Override
    public List<QueueRef> assigned() {
        return List.of();
    }

    @Override
    public void rebalance() {
        consumer.getDefaultMQPushConsumerImpl().getmQClientFactory().rebalanceImmediately();
    }

    @Override
    public void commit() {
        consumer.getDefaultMQPushConsumerImpl().persistConsumerOffset();
    }

    @Override
    public void close() {
        consumer.shutdown();
        replyProducer.shutdown();
    }
}
