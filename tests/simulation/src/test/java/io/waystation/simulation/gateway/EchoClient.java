package io.waystation.simulation.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.RequestSignature;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.spi.protocol.topic.ReceiveRequest.FilterType;
import io.waystation.spi.protocol.topic.SendResult;
import io.waystation.spi.protocol.topic.TopicDelivery;
import io.waystation.spi.protocol.topic.TopicMessage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A connection to an {@link EchoProtocol}, and the calls that a plugin would make for it. */
final class EchoClient implements AutoCloseable {
    static final long TIMEOUT_MS = 30_000;

    private final Socket socket;
    private final ClientConnection connection;
    private @Nullable RequestSignature signature;

    EchoClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    EchoClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout((int) TIMEOUT_MS);
        socket.getOutputStream().write('a');
        assertEquals('a', read());
        connection = Objects.requireNonNull(EchoProtocol.ACCEPTED.remove(socket.getLocalPort()));
    }

    /** Returns the next byte from the node, or -1 if it has closed the connection. */
    int read() throws IOException {
        try {
            return socket.getInputStream().read();
        } catch (SocketException reset) {
            return -1;
        }
    }

    ClientConnection connection() {
        return connection;
    }

    EchoClient as(String accessKey, String secretKey) throws GeneralSecurityException {
        byte[] data = "20260101T000000Z".getBytes(StandardCharsets.UTF_8);
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(secretKey.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
        signature =
                new RequestSignature(
                        accessKey,
                        "HmacSHA1",
                        ByteBuffer.wrap(data),
                        ByteBuffer.wrap(mac.doFinal(data)));
        return this;
    }

    <T> CompletableFuture<T> start(Function<ClientSession, CompletionStage<T>> call) {
        return CompletableFuture.supplyAsync(
                        () ->
                                call.apply(
                                        connection.session(
                                                "client-" + socket.getLocalPort(), signature)),
                        connection.executor())
                .thenCompose(stage -> stage)
                .orTimeout(90, TimeUnit.SECONDS);
    }

    <T> T call(Function<ClientSession, CompletionStage<T>> call) {
        return start(call).join();
    }

    void run(Consumer<ClientSession> action) {
        call(session -> {
            action.accept(session);
            return CompletableFuture.completedFuture(true);
        });
    }

    static ProtocolException.Reason failure(Runnable call) {
        return assertInstanceOf(
                        ProtocolException.class,
                        assertThrows(CompletionException.class, call::run).getCause())
                .reason();
    }

    static TopicMessage message(String topic, String id) {
        return message(topic, id, "", "", 0);
    }

    static TopicMessage message(
            String topic, String id, String tag, String messageGroup, long deliverAtMs) {
        return new TopicMessage(
                topic,
                id,
                ByteBuffer.wrap(id.getBytes(StandardCharsets.UTF_8)),
                TopicMessage.Compression.NONE,
                tag,
                List.of("k1", "k2"),
                messageGroup,
                deliverAtMs,
                1_700_000_000_000L,
                "trace",
                Map.of("colour", "红"));
    }

    SendResult send(TopicMessage message) {
        return call(session -> session.producer().send(message, TIMEOUT_MS));
    }

    SendResult prepare(TopicMessage message) {
        return call(session -> session.producer().prepare(message, TIMEOUT_MS));
    }

    void commit(String topic, String id, String transactionId) {
        call(session ->
                session.producer().endTransaction(topic, id, transactionId, true, TIMEOUT_MS));
    }

    static ReceiveRequest request(
            String topic, String tags, long invisibleMs, long waitMs, String attemptId) {
        return new ReceiveRequest(
                topic,
                Gateways.GROUP,
                ReceiveRequest.ANY_QUEUE,
                FilterType.TAG,
                tags,
                32,
                invisibleMs,
                waitMs,
                attemptId);
    }

    List<TopicDelivery> receive(String group, ReceiveRequest request) {
        return call(session -> session.consumer(group).receive(request));
    }

    /** Waits for exactly one message. */
    TopicDelivery receive(String group, String topic, long invisibleMs) {
        List<TopicDelivery> all = receive(group, request(topic, "*", invisibleMs, TIMEOUT_MS, ""));
        assertEquals(1, all.size());
        return all.getFirst();
    }

    /** Returns the ids of the messages that are visible now. */
    List<String> visible(String group, String topic) {
        return ids(receive(group, request(topic, "*", 60_000, 0, "")));
    }

    static List<String> ids(List<TopicDelivery> deliveries) {
        return deliveries.stream().map(each -> each.message().id()).toList();
    }

    void acknowledge(String group, TopicDelivery delivery) {
        call(session ->
                session.consumer(group)
                        .acknowledge(delivery.message().topic(), delivery.receipt(), TIMEOUT_MS));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
