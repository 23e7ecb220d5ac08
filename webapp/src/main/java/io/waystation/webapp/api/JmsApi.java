package io.waystation.webapp.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.jms.DestinationKind;
import io.waystation.management.jms.JmsDestination;
import io.waystation.management.jms.JmsManagement;
import io.waystation.management.jms.JmsTransaction;

import jakarta.servlet.http.HttpServletRequest;

import org.eclipse.jetty.util.UrlEncoded;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Serves one request under {@code /api/v1/jms/}. */
public final class JmsApi {
    /** The start of the paths that this class serves. */
    public static final String PREFIX = "/jms/";

    private static final String SELECTOR = "selector";

    private final JmsManagement jms;
    private final HttpServletRequest request;

    public JmsApi(JmsManagement jms, HttpServletRequest request) {
        this.jms = jms;
        this.request = request;
    }

    /** Returns the response body, or null if there is none. */
    public @Nullable Object answer() throws IOException {
        String[] path = request.getPathInfo().substring(PREFIX.length()).split("/", -1);
        DestinationKind kind =
                path[0].equals("topics") ? DestinationKind.TOPIC : DestinationKind.QUEUE;
        String name = "";
        if (path.length > 1) {
            // The server rejects an encoded '/' or '%' in a path, so "-?name=..." is accepted too.
            name = path[1].equals("-") ? parameter("name") : path[1];
            path[1] = "*";
        }
        return switch (request.getMethod() + " " + String.join("/", path)) {
            case "GET queues", "GET topics" ->
                    jms.destinations().stream().filter(each -> each.kind() == kind).toList();
            case "GET queues/*", "GET topics/*" -> jms.destination(kind, name);
            case "PUT queues/*", "PUT topics/*" -> jms.put(kind, name, settings());
            case "DELETE queues/*", "DELETE topics/*" -> {
                jms.delete(kind, name);
                yield null;
            }
            case "GET queues/*/messages" ->
                    jms.browse(name, parameter(SELECTOR), parameter("cursor"));
            case "POST queues/*/purge", "POST topics/*/purge" ->
                    count(jms.purge(kind, name, body(SELECTOR).text(SELECTOR)));
            case "POST queues/*/move" -> {
                JsonBody body = body("target", SELECTOR);
                yield count(jms.move(name, body.text("target"), body.text(SELECTOR)));
            }
            case "POST queues/*/retry" -> count(jms.retry(name, body(SELECTOR).text(SELECTOR)));
            case "GET subscriptions" -> jms.subscriptions();
            case "DELETE subscriptions/*" -> {
                jms.unsubscribe(name);
                yield null;
            }
            case "GET transactions" -> jms.transactions();
            case "POST transactions/*/commit",
                    "POST transactions/*/rollback",
                    "POST transactions/*/forget" -> {
                jms.resolve(
                        name, JmsTransaction.Decision.valueOf(path[2].toUpperCase(Locale.ROOT)));
                yield null;
            }
            default -> throw new ManagementException(Reason.NOT_FOUND, "the API has no such path");
        };
    }

    private Map<String, Object> settings() throws IOException {
        String topic = JmsDestination.ROCKETMQ_TOPIC;
        JsonBody body =
                body(
                        Stream.concat(JmsDestination.NUMERIC_SETTINGS.stream(), Stream.of(topic))
                                .toArray(String[]::new));
        Map<String, Object> settings = new HashMap<>();
        JmsDestination.NUMERIC_SETTINGS.stream()
                .filter(body::has)
                .forEach(field -> settings.put(field, body.longValue(field)));
        if (body.has(topic)) {
            settings.put(topic, body.text(topic));
        }
        return settings;
    }

    /** Reads strictly, because an overlooked selector would purge or move everything. */
    private JsonBody body(String... fields) throws IOException {
        JsonBody body = JsonBody.read(request.getInputStream());
        body.allowOnly(fields);
        if (!query().keySet().stream().allMatch("name"::equals)) {
            throw new ManagementException(
                    Reason.INVALID, "This request takes its arguments in the JSON body");
        }
        return body;
    }

    private String parameter(String name) {
        return query().getOrDefault(name, "");
    }

    /** Does not use getParameter, which consumes a body that curl has labelled as a form. */
    private Map<String, String> query() {
        Map<String, String> query = new HashMap<>();
        String text = Objects.requireNonNullElse(request.getQueryString(), "");
        try {
            UrlEncoded.decodeTo(text, query::put, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new ManagementException(Reason.INVALID, "The query string is malformed");
        }
        return query;
    }

    private static Map<String, Long> count(long messages) {
        return Map.of("messages", messages);
    }
}
