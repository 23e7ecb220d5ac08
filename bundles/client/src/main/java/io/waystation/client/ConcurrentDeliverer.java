package io.waystation.client;

import io.waystation.wire.trace.TraceRecord;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Delivers messages to the listener concurrently and in any order, one batch per consumer thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class ConcurrentDeliverer implements Deliverer {

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    private final ClientCore core;
    private final ConsumerOptions options;
    private final BatchListener listener;
    private final Executor threads;
    private final SendBack sendBack;

    ConcurrentDeliverer(
            ClientCore core, ConsumerOptions options, BatchListener listener, Executor threads) {
        this.core = core;
        this.options = options;
        this.listener = listener;
        this.threads = threads;
        sendBack = new SendBack(core, options);
    }

    @Override
    public void deliver(QueueReader reader, List<Delivery> deliveries) {
        for (int from = 0; from < deliveries.size(); ) {
            int to = from + Math.min(options.batchMessages(), deliveries.size() - from);
            threads.execute(new Call(deliveries.subList(from, to)));
            from = to;
        }
    }

    @Override
    public boolean tryRelease(QueueReader reader) {
        // Do not wait for running listeners. The queue's next owner may receive the same messages
        // again, which at-least-once delivery allows.
        return true;
    }

    @Override
    public void failOverdue(QueueReader reader) {
        if (options.consumeTimeoutMs() == 0) {
            return;
        }
        long oldestNs =
                System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(options.consumeTimeoutMs());
        for (Delivery delivery : reader.pending()) {
            Call call = delivery.call;
            if (call != null && call.startNs - oldestNs < 0 && !call.hasOutcome.get()) {
                LOG.warn(
                        "the listener did not acknowledge {} within {} ms",
                        delivery.message,
                        options.consumeTimeoutMs());
                call.retry(TraceRecord.Result.TIMED_OUT);
            }
        }
    }

    /** One call of the listener, with messages of one queue. */
    final class Call implements Runnable, BatchListener.Acknowledgement {
        private final AtomicBoolean hasOutcome = new AtomicBoolean();
        private final List<Delivery> batch;
        private long startNs;
        private DeliveryTrace trace = DeliveryTrace.NONE;

        Call(List<Delivery> batch) {
            this.batch = batch;
        }

        @Override
        public void run() {
            if (batch.get(0).reader.isLeaving()) {
                return;
            }
            List<ReceivedMessage> messages = new ArrayList<>(batch.size());
            for (Delivery delivery : batch) {
                messages.add(delivery.message);
            }
            trace = core.tracer().deliver(options.group(), messages);
            if (options.consumeTimeoutMs() > 0) {
                startNs = System.nanoTime();
                // The batch has one outcome, and failOverdue() finds it through any of its
                // messages.
                batch.get(0).call = this;
            }
            try {
                core.interceptors()
                        .around(
                                options.group(),
                                messages,
                                () -> listener.onMessages(messages, this));
            } catch (Throwable e) {
                LOG.warn("the listener failed on {}", batch.get(0).message, e);
                retry(TraceRecord.Result.EXCEPTION);
            }
        }

        @Override
        public void acknowledge() {
            if (hasOutcome.compareAndSet(false, true)) {
                trace.end(TraceRecord.Result.SUCCEEDED);
                for (Delivery delivery : batch) {
                    delivery.reader.done(delivery);
                }
            }
        }

        @Override
        public void retry() {
            retry(TraceRecord.Result.FAILED);
        }

        private void retry(TraceRecord.Result result) {
            if (hasOutcome.compareAndSet(false, true)) {
                trace.end(result);
                batch.forEach(ConcurrentDeliverer.this::failed);
            }
        }
    }

    private void failed(Delivery delivery) {
        if (delivery.reader.isAbandoned()) {
            return;
        }
        if (options.isBroadcasting()) {
            delivery.reader.done(delivery);
            return;
        }
        sendBack.retryLater(delivery.message)
                .whenComplete((sent, failure) -> {
                    if (failure == null) {
                        delivery.reader.done(delivery);
                    } else {
                        LOG.debug("send-back failed: {}", delivery.message, failure);
                        core.schedule(
                                () ->
                                        threads.execute(
                                                new Call(Collections.singletonList(delivery))),
                                options.redeliverMs());
                    }
                });
    }
}
