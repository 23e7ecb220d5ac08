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
 * The brokers' locks on the queues of an ordered consumer. A broker holds a lock for 60 s after it
 * was last asked for; a member counts on it for 30 s.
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

    /** Asks for the lock of one queue and waits for the answer; false if it is not given. */
    boolean lock(QueueReader reader) {
        renew(Collections.singleton(reader));
        return reader.isLocked();
    }

    /** Asks for the locks of all, broker by broker, and waits for the answers. */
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
                                    .askForSuccess(
                                            address,
                                            request(RequestCode.LOCK_BATCH_MQ, readers.keySet()),
                                            core.options().callTimeoutMs(),
                                            answer ->
                                                    LockBatchResponse.decode(answer.bodyBytes())
                                                            .locked()),
                            core.options().callTimeoutMs() + core.options().connectTimeoutMs());
        } catch (WaystationException e) {
            LOG.debug("{} did not respond to the lock request of {}", address, group, e);
            return;
        }
        readers.forEach(
                (queue, reader) -> {
                    if (locked.contains(queue)) {
                        reader.locked(untilNs);
                        onLocked.accept(reader);
                    } else {
                        reader.unlocked();
                    }
                });
    }

    /** Gives a lock back; where that does not arrive, it runs out by itself. */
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
