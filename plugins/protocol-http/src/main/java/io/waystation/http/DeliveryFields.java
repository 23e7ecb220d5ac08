package io.waystation.http;

import io.waystation.spi.protocol.topic.TopicDelivery;
import io.waystation.spi.protocol.topic.TopicMessage;
import io.waystation.spi.protocol.topic.TopicMessage.Compression;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.InflaterInputStream;

/** Describes the deliveries of one response. Not thread-safe. */
final class DeliveryFields {
    /** Bodies that would exceed this in one response stay compressed. */
    private int inflatedBytesLeft = 16 << 20;

    private DeliveryFields() {}

    static List<Map<String, Object>> of(List<TopicDelivery> deliveries) {
        return deliveries.stream().map(new DeliveryFields()::describe).toList();
    }

    private Map<String, Object> describe(TopicDelivery delivery) {
        TopicMessage message = delivery.message();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", message.id());
        fields.put("receipt", delivery.receipt());
        fields.put("attempt", delivery.attempt());
        fields.put("storedAtMs", delivery.storedAtMs());
        fields.put("tag", message.tag());
        fields.put("keys", message.keys());
        fields.put("orderingKey", message.messageGroup());
        if (message.priority() >= 0) {
            fields.put("priority", message.priority());
        }
        fields.put("properties", message.properties());
        Optional.ofNullable(message.properties().get(Outgoing.CONTENT_TYPE))
                .ifPresent(type -> fields.put("contentType", type));
        Optional.ofNullable(message.properties().get(Outgoing.CONTENT_ENCODING))
                .ifPresent(encoding -> fields.put("contentEncoding", encoding));
        byte[] stored = new byte[message.body().remaining()];
        message.body().duplicate().get(stored);
        Optional<byte[]> plain = plain(stored, message.compression());
        if (plain.isEmpty()) {
            fields.put("compression", message.compression().name());
        }
        plain.flatMap(DeliveryFields::text)
                .ifPresentOrElse(
                        text -> fields.put("body", text),
                        () ->
                                fields.put(
                                        "bodyBase64",
                                        Base64.getEncoder().encodeToString(plain.orElse(stored))));
        return fields;
    }

    private Optional<byte[]> plain(byte[] stored, Compression compression) {
        if (compression != Compression.ZLIB) {
            return compression == Compression.NONE ? Optional.of(stored) : Optional.empty();
        }
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(stored))) {
            byte[] inflated = in.readNBytes(inflatedBytesLeft);
            inflatedBytesLeft -= inflated.length;
            return in.read() < 0 ? Optional.of(inflated) : Optional.empty();
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private static Optional<String> text(byte[] bytes) {
        try {
            return Optional.of(
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException binary) {
            return Optional.empty();
        }
    }
}
