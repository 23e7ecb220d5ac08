package io.waystation.openmessaging;

import io.openmessaging.api.Message;
import io.openmessaging.api.SendResult;
import io.openmessaging.api.exception.OMSRuntimeException;
import io.openmessaging.api.order.OrderProducer;

import org.jspecify.annotations.Nullable;

/** The producer of ordered messages. Thread-safe. */
public final class OrderedProducer extends DirectProducer implements OrderProducer {
    OrderedProducer(DriverSettings settings) {
        super(settings);
    }

    @Override
    public SendResult send(Message message, @Nullable String shardingKey) {
        if (shardingKey == null || shardingKey.isEmpty()) {
            throw new OMSRuntimeException("An ordered message needs a sharding key");
        }
        message.setShardingKey(shardingKey);
        return sendAndWait(message);
    }
}
