package io.waystation.openmessaging;

import io.openmessaging.api.Message;
import io.openmessaging.api.MessageBuilder;
import io.openmessaging.api.SendResult;
import io.waystation.client.ProducerOptions;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;

/**
 * What the producers without transactions share. Each has its own class, so that a container can
 * inject it by its interface. Thread-safe.
 */
public abstract class DirectProducer extends Endpoint<io.waystation.client.Producer> {
    private final ProducerOptions options;

    DirectProducer(DriverSettings settings) {
        super(settings);
        options = settings.producerOptions(false);
    }

    @Override
    final io.waystation.client.Producer open(Waystation client) {
        return client.producer(options);
    }

    final SendResult sendAndWait(Message message) {
        SendReceipt receipt = Errors.call(() -> running().send(messages.toSend(message)));
        message.setMsgID(receipt.id());
        return MessageMapping.result(new SendResult(), message.getTopic(), receipt);
    }

    public final <T> MessageBuilder<T> messageBuilder() {
        return new TypedMessageBuilder<>(payloads);
    }
}
