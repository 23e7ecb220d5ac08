package io.waystation.openmessaging;

import io.openmessaging.api.Action;
import io.openmessaging.api.ConsumerBase;
import io.openmessaging.api.MessageSelector;
import io.openmessaging.api.exception.OMSRuntimeException;
import io.waystation.client.BatchListener;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.Waystation;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/**
 * The subscriptions of a consumer that calls one listener per topic. They may change while it runs.
 * Thread-safe.
 *
 * @param <L> the type of the listeners
 */
public abstract class PushConsumer<L> extends Endpoint<PushConsumer.Session>
        implements ConsumerBase {
    static final int DEFAULT_RETRIES = 16;

    private final Supplier<ConsumerOptions> options;
    private final Map<String, Filter> filters = new HashMap<>();
    private final Map<String, L> listeners = new ConcurrentHashMap<>();

    /** The state between a start and a shutdown. Guarded by the consumer's monitor. */
    static final class Session {
        final Waystation client;
        final CountDownLatch stopped = new CountDownLatch(1);

        /** Null until there is a subscription. */
        io.waystation.client.@Nullable Consumer consumer;

        Session(Waystation client) {
            this.client = client;
        }
    }

    PushConsumer(DriverSettings settings, Supplier<ConsumerOptions> options) {
        super(settings);
        this.options = options;
        // Report invalid properties now, not at the start.
        ConsumerOptions unused = options.get();
    }

    abstract io.waystation.client.Consumer consume(Waystation client, ConsumerOptions options);

    @Override
    final Session open(Waystation client) {
        Session session = new Session(client);
        if (!filters.isEmpty()) {
            join(session);
        }
        // The client's threads are daemons, but applications expect a started consumer to keep the
        // JVM alive after main() returns.
        Thread keepAlive =
                new Thread(
                        () -> {
                            try {
                                session.stopped.await();
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        },
                        "waystation-consumer-running");
        keepAlive.setDaemon(false);
        keepAlive.start();
        return session;
    }

    private void join(Session session) {
        ConsumerOptions subscribed = options.get();
        filters.forEach((topic, filter) ->
                filter.apply(topic, subscribed::subscribe, subscribed::subscribeSql));
        session.consumer = consume(session.client, subscribed);
    }

    @Override
    final void release(Session session) {
        session.stopped.countDown();
    }

    final synchronized void add(
            String topic, @Nullable MessageSelector selector, @Nullable L listener) {
        if (listener == null) {
            throw new OMSRuntimeException("The listener is missing");
        }
        String name = namespace.wrap(topic);
        Filter filter = new Filter(name, selector);
        filters.put(name, filter);
        listeners.put(name, listener);
        Session session = runningOrNull();
        if (session != null && session.consumer != null) {
            filter.apply(name, session.consumer::subscribe, session.consumer::subscribeSql);
        } else if (session != null) {
            join(session);
        }
    }

    @Override
    public synchronized void unsubscribe(String topic) {
        String name = namespace.wrap(topic);
        Session session = runningOrNull();
        if (filters.remove(name) != null && session != null && session.consumer != null) {
            session.consumer.unsubscribe(name);
        }
        listeners.remove(name);
    }

    /**
     * Returns a message's listener.
     *
     * @throws OMSRuntimeException if its topic is no longer subscribed, so that the message is
     *     retried
     */
    final L listener(ReceivedMessage message) {
        // A dead letter is read from the subscribed topic, and a retry from the group's retry
        // topic.
        L listener = listeners.get(message.queue().topic());
        if (listener == null) {
            listener = listeners.get(message.topic());
        }
        if (listener == null) {
            throw new OMSRuntimeException("This consumer does not subscribe to " + message.topic());
        }
        return listener;
    }

    /** Reports a listener's action, of which null is a failure. */
    static void report(@Nullable Action action, BatchListener.Acknowledgement outcome) {
        if (action == Action.CommitMessage) {
            outcome.acknowledge();
        } else {
            outcome.retry();
        }
    }
}
