package io.waystation.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.spi.protocol.topic.ReceiveRequest.FilterType;
import io.waystation.spi.protocol.topic.TopicConsumer;
import io.waystation.spi.protocol.topic.TopicDelivery;
import io.waystation.spi.protocol.topic.TopicMessage;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * The routes of the protocol. Confined to the connection's thread.
 *
 * @param isEnding whether a receive should stop waiting
 */
record Operations(ClientSession session, BooleanSupplier isEnding) {
    /** Long enough for an election. */
    static final long TIMEOUT_MS = 10_000;

    private static final String DEDUPLICATION_KEY = "DEDUPLICATION_KEY";
    private static final long MS_PER_S = 1_000;
    private static final long DELAY_SECONDS_MAX = Integer.MAX_VALUE;
    private static final long INVISIBLE_SECONDS = 30;
    private static final long INVISIBLE_SECONDS_MAX = 12 * 3_600;
    private static final long WAIT_SECONDS_MAX = 60;
    private static final long MESSAGES_MAX = 32;

    CompletionStage<Response> run(Request request) {
        // Without access control, any web page could otherwise send through its visitor's browser.
        if (!request.header("Origin").isEmpty()) {
            throw new ProtocolException(
                    ProtocolException.Reason.FORBIDDEN, "requests from web pages are not accepted");
        }
        List<String> path = request.path();
        if (request.method().equals("POST")
                && path.size() >= 3
                && path.getFirst().equals("topics")) {
            String topic = path.get(1);
            if (path.size() == 3 && path.get(2).equals("messages")) {
                return send(topic, request);
            }
            if (path.size() == 5 && path.get(2).equals("groups")) {
                return consume(topic, session.consumer(path.get(3)), path.get(4), request);
            }
        }
        return unknownRoute();
    }

    private CompletionStage<Response> consume(
            String topic, TopicConsumer consumer, String operation, Request request) {
        if (request.body().hasRemaining()) {
            throw Request.invalid("this request takes its arguments in the query, and has no body");
        }
        return switch (operation) {
            case "receive" -> receive(topic, consumer, request);
            case "acknowledge" -> acknowledge(topic, consumer, request);
            case "extend" -> extend(topic, consumer, request);
            default -> unknownRoute();
        };
    }

    private static CompletionStage<Response> unknownRoute() {
        return CompletableFuture.completedFuture(
                Response.error(
                        HttpResponseStatus.NOT_FOUND,
                        "ROUTE_UNKNOWN",
                        "POST to /topics/TOPIC/messages, or to /topics/TOPIC/groups/GROUP/ followed"
                                + " by receive, acknowledge or extend"));
    }

    private CompletionStage<Response> send(String topic, Request request) {
        long nowMs = System.currentTimeMillis();
        long delayMs = request.takeNumber("delaySeconds", 0, 0, DELAY_SECONDS_MAX) * MS_PER_S;
        Map<String, String> properties = properties(request);
        TopicMessage message =
                new TopicMessage(
                        topic,
                        id(topic, properties.getOrDefault(DEDUPLICATION_KEY, "")),
                        request.body(),
                        TopicMessage.Compression.NONE,
                        request.take("tag", ""),
                        keys(request),
                        request.take("orderingKey", ""),
                        delayMs == 0 ? 0 : nowMs + delayMs,
                        nowMs,
                        "",
                        properties);
        request.requireNoOther(
                "tag, key, orderingKey, delaySeconds, deduplicationKey and property.NAME");
        return session.producer()
                .send(message, TIMEOUT_MS)
                .thenApply(_ -> Response.ok(Map.of("id", message.id())));
    }

    /** A repeat is not stored, so its response needs the id of its original. */
    private static String id(String topic, String deduplicationKey) {
        UUID id =
                deduplicationKey.isEmpty()
                        ? UUID.randomUUID()
                        : UUID.nameUUIDFromBytes(
                                (topic + " " + deduplicationKey).getBytes(StandardCharsets.UTF_8));
        return id.toString().replace("-", "").toUpperCase(Locale.ROOT);
    }

    private static List<String> keys(Request request) {
        List<String> keys = request.takeAll("key");
        if (keys.stream().anyMatch(key -> key.isEmpty() || key.contains(" "))) {
            throw Request.invalid("a key must not be empty or contain spaces");
        }
        return keys;
    }

    private static Map<String, String> properties(Request request) {
        Map<String, String> properties = request.takePrefixed("property.");
        String key = request.take("deduplicationKey", "");
        if (!key.isEmpty()) {
            properties.put(DEDUPLICATION_KEY, key);
        }
        for (String name : List.of("traceparent", "tracestate")) {
            if (!request.header(name).isEmpty()) {
                properties.putIfAbsent(name, request.header(name));
            }
        }
        return properties;
    }

    private CompletionStage<Response> receive(
            String topic, TopicConsumer consumer, Request request) {
        String sql = request.take("sql", "");
        String tags = request.take("tags", "*");
        if (!sql.isEmpty() && !tags.equals("*")) {
            throw Request.invalid("give either tags or sql");
        }
        ReceiveRequest wanted =
                new ReceiveRequest(
                        topic,
                        "",
                        ReceiveRequest.ANY_QUEUE,
                        sql.isEmpty() ? FilterType.TAG : FilterType.SQL92,
                        sql.isEmpty() ? tags : sql,
                        (int) request.takeNumber("max", 1, 1, MESSAGES_MAX),
                        invisibleMs(request, 1),
                        request.takeNumber("waitSeconds", 0, 0, WAIT_SECONDS_MAX) * MS_PER_S,
                        "");
        request.requireNoOther("max, waitSeconds, invisibleSeconds, tags and sql");
        return session.route(topic, TIMEOUT_MS)
                .thenCompose(route -> new LongPoll(consumer, wanted, route, isEnding).run())
                .thenApply(deliveries -> deliver(topic, consumer, deliveries));
    }

    private static Response deliver(
            String topic, TopicConsumer consumer, List<TopicDelivery> deliveries) {
        return Response.ok(Map.of("messages", DeliveryFields.of(deliveries)))
                .whenLost(
                        () -> deliveries.forEach(each -> consumer.release(topic, each.receipt())));
    }

    private static CompletionStage<Response> acknowledge(
            String topic, TopicConsumer consumer, Request request) {
        String receipt = request.takeRequired("receipt");
        request.requireNoOther("receipt");
        return consumer.acknowledge(topic, receipt, TIMEOUT_MS)
                .thenApply(_ -> Response.ok(Map.of()));
    }

    private static CompletionStage<Response> extend(
            String topic, TopicConsumer consumer, Request request) {
        String receipt = request.takeRequired("receipt");
        long invisibleMs = invisibleMs(request, 0);
        request.requireNoOther("receipt and invisibleSeconds");
        return consumer.changeInvisibleTime(topic, receipt, invisibleMs, TIMEOUT_MS)
                .thenApply(next -> Response.ok(Map.of("receipt", next)));
    }

    private static long invisibleMs(Request request, long minSeconds) {
        return request.takeNumber(
                        "invisibleSeconds", INVISIBLE_SECONDS, minSeconds, INVISIBLE_SECONDS_MAX)
                * MS_PER_S;
    }
}
