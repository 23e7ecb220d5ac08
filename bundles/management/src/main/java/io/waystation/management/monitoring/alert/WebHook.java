package io.waystation.management.monitoring.alert;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.outbound.ClientTls;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.outbound.OutboundHttp;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.management.core.state.SecretView;
import io.waystation.management.core.state.Setting;
import io.waystation.management.monitoring.notification.WebHookFormat;
import io.waystation.spi.text.Text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Posts alarms to a chat service or another web server. Thread-safe; blocks until the response
 * arrives.
 *
 * @param uri an HTTP or HTTPS URL; its user information, path and query may be secret
 * @param secret the key that signs requests if the format supports it; empty for none
 */
record WebHook(URI uri, WebHookFormat format, String secret, Outbound outbound)
        implements AlarmReceiver {

    static final List<String> SCHEMES = List.of("https", "http");

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int STATUS_CLASS_SIZE = 100;
    private static final int SUCCESS = 2;
    private static final int RESPONSE_BYTES_MAX = 4_096;
    private static final int GENERIC_REQUESTS_PER_CHECK = 20;

    /** The statuses with which a server, or a firewall before it, rejects a single message. */
    private static final Set<Integer> CONTENT_STATUSES =
            Set.of(400, 403, 404, 406, 409, 413, 415, 422, 500);

    /** Returns the configured webhook, or empty if no URL is set. */
    static Optional<AlarmReceiver> in(KeyValues settings) {
        String address = Setting.WEB_HOOK.in(settings);
        if (address.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                at(
                        address,
                        Setting.WEB_HOOK_FORMAT.in(settings),
                        Setting.WEB_HOOK_SECRET.in(settings),
                        settings));
    }

    /**
     * Returns a webhook that is reached through the cluster's outbound settings.
     *
     * @param format the name of a format; empty to choose it by the host
     */
    static AlarmReceiver at(String address, String format, String secret, KeyValues settings) {
        URI uri = ServerAddress.of(address, SCHEMES);
        return new WebHook(
                uri,
                format.isEmpty()
                        ? WebHookFormat.ofHost(uri.getHost())
                        : WebHookFormat.named(format),
                secret,
                Outbound.in(settings));
    }

    /** Any part of a webhook's URL may be a token, so the whole URL is encrypted. */
    static boolean needsSecrets(SecretView settings) {
        return !Setting.WEB_HOOK.in(settings.stored()).isEmpty();
    }

    private String host() {
        return uri.getHost();
    }

    /**
     * Posts the alarm.
     *
     * @throws ManagementException FAILED if the status or the body of the response reports an error
     */
    @Override
    public List<String> send(Map<String, ?> facts) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        int status = post(format.request(uri, secret, facts, Instant.now()), body);
        if (status / STATUS_CLASS_SIZE != SUCCESS) {
            throw Reason.FAILED
                    .because("WEBHOOK_STATUS", "{0} responded with status {1}", host(), status)
                    .causedBy(CONTENT_STATUSES.contains(status) ? new ContentRejected() : null);
        }
        String response = body.toString(StandardCharsets.UTF_8);
        if (!format.isDelivered(response)) {
            throw Reason.FAILED
                    .because(
                            "WEBHOOK_REJECTED",
                            "{0} rejected the notification (format {1}): {2}",
                            host(),
                            format,
                            AlarmReceiver.quote(response))
                    .causedBy(WebHookFormat.isBusy(response) ? null : new ContentRejected());
        }
        return List.of();
    }

    /** Programs get one request for each event, because they read its fields. */
    @Override
    public boolean acceptsGroup(String text) {
        return format != WebHookFormat.GENERIC && WebHookFormat.fits(text);
    }

    /**
     * Chat services get six messages a minute. That stays below the limit of DingTalk and WeCom,
     * 20, even while a partition leaves three nodes sending.
     */
    @Override
    public int messagesPerCheck() {
        return format == WebHookFormat.GENERIC ? GENERIC_REQUESTS_PER_CHECK : 1;
    }

    /**
     * Posts the request, copies the start of the response body to {@code body}, and returns the
     * HTTP status.
     */
    private int post(WebHookFormat.Request message, ByteArrayOutputStream body) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(ServerAddress.withoutUser(message.uri()))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(json(message.body())));
        ServerAddress.basicAuthorization(uri)
                .ifPresent(value -> request.header("Authorization", value));
        Consumer<byte[]> keep =
                bytes ->
                        body.write(
                                bytes, 0, Math.min(bytes.length, RESPONSE_BYTES_MAX - body.size()));
        // Create an HTTP client for each request. Alarms are rare, so it is not worth keeping a
        // client and its threads alive between them.
        try (OutboundHttp http = outbound.http("")) {
            return http.send(
                            request.build(),
                            HttpResponse.BodyHandlers.ofByteArrayConsumer(
                                    part -> part.ifPresent(keep)),
                            TIMEOUT)
                    .statusCode();
        } catch (IOException e) {
            throw unreachable(e).causedBy(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Rejection.INTERRUPTED.exception().causedBy(e);
        }
    }

    private ManagementException unreachable(IOException failure) {
        Optional<Text> refusal = ClientTls.refusal(failure);
        return refusal.isPresent()
                ? Reason.FAILED.because(
                        "WEBHOOK_CERTIFICATE",
                        "The webhook at {0} is not trusted: {1}",
                        host(),
                        refusal.get())
                : Reason.FAILED.because(
                        "WEBHOOK_UNREACHABLE", "{0} did not respond: {1}", host(), failure);
    }

    private static byte[] json(Map<String, ?> facts) {
        try {
            return JsonMappers.STRICT.writeValueAsBytes(facts);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /**
     * Returns only the webhook's format and host, because the rest of its configuration may be
     * secret.
     */
    @Override
    public String toString() {
        return format + " at " + host();
    }
}
