package io.waystation.http;

import static io.waystation.http.Operations.TIMEOUT_MS;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.topic.Sent;
import io.waystation.spi.protocol.topic.TopicMessage;
import io.waystation.spi.protocol.topic.TopicProducer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** The requests of a topic's producers. Confined to the connection's thread. */
record Sends(TopicProducer producer, String topic) {
    /** curl and many libraries send this type if they are given none. */
    private static final String FORM_TYPE = "application/x-www-form-urlencoded";

    private record Send(TopicMessage message, boolean hasOwnKey) {}

    CompletionStage<Response> send(Request request) {
        Map<String, String> properties = request.takePrefixed("property.");
        Outgoing.putPriority(properties, request.take("priority", ""));
        if (!request.header("Content-Type").equals(FORM_TYPE)) {
            copyHeader(request, "Content-Type", Outgoing.CONTENT_TYPE, properties);
        }
        copyHeader(request, "Content-Encoding", Outgoing.CONTENT_ENCODING, properties);
        copyTraceHeaders(request, properties);
        Outgoing outgoing =
                new Outgoing(
                        request.body(),
                        request.take("tag", ""),
                        request.takeAll("key"),
                        request.take("orderingKey", ""),
                        request.takeNumber("delaySeconds", 0, 0, Outgoing.DELAY_SECONDS_MAX),
                        request.take("deduplicationKey", ""),
                        properties);
        request.requireNoOther(
                "tag, key, orderingKey, priority, delaySeconds, deduplicationKey and"
                        + " property.NAME");
        return send(prepare(outgoing)).thenApply(Response::ok);
    }

    /** Sends all messages if each is valid. Each is stored on its own, so some may still fail. */
    CompletionStage<Response> sendBatch(Request request) {
        request.requireNoOther("none");
        if (!request.header("Content-Encoding").isEmpty()) {
            throw Request.invalid("a batch must not have a Content-Encoding");
        }
        List<Send> messages = new ArrayList<>();
        for (JsonNode entry : BatchBody.entries(request.body())) {
            messages.add(checked(entry, messages.size() + 1, request));
        }
        List<CompletableFuture<Map<String, Object>>> results = new ArrayList<>();
        for (Send message : messages) {
            CompletableFuture<?>[] earlier =
                    IntStream.range(0, results.size())
                            .filter(i -> mustFollow(message.message, messages.get(i).message))
                            .mapToObj(results::get)
                            .toArray(CompletableFuture[]::new);
            results.add(
                    earlier.length == 0
                            ? send(message)
                            : sendAfter(CompletableFuture.allOf(earlier), message));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .handle((_, _) -> combine(results));
    }

    CompletionStage<Response> cancel(Request request) {
        String handle = request.takeRequired("handle");
        request.requireNoOther("handle");
        return producer.recall(topic, handle, TIMEOUT_MS)
                .thenApply(id -> Response.ok(Map.of("id", id)));
    }

    private Send prepare(Outgoing outgoing) {
        return new Send(
                outgoing.toMessage(topic, producer.hasDuplicateWindow(topic)),
                !outgoing.ownKey().isEmpty());
    }

    private Send checked(JsonNode entry, int number, Request request) {
        try {
            Outgoing outgoing = BatchBody.parse(entry);
            copyTraceHeaders(request, outgoing.properties());
            Send send = prepare(outgoing);
            producer.check(send.message);
            return send;
        } catch (ProtocolException e) {
            throw new ProtocolException(e.reason(), "message " + number + ": " + e.getMessage());
        }
    }

    private CompletableFuture<Map<String, Object>> send(Send send) {
        CompletionStage<Sent> result =
                send.hasOwnKey
                        ? producer.submitWithOwnKey(send.message, TIMEOUT_MS)
                        : producer.submit(send.message, TIMEOUT_MS);
        return result.toCompletableFuture().thenApply(sent -> describe(send.message, sent));
    }

    /** Concurrent sends can overtake each other, and a window keeps whichever arrives first. */
    private static boolean mustFollow(TopicMessage message, TopicMessage earlier) {
        return isShared(message.messageGroup(), earlier.messageGroup())
                || isShared(
                        Outgoing.deduplicationKey(message.properties()),
                        Outgoing.deduplicationKey(earlier.properties()));
    }

    private static boolean isShared(String key, String other) {
        return !key.isEmpty() && key.equals(other);
    }

    private CompletableFuture<Map<String, Object>> sendAfter(
            CompletableFuture<Void> previous, Send message) {
        return previous.exceptionally(
                        _ -> {
                            throw new ProtocolException(
                                    ProtocolException.Reason.UNAVAILABLE,
                                    "not sent, because an earlier message with its ordering key or"
                                            + " deduplication key has failed");
                        })
                .thenCompose(_ -> send(message));
    }

    private static Map<String, Object> describe(TopicMessage message, Sent sent) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", message.id());
        if (sent.isRepeat()) {
            fields.put("repeat", true);
        }
        if (!sent.result().recallHandle().isEmpty()) {
            fields.put("handle", sent.result().recallHandle());
        }
        return fields;
    }

    /** A client that reads only the status must not take a partial failure for a success. */
    static Response combine(List<CompletableFuture<Map<String, Object>>> results) {
        List<Throwable> failures =
                results.stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .map(CompletableFuture::exceptionNow)
                        .toList();
        List<Map<String, Object>> entries =
                results.stream()
                        .map(each -> each.exceptionally(Response::describe).resultNow())
                        .toList();
        if (failures.isEmpty()) {
            return Response.ok(Map.of("messages", entries));
        }
        boolean hadNoEffect =
                failures.size() == results.size()
                        && entries.stream().noneMatch(each -> "IN_DOUBT".equals(each.get("code")));
        Throwable cause =
                hadNoEffect
                        ? failures.getFirst()
                        : new ProtocolException(
                                ProtocolException.Reason.IN_DOUBT,
                                failures.size()
                                        + " of "
                                        + results.size()
                                        + " messages have failed; see the field messages");
        return Response.of(cause, Map.of("messages", entries));
    }

    private static void copyTraceHeaders(Request request, Map<String, String> properties) {
        Outgoing.TRACE_HEADERS.forEach(name -> copyHeader(request, name, name, properties));
    }

    private static void copyHeader(
            Request request, String header, String property, Map<String, String> properties) {
        if (!request.header(header).isEmpty()) {
            properties.putIfAbsent(property, request.header(header));
        }
    }
}
