package io.waystation.system.driver;

import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Method;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Implements {@link PushConsumer} with {@link DefaultMQPushConsumer}, consuming one message at a
 * time.
 */
@SuppressWarnings("deprecation") // Only deprecated methods expose the assigned queues.
final class DriverPushConsumer implements PushConsumer {
    /**
     * The time that shutdown waits for running listeners. Without the wait, the offsets of the last
     * consumed messages may not be committed.
     */
    private static final long SHUTDOWN_TIMEOUT_MS = 10_000;

    private final DefaultMQPushConsumer consumer;

    /**
     * Creates and starts the consumer.
     *
     * @param invisibleMs the invisible time for POP, or 0 to consume by pull
     */
    DriverPushConsumer(
            String nameServer,
            @Nullable RPCHook hook,
            PushOptions options,
            long invisibleMs,
            Predicate<Received> handler) {
        consumer =
                new DefaultMQPushConsumer(
                        options.group(),
                        hook,
                        new AllocateMessageQueueAveragely(),
                        options.style().isTraced(),
                        null);
        DriverClient.configure(consumer, nameServer);
        consumer.setPersistConsumerOffsetInterval(options.commitIntervalMs());
        consumer.setConsumeMessageBatchMaxSize(1);
        setModel(options.broadcasting() ? "BROADCASTING" : "CLUSTERING");
        setStart(options);
        if (invisibleMs > 0) {
            set("setClientRebalance", boolean.class, false);
            set("setPopInvisibleTime", long.class, invisibleMs);
        } else {
            consumer.setAwaitTerminationMillisWhenShutdown(SHUTDOWN_TIMEOUT_MS);
        }
        consumer.setMaxReconsumeTimes(options.style().retriesMax());
        if (options.style().isOrderly()) {
            consumer.setMessageListener(orderly(handler));
        } else {
            consumer.setMessageListener(concurrently(handler));
        }
        if (options.style().isSql()) {
            MessageSelector selector = MessageSelector.bySql(options.expression());
            Calls.run(() -> consumer.subscribe(options.topic(), selector));
        } else {
            Calls.run(() -> consumer.subscribe(options.topic(), options.expression()));
        }
        String second = options.style().secondTopic();
        if (!second.isEmpty()) {
            Calls.run(() -> consumer.subscribe(second, "*"));
        }
        Calls.run(consumer::start);
    }

    private static MessageListenerConcurrently concurrently(Predicate<Received> handler) {
        return (messages, context) ->
                messages.stream().map(Translation::received).allMatch(handler)
                        ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                        : ConsumeConcurrentlyStatus.RECONSUME_LATER;
    }

    private static MessageListenerOrderly orderly(Predicate<Received> handler) {
        return (messages, context) ->
                messages.stream().map(Translation::received).allMatch(handler)
                        ? ConsumeOrderlyStatus.SUCCESS
                        : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
    }

    @Override
    public List<QueueRef> assigned() {
        return Translation.queues(
                        consumer.getDefaultMQPushConsumerImpl()
                                .getRebalanceImpl()
                                .getProcessQueueTable()
                                .keySet())
                .stream()
                .filter(queue -> !queue.topic().startsWith("%RETRY%"))
                .toList();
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
    }

    private void setStart(PushOptions options) {
        switch (options.from()) {
            case FIRST -> consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            case LAST -> consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
            case TIMESTAMP -> {
                consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_TIMESTAMP);
                consumer.setConsumeTimestamp(
                        DateTimeFormatter.ofPattern("yyyyMMddHHmmss")
                                .withZone(ZoneId.systemDefault())
                                .format(Instant.ofEpochMilli(options.timestampMs())));
            }
        }
    }

    /** Invokes a setter by reflection, because it does not exist in 4.x. */
    private void set(String setter, Class<?> type, Object value) {
        Calls.run(
                () -> DefaultMQPushConsumer.class.getMethod(setter, type).invoke(consumer, value));
    }

    /**
     * Sets the message model by reflection, because the enum's package differs between client
     * versions.
     */
    private void setModel(String name) {
        Method setter =
                Arrays.stream(DefaultMQPushConsumer.class.getMethods())
                        .filter(method -> method.getName().equals("setMessageModel"))
                        .findFirst()
                        .orElseThrow();
        Object model =
                Arrays.stream(setter.getParameterTypes()[0].getEnumConstants())
                        .filter(constant -> constant.toString().equals(name))
                        .findFirst()
                        .orElseThrow();
        Calls.get(() -> setter.invoke(consumer, model) == null);
    }
}
