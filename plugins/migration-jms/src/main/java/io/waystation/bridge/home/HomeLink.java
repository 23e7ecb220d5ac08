package io.waystation.bridge.home;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A bridge's connection to the master of the JMS home group. It never reconnects. Methods throw
 * {@link WireException}. Thread-safe.
 */
public final class HomeLink implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final long CALL_TIMEOUT_MS = 30_000;
    private static final long CLOSE_TIMEOUT_MS = 2_000;

    private final Map<Long, Consumer<JmsFields>> consumers = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final RemotingClient client;
    private final RemotingChannel channel;

    /**
     * Connects, and fences the previous link with this id: none of its requests takes effect
     * afterwards.
     */
    public HomeLink(IoThreads threads, RemotingOptions options, String master, String id) {
        client =
                new RemotingClient(
                        threads,
                        (_, request) -> deliver(request),
                        options.writeHighBytes(4 * JmsProtocol.REQUEST_BYTES_MAX));
        try {
            channel = join(client.connect(Addresses.parse(master), CONNECT_TIMEOUT_MS));
            JmsFields identity =
                    new JmsFields().with(JmsField.CONNECTION, id).with(JmsField.ATTEMPT, 1L);
            // Resuming requeues the predecessor's deliveries; disconnecting frees all else that it
            // held.
            call(JmsOperation.CONNECT, identity);
            call(JmsOperation.DISCONNECT, new JmsFields());
            call(JmsOperation.CONNECT, identity);
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    public JmsFields call(JmsOperation operation, JmsFields fields) {
        return join(submit(operation, fields, CALL_TIMEOUT_MS));
    }

    /** Sends a request without waiting. If it fails, the link closes. */
    public void post(JmsOperation operation, JmsFields fields) {
        Future<?> _ =
                submit(operation, fields, CALL_TIMEOUT_MS)
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                channel.close();
                            }
                        });
    }

    public JmsFields manage(JmsCommand command, JmsFields fields) {
        return call(JmsOperation.MANAGE, fields.with(JmsField.NAME, command.name()));
    }

    /** Runs a listener, which must not block, when the socket has closed. */
    public void onClose(Runnable listener) {
        channel.onClose(listener);
    }

    /** Stores encoded envelopes, either all or none, whatever deduplication keys they have. */
    public void send(List<byte[]> envelopes) {
        send(envelopes, Set.of());
    }

    /** Like {@link #send(List)}, with {@link JmsField#COPIED_TO}. */
    public void send(List<byte[]> envelopes, Set<JmsAddress> copiedTo) {
        List<JmsFields> items =
                copiedTo.stream()
                        .map(each -> new JmsFields().with(JmsField.DESTINATION, each))
                        .toList();
        call(
                JmsOperation.SEND,
                new JmsFields()
                        .with(JmsField.COPIED_TO, items.isEmpty() ? null : items)
                        .with(JmsField.MESSAGES, envelopes)
                        .with(JmsField.NEVER_REPEAT, true));
    }

    /**
     * Stores a message with a body of any size together with encoded envelopes, either all or none.
     */
    public void send(JmsFields message, List<byte[]> companions, Set<JmsAddress> copiedTo) {
        List<byte[]> all = new ArrayList<>(companions);
        byte[] body = message.find(JmsField.BODY);
        if (body == null || body.length <= JmsProtocol.CHUNK_BYTES_MAX) {
            all.add(message.encode());
            send(all, copiedTo);
            return;
        }
        long number = numbers.incrementAndGet();
        JmsFields upload = new JmsFields().with(JmsField.UPLOAD, number);
        try {
            for (int from = 0; from < body.length; from += JmsProtocol.CHUNK_BYTES_MAX) {
                int to = Math.min(body.length, from + JmsProtocol.CHUNK_BYTES_MAX);
                call(
                        JmsOperation.WRITE_CHUNK,
                        upload.with(JmsField.BODY, Arrays.copyOfRange(body, from, to)));
            }
            all.add(
                    message.with(JmsField.BODY, null)
                            .with(JmsField.UPLOAD, number)
                            .with(JmsField.BODY_LENGTH, body.length)
                            .encode());
            send(all, copiedTo);
        } catch (WireException e) {
            post(JmsOperation.WRITE_CHUNK, upload.with(JmsField.BODY, null));
            throw e;
        } finally {
            message.with(JmsField.UPLOAD, null)
                    .with(JmsField.BODY_LENGTH, null)
                    .with(JmsField.BODY, body);
        }
    }

    /**
     * Opens a consumer without credit, and returns its number.
     *
     * @param onDelivery runs on the I/O thread
     */
    public long consume(JmsFields definition, Consumer<JmsFields> onDelivery) {
        long number = numbers.incrementAndGet();
        consumers.put(number, onDelivery);
        call(JmsOperation.OPEN_CONSUMER, definition.with(JmsField.CONSUMER, number));
        return number;
    }

    public void grant(long consumer, int messages, long bytes) {
        post(JmsOperation.FLOW, credit(consumer, messages, bytes));
    }

    /** Delivers what a consumer can get now, within the given limits, and returns after that. */
    public void drain(long consumer, int messages, long bytes) {
        call(JmsOperation.FLOW, credit(consumer, messages, bytes).with(JmsField.DRAIN, true));
    }

    private static JmsFields credit(long consumer, int messages, long bytes) {
        return new JmsFields()
                .with(JmsField.CONSUMER, consumer)
                .with(JmsField.COUNT, messages)
                .with(JmsField.BYTES, bytes);
    }

    /** Returns the envelope of a delivery, with its whole body. */
    public JmsFields read(JmsFields delivery) {
        JmsFields envelope = JmsFields.decode(delivery.get(JmsField.MESSAGE));
        if (envelope.has(JmsField.UPLOAD)) {
            byte[] body = new byte[envelope.get(JmsField.BODY_LENGTH)];
            ByteBuffer rest = ByteBuffer.wrap(body);
            JmsFields request =
                    new JmsFields().with(JmsField.DELIVERY_ID, delivery.get(JmsField.DELIVERY_ID));
            for (int index = 0; rest.hasRemaining(); index++) {
                rest.put(
                        call(JmsOperation.READ_CHUNK, request.with(JmsField.INDEX, index))
                                .get(JmsField.BODY));
            }
            envelope.with(JmsField.UPLOAD, null)
                    .with(JmsField.BODY_LENGTH, null)
                    .with(JmsField.BODY, body);
        }
        return envelope.with(JmsField.EXPIRATION, delivery.find(JmsField.EXPIRATION));
    }

    /** Closes all consumers, and requeues their messages without counting a failed delivery. */
    public void closeConsumers() {
        List.copyOf(consumers.keySet()).forEach(this::closeConsumer);
    }

    public void closeConsumer(long number) {
        consumers.remove(number);
        post(JmsOperation.CLOSE_CONSUMER, new JmsFields().with(JmsField.CONSUMER, number));
    }

    @Override
    public void close() {
        closeConsumers();
        // If this fails, the broker frees the connection after its grace period.
        submit(JmsOperation.DISCONNECT, new JmsFields(), CLOSE_TIMEOUT_MS)
                .exceptionally(_ -> new JmsFields())
                .join();
        client.close();
    }

    private void deliver(RemotingCommand request) {
        if (request.code() == JmsOperation.DELIVER.code()) {
            for (JmsFields item : JmsFields.decode(request.bodyBytes()).get(JmsField.ITEMS)) {
                consumers.getOrDefault(item.get(JmsField.CONSUMER), _ -> {}).accept(item);
            }
        }
    }

    private CompletableFuture<JmsFields> submit(
            JmsOperation operation, JmsFields fields, long timeoutMs) {
        return channel.call(operation.request(fields), timeoutMs)
                .thenApply(response -> JmsFields.decode(JmsError.takeBodyOf(response)));
    }

    private static <T> T join(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof WireException cause
                    ? cause
                    : JmsError.RECONNECT.exception(String.valueOf(e.getCause()));
        }
    }
}
