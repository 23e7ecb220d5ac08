package io.waystation.stomp;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueBody;
import io.waystation.spi.protocol.queue.QueueDelivery;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts between frames and messages. Stateless. */
final class Messages {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SUFFIX = "#delivery-";
    private static final Pattern SUFFIXED = Pattern.compile(SUFFIX + "[0-9]{1,19}$");
    private static final int DEFAULT_PRIORITY = 4;
    private static final int PRIORITY_MAX = 9;
    private static final long TIME_MS_MAX = 999_999_999_999_999_999L;

    /**
     * Lists the destination and the source of a message with a deduplication key. If a client sends
     * the message back to one of them, the duplicate window must not drop it.
     */
    private static final String RECEIVED_FROM = "waystation.receivedFrom";

    private static final List<String> KEYS = List.of("DEDUPLICATION_KEY", "_AMQ_DUPL_ID");

    /**
     * The headers that are not properties. A client may forward those of a message that it has
     * received.
     */
    private static final Set<String> RESERVED =
            Set.of(
                    "ack",
                    "amq-msg-type",
                    Frame.CONTENT_LENGTH,
                    "correlation-id",
                    "destination",
                    "expires",
                    "message-id",
                    "original-destination",
                    "persistent",
                    "priority",
                    "receipt",
                    "redelivered",
                    "reply-to",
                    "subscription",
                    "timestamp",
                    "transaction",
                    "type",
                    "JMSXDeliveryCount",
                    RECEIVED_FROM);

    private Messages() {}

    /** Returns the copies of a SEND frame, one for each of its destinations. */
    static List<QueueMessage> decode(Frame frame, Destinations destinations) {
        if (frame.find("transformation") != null) {
            throw Frame.unsupported("The header transformation");
        }
        Map<String, @Nullable Object> properties = new LinkedHashMap<>(frame.headers);
        properties.keySet().removeAll(RESERVED);
        String id = "ID:" + UUID.randomUUID();
        String replyTo = frame.find("reply-to");
        QueueBody body = bodyOf(frame);
        List<String> sources = List.of(frame.get(RECEIVED_FROM, "").split(","));
        return destinations.parse(frame.require("destination")).parts().stream()
                .map(target ->
                        QueueMessage.to(target, body)
                                .id(id)
                                .timestampMs(System.currentTimeMillis())
                                .persistent(frame.flag("persistent"))
                                .priority(
                                        (int)
                                                frame.number(
                                                        "priority", DEFAULT_PRIORITY, PRIORITY_MAX))
                                .expirationMs(frame.number("expires", 0, TIME_MS_MAX))
                                .correlationId(withoutSuffix(frame.find("correlation-id")))
                                .replyTo(
                                        replyTo == null
                                                ? null
                                                : destinations.parse(replyTo).address())
                                .type(frame.find("type"))
                                .properties(properties)
                                .sentBack(sources.contains(destinations.format(target)))
                                .build())
                .toList();
    }

    /** Adds a message to a MESSAGE frame. */
    static void encode(
            QueueDelivery delivery, QueueAddress source, Destinations destinations, Frame frame) {
        QueueMessage message = delivery.message();
        QueueAddress replyTo = message.replyTo();
        frame.with("destination", destinations.format(message.location()))
                .with(
                        "original-destination",
                        message.location().equals(message.destination())
                                ? null
                                : destinations.format(message.destination()))
                .with("timestamp", message.timestampMs())
                .with("expires", message.expirationMs())
                .with("priority", message.priority())
                .with("persistent", message.isPersistent() ? true : null)
                .with("redelivered", delivery.count() > 1 ? true : null)
                .with("JMSXDeliveryCount", delivery.count())
                .with("correlation-id", message.correlationId())
                .with("reply-to", replyTo == null ? null : destinations.format(replyTo))
                .with("type", message.type());
        if (KEYS.stream().anyMatch(message.properties()::containsKey)) {
            frame.with(
                    RECEIVED_FROM,
                    Stream.of(message.destination(), message.location(), source)
                            .distinct()
                            .map(destinations::format)
                            .collect(Collectors.joining(",")));
        }
        message.properties()
                .forEach((name, value) -> {
                    if (!RESERVED.contains(name) && !name.isEmpty()) {
                        frame.with(
                                name,
                                value instanceof byte[] bytes
                                        ? Base64.getEncoder().encodeToString(bytes)
                                        : value);
                    }
                });
        switch (message.body()) {
            case QueueBody.None _ -> {}
            case QueueBody.Text text -> setText(frame, Objects.requireNonNullElse(text.text(), ""));
            case QueueBody.Bytes bytes -> setBytes(frame, bytes.bytes(), null);
            case QueueBody.Entries map -> setBytes(frame, json(map.entries()), "application/json");
            case QueueBody.Values list -> setBytes(frame, json(list.values()), "application/json");
            case QueueBody.Serialized object ->
                    setBytes(
                            frame,
                            Objects.requireNonNullElse(object.bytes(), frame.body),
                            "application/x-java-serialized-object");
        }
    }

    /** Returns a message id that no other delivery has. */
    static String withSuffix(String messageId, long deliveryId) {
        return messageId + SUFFIX + deliveryId;
    }

    /** A reply must have the id that the requester has sent. */
    private static @Nullable String withoutSuffix(@Nullable String correlationId) {
        return correlationId == null ? null : SUFFIXED.matcher(correlationId).replaceFirst("");
    }

    /** As with ActiveMQ, the content type does not matter, so a consumer's cast keeps working. */
    private static QueueBody bodyOf(Frame frame) {
        boolean isText =
                switch (frame.get("amq-msg-type", "")) {
                    case "text" -> true;
                    case "bytes" -> false;
                    case "" -> frame.find(Frame.CONTENT_LENGTH) == null;
                    default -> throw Frame.invalid("The header amq-msg-type must be text or bytes");
                };
        return isText
                        && ByteBufUtil.isText(
                                Unpooled.wrappedBuffer(frame.body), StandardCharsets.UTF_8)
                ? new QueueBody.Text(new String(frame.body, StandardCharsets.UTF_8))
                : new QueueBody.Bytes(frame.body);
    }

    /** As with ActiveMQ, a client recognizes text by the missing length. */
    private static void setText(Frame frame, String text) {
        frame.body = text.getBytes(StandardCharsets.UTF_8);
        if (text.indexOf('\0') >= 0) {
            setBytes(frame, frame.body, "text/plain;charset=utf-8");
        }
    }

    private static void setBytes(Frame frame, byte[] bytes, @Nullable String contentType) {
        frame.with(Frame.CONTENT_TYPE, contentType).with(Frame.CONTENT_LENGTH, bytes.length).body =
                bytes;
    }

    private static byte[] json(Object values) {
        try {
            return JSON.writeValueAsBytes(values);
        } catch (JsonProcessingException e) {
            throw Frame.invalid("JSON cannot express the body: " + e.getOriginalMessage());
        }
    }
}
