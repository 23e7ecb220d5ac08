package io.waystation.client;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.Executor;

/** Delivers messages to the listener concurrently and in any order, one per consumer thread. */
@SuppressWarnings("FutureReturnValueIgnored")
final class ConcurrentDeliverer implements Deliverer {

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    private final ClientCore core;
    private final ConsumerOptions options;
    private final MessageListener listener;
    private final Executor threads;
    private final SendBack sendBack;

    ConcurrentDeliverer(
            ClientCore core, ConsumerOptions options, MessageListener listener, Executor threads) {
        this.core = core;
        this.options = options;
        this.listener = listener;
        this.threads = threads;
        sendBack = new SendBack(core, options);
    }

    @Override
    public void deliver(QueueReader reader, List<Delivery> deliveries) {
        for (Delivery delivery : deliveries) {
            threads.execute(() -> consume(delivery));
        }
    }

    @Override
    public boolean tryRelease(QueueReader reader) {
        // Do not wait for running listeners. The queue's next owner may receive the same messages
        // again, which at-least-once delivery allows.
        return true;
    }

    private void consume(Delivery delivery) {
        if (delivery.reader.isLeaving()) {
            return;
        }
        try {
            listener.onMessage(delivery.message);
        } catch (Throwable e) {
            failed(delivery, e);
            return;
        }
        delivery.reader.done(delivery);
    }

    private void failed(Delivery delivery, Throwable thrown) {
        LOG.warn("the listener failed on {}", delivery.message, thrown);
        if (options.isBroadcasting()) {
            delivery.reader.done(delivery);
            return;
        }
        sendBack.retryLater(delivery.message)
                .whenComplete(
                        (sent, failure) -> {
                            if (failure == null) {
                                delivery.reader.done(delivery);
                            } else {
                                LOG.debug("send-back failed: {}", delivery.message, failure);
                                core.schedule(
                                        () -> threads.execute(() -> consume(delivery)),
                                        options.redeliverMs());
                            }
                        });
    }
}
