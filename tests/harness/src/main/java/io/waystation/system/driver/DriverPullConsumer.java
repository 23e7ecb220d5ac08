package io.waystation.system.driver;

import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.Pulled;
import io.waystation.system.client.QueueRef;

import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

import java.util.List;

/** Implements {@link PullConsumer} with {@link DefaultMQPullConsumer}. */
@SuppressWarnings("deprecation") // This class exists to test the deprecated pull consumer.
final class DriverPullConsumer implements PullConsumer {
    /** The long-polling timeout that the client sends to the server. */
    private static final int LONG_POLL_TIMEOUT_MS = 20_000;

    /**
     * The value that the client returns if an offset query fails, for example after its 5 s
     * timeout.
     */
    private static final int QUERY_FAILED = -2;

    private final DefaultMQPullConsumer consumer;

    DriverPullConsumer(String nameServer, @Nullable RPCHook hook, String group) {
        consumer = new DefaultMQPullConsumer(group, hook);
        DriverClient.configure(consumer, nameServer);
        consumer.setConsumerPullTimeoutMillis(DriverClient.TIMEOUT_MS);
        consumer.setConsumerTimeoutMillisWhenSuspend(
                LONG_POLL_TIMEOUT_MS + DriverClient.TIMEOUT_MS);
        Calls.run(consumer::start);
        DriverClient.extendAdminTimeout(
                consumer.getDefaultMQPullConsumerImpl().getRebalanceImpl().getmQClientFactory());
    }

    @Override
    public List<QueueRef> queues(String topic) {
        return Calls.get(() -> Translation.queues(consumer.fetchSubscribeMessageQueues(topic)));
    }

    @Override
    public Pulled pull(QueueRef queue, String expression, long offset, int countMax) {
        return Calls.get(() ->
                Translation.pulled(
                        consumer.pull(Translation.queue(queue), expression, offset, countMax)));
    }

    @Override
    public Pulled pullOrWait(QueueRef queue, String expression, long offset, int countMax) {
        return Calls.get(() ->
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
        Calls.run(() ->
                consumer.getDefaultMQPullConsumerImpl()
                        .getOffsetStore()
                        .updateConsumeOffsetToBroker(Translation.queue(queue), offset, false));
    }

    @Override
    public long committed(QueueRef queue) {
        long offset = QUERY_FAILED;
        for (int i = 0; i < Calls.ATTEMPTS_MAX && offset == QUERY_FAILED; i++) {
            offset = Calls.get(() -> consumer.fetchConsumeOffset(Translation.queue(queue), true));
        }
        return offset;
    }

    @Override
    public void close() {
        consumer.shutdown();
    }
}
