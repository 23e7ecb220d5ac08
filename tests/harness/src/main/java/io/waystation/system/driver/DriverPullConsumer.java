package io.waystation.system.driver;

import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.Pulled;
import io.waystation.system.client.QueueRef;

import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

import java.util.List;

/** {@link PullConsumer} on {@link DefaultMQPullConsumer}. */
@SuppressWarnings("deprecation") // the old pull consumer is what this is about
final class DriverPullConsumer implements PullConsumer {
    /** So long the client lets the server hold a pull. */
    private static final int HELD_MS_MAX = 20_000;

    /** The client's word for an offset that it has had no answer about, for which it waits 5 s. */
    private static final int NOT_ASKED = -2;

    private final DefaultMQPullConsumer consumer;

    DriverPullConsumer(String nameServer, @Nullable RPCHook hook, String group) {
        consumer = new DefaultMQPullConsumer(group, hook);
        DriverClient.configure(consumer, nameServer);
        consumer.setConsumerPullTimeoutMillis(DriverClient.TIMEOUT_MS);
        consumer.setConsumerTimeoutMillisWhenSuspend(HELD_MS_MAX + DriverClient.TIMEOUT_MS);
        Calls.run(consumer::start);
        DriverClient.askPatiently(
                consumer.getDefaultMQPullConsumerImpl().getRebalanceImpl().getmQClientFactory());
    }

    @Override
    public List<QueueRef> queues(String topic) {
        return Calls.get(() -> Translation.queues(consumer.fetchSubscribeMessageQueues(topic)));
    }

    @Override
    public Pulled pull(QueueRef queue, String expression, long offset, int countMax) {
        return Calls.get(
                () ->
                        Translation.pulled(
                                consumer.pull(
                                        Translation.queue(queue), expression, offset, countMax)));
    }

    @Override
    public Pulled pullOrWait(QueueRef queue, String expression, long offset, int countMax) {
        return Calls.get(
                () ->
                        Translation.pulled(
                                consumer.pullBlockIfNotFound(
                                        Translation.queue(queue), expression, offset, countMax)));
    }

    @Override
    public long minOffset(QueueRef queue) {
        return Calls.get(() -> consumer.minOffset(Translation.queue(queue)));
    }

    @Override
    public long maxOffset(QueueRef queue) {
        return Calls.get(() -> consumer.maxOffset(Translation.queue(queue)));
    }

    @Override
    public long offsetAt(QueueRef queue, long timestampMs) {
        return Calls.get(() -> consumer.searchOffset(Translation.queue(queue), timestampMs));
    }

    @Override
    public void commit(QueueRef queue, long offset) {
        Calls.run(
                () ->
                        consumer.getDefaultMQPullConsumerImpl()
                                .getOffsetStore()
                                .updateConsumeOffsetToBroker(
                                        Translation.queue(queue), offset, false));
    }

    @Override
    public long committed(QueueRef queue) {
        long offset = NOT_ASKED;
        for (int i = 0; i < Calls.TRIES_MAX && offset == NOT_ASKED; i++) {
            offset = Calls.get(() -> consumer.fetchConsumeOffset(Translation.queue(queue), true));
        }
        return offset;
    }

    @Override
    public void close() {
        consumer.shutdown();
    }
}
