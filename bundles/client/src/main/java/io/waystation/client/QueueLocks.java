package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.LockBatchResponse;
import io.waystation.wire.body.MessageQueue;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Acquires and renews the broker-side queue locks of an ordered consumer. A broker keeps a lock for
 * 60 s after the last renewal. As a safety margin, the consumer treats the lock as valid for only
 * 30 s.
 */
final class QueueLocks {

    static final long RENEW_NS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(io.waystation.client.Consumer.class);
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(30);

    private final ClientCore core;
    private final String group;
    private final Consumer<QueueReader> onLocked;

    QueueLocks(ClientCore core, String group, Consumer<QueueReader> onLocked) {
        this.core = core;
        this.group = group;
        this.onLocked = onLocked;
    }

    /**
     * Requests the lock of one queue and waits for the response. Returns whether the lock is held.
     */
    boolean lock(QueueReader reader) {
        renew(Collections.singleton(reader));
        return reader.isLocked();
    }

    /** Acquires or renews the locks of all given queues, with one blocking request per broker. */
    void renew(Collection<QueueReader> readers) {
        Map<String, Map<MessageQueue, QueueReader>> byAddress = new LinkedHashMap<>();
        for (QueueReader reader : readers) {
            String address = master(reader.queue);
            if (address != null) {
                byAddress
                        .computeIfAbsent(address, absent -> new LinkedHashMap<>())
                        .put(reader.queue, reader);
            }
        }
        byAddress.forEach(this::renew);
    }

    private void renew(String address, Map<MessageQueue, QueueReader> readers) {
        long untilNs = System.nanoTime() + VALID_NS;
        Set<MessageQueue> locked;
        try {
            locked =
                    Failures.await(
                            core.brokers()
                                    .invokeForSuccess(
                                            address,
                                            request(RequestCode.LOCK_BATCH_MQ, readers.keySet()),
                                            core.options().callTimeoutMs(),
                                            response ->
                                                    LockBatchResponse.decode(response.bodyBytes())
                                                            .locked()),
                            core.options().callTimeoutMs() + core.options().connectTimeoutMs());
        } catch (WaystationException e) {
            LOG.debug("{} did not respond to the lock request of {}", address, group, e);
            return;
        }
        readers.forEach((queue, reader) -> {
            if (locked.contains(queue)) {
                reader.locked(untilNs);
                onLocked.accept(reader);
            } else {
                reader.unlocked();
            }
        });
    }

    /**
     * Releases a queue's lock with a one-way request. If the request is lost, the lock eventually
     * expires on the broker.
     */
    void unlock(MessageQueue queue) {
        String address = master(queue);
        if (address != null) {
            core.brokers()
                    .sendOneWay(
                            address,
                            request(
                                    RequestCode.UNLOCK_BATCH_MQ,
                                    new LinkedHashSet<>(Collections.singleton(queue))));
        }
    }

    private @Nullable String master(MessageQueue queue) {
        TopicRoute route = core.routes().cached(queue.topic());
        return route == null ? null : route.master(queue.brokerName());
    }

    private RemotingCommand request(int code, Set<MessageQueue> queues) {
        return RemotingCommand.request(code, Serialization.BINARY)
                .withBody(
                        new LockBatchRequest(group, core.options().clientId(), false, queues)
                                .encode());
    }
}
