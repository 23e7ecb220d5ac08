package io.waystation.management.monitoring.notification;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.management.core.state.JsonMappers;
import io.waystation.spi.text.InvalidValueException;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The supported webhook formats. Each defines the request body for one kind of service, and how
 * that service reports errors. Thread-safe.
 */
public enum WebHookFormat {
    /** Posts all fields of the alarm as JSON, for processing by programs. */
    GENERIC,
    DINGTALK,
    FEISHU,
    WECOM,
    SLACK;

    /** Maximum length of a message text. WeCom, the strictest service, accepts 2048 bytes. */
    private static final int TEXT_BYTES_MAX = 2_000;

    /** A webhook request: the target URL and the body to post as JSON. */
    public record Request(URI uri, Map<String, ?> body) {}

    /**
     * Returns the webhook format with the given name, ignoring case. Throws
     * IllegalArgumentException if there is none.
     */
    public static WebHookFormat named(String name) {
        return Stream.of(values())
                .filter(format -> format.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        new InvalidValueException(
                                Text.of(
                                        "WEBHOOK_FORMAT",
                                        "The webhook format must be one of {0}",
                                        List.of(values()))));
    }

    /** Infers the webhook format from the host name of the webhook's URL. */
    public static WebHookFormat ofHost(String host) {
        return switch (host.toLowerCase(Locale.ROOT)) {
            case "oapi.dingtalk.com" -> DINGTALK;
            case "open.feishu.cn", "open.larksuite.com" -> FEISHU;
            case "qyapi.weixin.qq.com" -> WECOM;
            case "hooks.slack.com" -> SLACK;
            default -> GENERIC;
        };
    }

    /**
     * Builds the request for an alarm.
     *
     * @param secret the key that signs requests to DingTalk and Feishu; empty for none
     * @param fields the alarm's fields; chat services receive only {@code text}
     */
    public Request request(URI uri, String secret, Map<String, ?> fields, Instant now) {
        String text = abbreviate(String.valueOf(fields.get("text")));
        Map<String, ?> robotMessage =
                Map.of("msgtype", "text", "text", Map.of("content", withoutMentions(text)));
        return switch (this) {
            case GENERIC -> new Request(uri, fields);
            case DINGTALK ->
                    new Request(
                            secret.isEmpty() ? uri : signForDingTalk(uri, secret, now),
                            robotMessage);
            case WECOM -> new Request(uri, robotMessage);
            case FEISHU -> new Request(uri, feishuMessage(withoutMentions(text), secret, now));
            case SLACK ->
                    new Request(
                            uri,
                            Map.of(
                                    "text",
                                    text.replace("&", "&amp;")
                                            .replace("<", "&lt;")
                                            .replace(">", "&gt;")));
        };
    }

    /** Returns whether the body of a 2xx response confirms the delivery. */
    public boolean isDelivered(String response) {
        JsonNode json = parse(response);
        return switch (this) {
            case DINGTALK, WECOM -> json.path("errcode").asInt(-1) == 0;
            case FEISHU -> json.path("code").asInt(json.path("StatusCode").asInt(-1)) == 0;
            case SLACK -> response.strip().equals("ok") || json.path("ok").asBoolean(false);
            case GENERIC ->
                    json.path("ok").asBoolean(true)
                            && Set.of(0, 200).contains(json.path("errcode").asInt(0));
        };
    }

    /** Returns whether a response has a chat service's code for overload or a rate limit. */
    public static boolean isBusy(String response) {
        JsonNode json = parse(response);
        return Set.of(-1, 130101, 410100, 45009, 11232)
                .contains(json.path("errcode").asInt(json.path("code").asInt()));
    }

    private static JsonNode parse(String response) {
        try {
            return JsonMappers.STRICT.readTree(response);
        } catch (IOException notJson) {
            return JsonMappers.STRICT.missingNode();
        }
    }

    /** Returns whether a chat message holds the text without abbreviation. */
    public static boolean fits(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length <= TEXT_BYTES_MAX;
    }

    private static String abbreviate(String text) {
        CharBuffer rest = CharBuffer.wrap(text);
        StandardCharsets.UTF_8.newEncoder().encode(rest, ByteBuffer.allocate(TEXT_BYTES_MAX), true);
        return rest.hasRemaining() ? text.substring(0, rest.position()) + "…" : text;
    }

    /**
     * Neutralizes markup that would mention (notify) chat users. The markup is altered because the
     * chat services have no escape syntax for it.
     */
    private static String withoutMentions(String text) {
        return text.replaceAll("<(?=@|at\\b)", "[");
    }

    private static URI signForDingTalk(URI uri, String secret, Instant now) {
        String signature = hmac(secret, now.toEpochMilli() + "\n" + secret);
        return URI.create(
                uri
                        + (uri.getRawQuery() == null ? "?" : "&")
                        + "timestamp="
                        + now.toEpochMilli()
                        + "&sign="
                        + URLEncoder.encode(signature, StandardCharsets.UTF_8));
    }

    private static Map<String, ?> feishuMessage(String text, String secret, Instant now) {
        Map<String, Object> message =
                new TreeMap<>(Map.of("msg_type", "text", "content", Map.of("text", text)));
        if (!secret.isEmpty()) {
            message.put("timestamp", Long.toString(now.getEpochSecond()));
            // Feishu uses the timestamp and secret as the HMAC key and signs an empty message,
            // unlike DingTalk.
            message.put("sign", hmac(now.getEpochSecond() + "\n" + secret, ""));
        }
        return message;
    }

    private static String hmac(String key, String data) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
            return Base64.getEncoder()
                    .encodeToString(mac.doFinal(data.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
