package io.waystation.system.driver;

import io.waystation.system.client.LiteConsumer;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;

import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** Implements {@link LiteConsumer} with {@link DefaultLitePullConsumer}. */
@SuppressWarnings("deprecation") // The deprecated commitSync is used because client 4.9 lacks its
// replacement.
final class DriverLiteConsumer implements LiteConsumer {
    private final DefaultLitePullConsumer consumer;

    private DriverLiteConsumer(String nameServer, @Nullable RPCHook hook, String group) {
        consumer = new DefaultLitePullConsumer(group, hook);
        DriverClient.configure(consumer, nameServer);
        consumer.setAutoCommit(false);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
    }

    static DriverLiteConsumer subscribed(
            String nameServer,
            @Nullable RPCHook hook,
            String group,
            String topic,
            String expression) {
        DriverLiteConsumer driver = new DriverLiteConsumer(nameServer, hook, group);
        Calls.run(() -> driver.consumer.subscribe(topic, expression));
        Calls.run(driver.consumer::start);
        return driver;
    }

    static DriverLiteConsumer assigned(
            String nameServer,
            @Nullable RPCHook hook,
            String group,
            List<QueueRef> queues,
            String expression) {
        DriverLiteConsumer driver = new DriverLiteConsumer(nameServer, hook, group);
        queues.stream()
                .map(QueueRef::topic)
                .distinct()
                .forEach(topic -> driver.consumer.setSubExpressionForAssign(topic, expression));
        Calls.run(driver.consumer::start);
        driver.consumer.assign(queues.stream().map(Translation::queue).toList());
        return driver;
    }

    @Override
    public List<Received> poll(long timeoutMs) {
        return Calls.get(() -> Translation.received(consumer.poll(timeoutMs)));
    }

    @Override
    public void seek(QueueRef queue, long offset) {
        Calls.run(() -> consumer.seek(Translation.queue(queue), offset));
    }

    @Override
    public void seekToBegin(QueueRef queue) {
        Calls.run(() -> consumer.seekToBegin(Translation.queue(queue)));
    }

    @Override
    public void seekToEnd(QueueRef queue) {
        Calls.run(() -> consumer.seekToEnd(Translation.queue(queue)));
    }

    @Override
    public List<QueueRef> queues(String topic) {
        return Calls.get(() -> Translation.queues(consumer.fetchMessageQueues(topic)));
    }

    @Override
    public void commit(QueueRef queue, long offset) {
        Calls.run(() -> consumer.commitSync(Map.of(Translation.queue(queue), offset), true));
    }

    @Override
    public long committed(QueueRef queue) {
        return Calls.get(() -> consumer.committed(Translation.queue(queue)));
    }

    @Override
    public void close() {
        consumer.shutdown();
    }
}
