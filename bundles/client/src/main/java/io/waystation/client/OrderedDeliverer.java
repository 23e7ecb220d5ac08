package io.waystation.client;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** The messages of a queue one after the other, while this member has the queue's lock. */
@SuppressWarnings("FutureReturnValueIgnored")
final class OrderedDeliverer implements Deliverer {

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    /** After that many, other queues get the thread. */
    private static final int AT_ONCE = 32;

    private final ClientCore core;
    private final ConsumerOptions options;
    private final MessageListener listener;
    private final Executor threads;
    private final SendBack sendBack;
    private final Map<QueueReader, Line> lines = new ConcurrentHashMap<>();

    OrderedDeliverer(
            ClientCore core, ConsumerOptions options, MessageListener listener, Executor threads) {
        this.core = core;
        this.options = options;
        this.listener = listener;
        this.threads = threads;
        sendBack = new SendBack(core, options);
    }

    @Override
    public void deliver(QueueReader reader, List<Delivery> deliveries) {
        lines.computeIfAbsent(reader, Line::new).add(deliveries);
    }

    @Override
    public boolean mayLeave(QueueReader reader) {
        Line line = lines.get(reader);
        if (line == null || line.end()) {
            lines.remove(reader);
            return true;
        }
        return false;
    }

    /** The lock is there again. */
    void resume(QueueReader reader) {
        Line line = lines.get(reader);
        if (line != null) {
            line.run();
        }
    }

    /** The messages of one queue that wait. */
    private final class Line {

        private final QueueReader reader;
        private final ArrayDeque<Delivery> waiting = new ArrayDeque<>();
        private boolean running;
        private boolean suspended;

        Line(QueueReader reader) {
            this.reader = reader;
        }

        void add(List<Delivery> deliveries) {
            synchronized (this) {
                waiting.addAll(deliveries);
            }
            run();
        }

        /** Has the first message delivered, unless that is under way. */
        void run() {
            synchronized (this) {
                // Where the queue is being left, threads may have ended: nothing would run.
                if (running || suspended || first() == null) {
                    return;
                }
                running = true;
            }
            threads.execute(this::consume);
        }

        /** True if nothing runs; then nothing will. */
        synchronized boolean end() {
            if (running) {
                return false;
            }
            suspended = true;
            waiting.clear();
            return true;
        }

        private void consume() {
            for (int i = 0; i < AT_ONCE; i++) {
                Delivery first = first();
                if (first == null || !consumed(first)) {
                    break;
                }
                synchronized (this) {
                    waiting.poll();
                }
                reader.done(first);
            }
            synchronized (this) {
                running = false;
            }
            if (first() != null) {
                run();
            }
        }

        private synchronized @Nullable Delivery first() {
            return reader.isLeaving() || !reader.isLocked() ? null : waiting.peek();
        }

        private boolean consumed(Delivery delivery) {
            try {
                listener.onMessage(delivery.message);
                return true;
            } catch (Throwable e) {
                LOG.warn("the listener failed on {}", delivery.message, e);
                delivery.failures++;
                suspend();
                boolean last =
                        delivery.message.attempt() - 1 + delivery.failures >= options.maxAttempts();
                if (last) {
                    sendBack.deadLetter(delivery.message)
                            .whenComplete((sent, failure) -> resumeAfter(delivery, failure));
                } else {
                    core.later(this::unsuspend, options.redeliverMs());
                }
                return false;
            }
        }

        private void resumeAfter(Delivery delivery, @Nullable Throwable failure) {
            if (failure != null) {
                LOG.debug("failed to dead-letter a message: {}", delivery.message, failure);
                core.later(this::unsuspend, options.redeliverMs());
                return;
            }
            synchronized (this) {
                waiting.remove(delivery);
            }
            reader.done(delivery);
            unsuspend();
        }

        private synchronized void suspend() {
            suspended = true;
        }

        private void unsuspend() {
            synchronized (this) {
                suspended = false;
            }
            run();
        }
    }
}
