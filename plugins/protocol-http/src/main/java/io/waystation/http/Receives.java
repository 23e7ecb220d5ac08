package io.waystation.http;

import static io.waystation.http.Operations.BATCH_MAX;
import static io.waystation.http.Operations.MS_PER_S;
import static io.waystation.http.Operations.TIMEOUT_MS;

import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.topic.GroupStart;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.spi.protocol.topic.ReceiveRequest.FilterType;
import io.waystation.spi.protocol.topic.Received;
import io.waystation.spi.protocol.topic.TopicConsumer;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The requests of one consumer group for one topic. Confined to the connection's thread.
 *
 * @param isEnding whether a receive should stop waiting
 */
record Receives(
        ClientSession session, String topic, TopicConsumer consumer, BooleanSupplier isEnding) {
    private static final long INVISIBLE_SECONDS = 30;
    private static final long INVISIBLE_SECONDS_MAX = 12 * 3_600;
    private static final long WAIT_SECONDS_MAX = 60;

    /** A monitor prefers a partial figure to a long wait. */
    private static final long BACKLOG_TIMEOUT_MS = 3_000;

    CompletionStage<Response> receive(Request request) {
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
                        (int) request.takeNumber("max", 1, 1, BATCH_MAX),
                        invisibleMs(request, 1),
                        request.takeNumber("waitSeconds", 0, 0, WAIT_SECONDS_MAX) * MS_PER_S,
                        "");
        GroupStart start = start(request.take("from", "creation"));
        boolean changesFilter = changesFilter(request.take("changeFilter", "false"));
        request.requireNoOther(
                "max, waitSeconds, invisibleSeconds, from, tags, sql and changeFilter");
        CompletionStage<?> filtered =
                changesFilter
                        ? consumer.changeFilter(wanted, TIMEOUT_MS)
                        : CompletableFuture.allOf();
        return filtered.thenCompose(_ -> session.route(topic, TIMEOUT_MS))
                .thenCompose(route -> new LongPoll(consumer, wanted, start, route, isEnding).run())
                .exceptionallyCompose(Receives::withAdvice)
                .thenApply(this::deliver);
    }

    private static boolean changesFilter(String text) {
        return switch (text) {
            case "true" -> true;
            case "false" -> false;
            default -> throw Request.invalid("changeFilter must be true or false");
        };
    }

    private static CompletionStage<Received> withAdvice(Throwable failure) {
        if (Response.unwrap(failure) instanceof ProtocolException known
                && known.reason() == ProtocolException.Reason.FILTER_CONFLICT) {
            throw new ProtocolException(
                    known.reason(),
                    known.getMessage()
                            + "; correct the filter, or add changeFilter=true to skip what it"
                            + " rejects");
        }
        return CompletableFuture.failedFuture(failure);
    }

    private static GroupStart start(String from) {
        try {
            return switch (from) {
                case "creation" -> new GroupStart.Creation();
                case "earliest" -> new GroupStart.At(0);
                case "latest" -> new GroupStart.At(Long.MAX_VALUE);
                default -> new GroupStart.At(OffsetDateTime.parse(from).toInstant().toEpochMilli());
            };
        } catch (DateTimeParseException | ArithmeticException e) {
            throw Request.invalid(
                    "from must be creation, earliest, latest, or a time such as"
                            + " 2027-01-04T08:00:00Z");
        }
    }

    private Response deliver(Received received) {
        Map<String, Object> fields = new TreeMap<>();
        fields.put("messages", DeliveryFields.of(received.deliveries()));
        if (received.skipped() > 0) {
            fields.put("skipped", received.skipped());
        }
        return Response.ok(fields)
                .whenLost(() ->
                        received.deliveries()
                                .forEach(each -> consumer.release(topic, each.receipt())));
    }

    CompletionStage<Response> acknowledge(Request request) {
        String receipt = request.takeRequired("receipt");
        request.requireNoOther("receipt");
        return consumer.acknowledge(topic, receipt, TIMEOUT_MS)
                .thenApply(_ -> Response.ok(Map.of()));
    }

    CompletionStage<Response> acknowledgeAll(Request request) {
        List<String> receipts = request.takeAll("receipt");
        request.requireNoOther("receipt");
        if (receipts.isEmpty() || receipts.size() > BATCH_MAX) {
            throw Request.invalid("give the parameter receipt 1 to " + BATCH_MAX + " times");
        }
        return consumer.acknowledgeAll(topic, receipts, TIMEOUT_MS)
                .thenApply(wereOpen -> acknowledged(receipts, wereOpen));
    }

    private static Response acknowledged(List<String> receipts, List<Boolean> wereOpen) {
        List<String> closed =
                IntStream.range(0, receipts.size())
                        .filter(i -> !wereOpen.get(i))
                        .mapToObj(receipts::get)
                        .toList();
        return Response.ok(
                new TreeMap<>(
                        Map.of("acknowledged", receipts.size() - closed.size(), "closed", closed)));
    }

    CompletionStage<Response> extend(Request request) {
        String receipt = request.takeRequired("receipt");
        long invisibleMs = invisibleMs(request, 0);
        request.requireNoOther("receipt and invisibleSeconds");
        return consumer.changeInvisibleTime(topic, receipt, invisibleMs, TIMEOUT_MS)
                .thenApply(next -> Response.ok(Map.of("receipt", next)));
    }

    CompletionStage<Response> backlog(Request request) {
        request.requireNoOther("none");
        return consumer.backlog(topic, BACKLOG_TIMEOUT_MS)
                .thenApply(backlog ->
                        Response.ok(
                                new TreeMap<>(
                                        Map.of(
                                                "messages",
                                                backlog.messages(),
                                                "unknownBrokerGroups",
                                                backlog.unknownBrokerGroups()))));
    }

    private static long invisibleMs(Request request, long minSeconds) {
        return request.takeNumber(
                        "invisibleSeconds", INVISIBLE_SECONDS, minSeconds, INVISIBLE_SECONDS_MAX)
                * MS_PER_S;
    }
}
