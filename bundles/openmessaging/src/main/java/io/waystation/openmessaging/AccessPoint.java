package io.waystation.openmessaging;

import io.openmessaging.api.Consumer;
import io.openmessaging.api.MessagingAccessPoint;
import io.openmessaging.api.OMS;
import io.openmessaging.api.Producer;
import io.openmessaging.api.PullConsumer;
import io.openmessaging.api.batch.BatchConsumer;
import io.openmessaging.api.order.OrderConsumer;
import io.openmessaging.api.order.OrderProducer;
import io.openmessaging.api.transaction.LocalTransactionChecker;
import io.openmessaging.api.transaction.TransactionProducer;

import java.util.Properties;
import java.util.function.Function;

/** Creates producers and consumers, whose properties override the access point's. Thread-safe. */
public class AccessPoint implements MessagingAccessPoint {
    private final Properties attributes;

    /**
     * Keeps the attributes without validating them, because the API hides the cause of an exception
     * from here.
     */
    protected AccessPoint(Properties attributes) {
        this.attributes = attributes;
    }

    @Override
    public String version() {
        return OMS.specVersion;
    }

    @Override
    public Properties attributes() {
        return attributes;
    }

    @Override
    public Producer createProducer(Properties properties) {
        return create(properties, PlainProducer::new);
    }

    @Override
    public OrderProducer createOrderProducer(Properties properties) {
        return create(properties, OrderedProducer::new);
    }

    @Override
    public TransactionProducer createTransactionProducer(Properties properties) {
        return create(properties, settings -> new TwoPhaseProducer(settings, null));
    }

    @Override
    public Consumer createConsumer(Properties properties) {
        return create(properties, ConcurrentConsumer::new);
    }

    @Override
    public BatchConsumer createBatchConsumer(Properties properties) {
        return create(properties, BatchingConsumer::new);
    }

    @Override
    public OrderConsumer createOrderedConsumer(Properties properties) {
        return create(properties, OrderedConsumer::new);
    }

    @Override
    public PullConsumer createPullConsumer(Properties properties) {
        return create(properties, PartitionConsumer::new);
    }

    @Override
    public TransactionProducer createTransactionProducer(
            Properties properties, LocalTransactionChecker checker) {
        return create(properties, settings -> new TwoPhaseProducer(settings, checker));
    }

    private <T> T create(Properties properties, Function<DriverSettings, T> constructor) {
        return Errors.call(() -> constructor.apply(new DriverSettings(attributes, properties)));
    }
}
