package io.waystation.launcher.cli.messaging;

import io.waystation.launcher.home.StartException;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * A JMS consumer that holds one message at a time, without the JMS API. It does not reconnect: a
 * failover ends it with a {@link StartException}. Not thread-safe.
 */
final class JmsReceiver implements AutoCloseable {
    private static final long CONSUMER = 1;
    private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(2);

    private final BlockingQueue<JmsFields> deliveries = new LinkedBlockingQueue<>();
    private final IoThreads threads = new IoThreads("jms-receive", 1);
    private final RemotingClient client;
    private final RemotingChannel channel;
    private final int timeoutMs;
    private boolean isOpen;

    JmsReceiver(String master, RemotingOptions options, int timeoutMs) {
        this.timeoutMs = timeoutMs;
        RequestRouter pushes =
                new RequestRouter()
                        .on(
                                JmsOperation.DELIVER.code(),
                                (_, push) ->
                                        deliveries.addAll(
                                                JmsFields.decode(push.bodyBytes())
                                                        .get(JmsField.ITEMS)));
        client = new RemotingClient(threads, pushes, options);
        channel = await(client.connect(Addresses.parse(master), timeoutMs));
    }

    void open(JmsAddress address, @Nullable String selector) {
        call(
                JmsOperation.CONNECT,
                new JmsFields()
                        .with(JmsField.CONNECTION, "waystation-receive-" + UUID.randomUUID())
                        .with(JmsField.ATTEMPT, 1L));
        isOpen = true;
        call(
                JmsOperation.OPEN_CONSUMER,
                consumer().with(JmsField.DESTINATION, address).with(JmsField.SELECTOR, selector));
    }

    /**
     * Passes the next envelope and its body to a handler, and acknowledges it unless that throws.
     * Returns false if there was none by the deadline.
     */
    boolean receive(long deadlineNs, BiConsumer<JmsFields, byte[]> handler)
            throws InterruptedException {
        // The response follows the delivery, if a message is waiting.
        call(
                JmsOperation.FLOW,
                consumer().with(JmsField.COUNT, 1).with(JmsField.BYTES, (long) Integer.MAX_VALUE));
        JmsFields delivery = deliveries.poll();
        while (delivery == null) {
            long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0) {
                return false;
            }
            call(JmsOperation.HEARTBEAT, new JmsFields());
            delivery = deliveries.poll(Math.min(leftNs, HEARTBEAT_NS), TimeUnit.NANOSECONDS);
        }
        long id = delivery.get(JmsField.DELIVERY_ID);
        JmsFields envelope = JmsFields.decode(delivery.get(JmsField.MESSAGE));
        handler.accept(envelope, body(envelope, id));
        call(
                JmsOperation.ACKNOWLEDGE,
                new JmsFields().with(JmsField.DELIVERY_IDS, new long[] {id}));
        return true;
    }

    private byte[] body(JmsFields envelope, long deliveryId) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes(envelope.get(JmsField.BODY, new byte[0]));
        for (int index = 0; body.size() < envelope.get(JmsField.BODY_LENGTH, 0); index++) {
            JmsFields chunk =
                    new JmsFields()
                            .with(JmsField.DELIVERY_ID, deliveryId)
                            .with(JmsField.INDEX, index);
            body.writeBytes(call(JmsOperation.READ_CHUNK, chunk).get(JmsField.BODY));
        }
        return body.toByteArray();
    }

    private static JmsFields consumer() {
        return new JmsFields().with(JmsField.CONSUMER, CONSUMER);
    }

    private JmsFields call(JmsOperation operation, JmsFields fields) {
        return await(
                channel.call(operation.request(fields), timeoutMs).thenApply(JmsReceiver::read));
    }

    private static JmsFields read(RemotingCommand response) {
        try {
            if (response.code() != ResponseCode.SUCCESS) {
                throw new StartException(String.valueOf(response.remark()));
            }
            return JmsFields.decode(response.bodyBytes());
        } finally {
            response.release();
        }
    }

    private static <T> T await(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StartException refusal
                    ? refusal
                    : new StartException(
                            "The connection to the JMS master failed: " + e.getCause(), e);
        }
    }

    /** Returns an unacknowledged message to its queue, without counting a failed delivery. */
    @Override
    public void close() {
        try (threads;
                client) {
            if (isOpen && channel.isOpen()) {
                call(JmsOperation.CLOSE_CONSUMER, consumer());
                call(JmsOperation.DISCONNECT, new JmsFields());
            }
        }
    }
}
