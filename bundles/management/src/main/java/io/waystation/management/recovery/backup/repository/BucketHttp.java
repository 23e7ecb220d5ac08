package io.waystation.management.recovery.backup.repository;

import io.waystation.management.core.outbound.OutboundHttp;

import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;

/**
 * Sends the S3 client's requests in the same way as those of the other integrations. Thread-safe.
 */
record BucketHttp(OutboundHttp http) implements SdkHttpClient {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
    private static final int UPLOAD_BYTES_PER_S_MIN = 32 << 10;

    /** The JDK's client refuses these, and sets the ones that it needs. */
    private static final Set<String> RESERVED_HEADERS =
            Set.of("connection", "content-length", "expect", "host");

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                return send(request);
            }

            @Override
            public void abort() {
                // The SDK also interrupts the calling thread, which ends the request.
            }
        };
    }

    private HttpExecuteResponse send(HttpExecuteRequest request) throws IOException {
        SdkHttpRequest head = request.httpRequest();
        long bytes = head.firstMatchingHeader("Content-Length").map(Long::parseLong).orElse(0L);
        HttpRequest.BodyPublisher body =
                request.contentStreamProvider()
                        .filter(_ -> bytes > 0)
                        .map(content -> BodyPublishers.ofInputStream(content::newStream))
                        .map(content -> BodyPublishers.fromPublisher(content, bytes))
                        .orElseGet(BodyPublishers::noBody);
        // A proxy gets the URL as it is, and may reject one without a path.
        URI uri =
                (head.encodedPath().isEmpty() ? head.toBuilder().encodedPath("/").build() : head)
                        .getUri();
        HttpRequest.Builder builder =
                HttpRequest.newBuilder(uri).method(head.method().name(), body);
        head.forEachHeader((name, values) -> {
            if (!RESERVED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> builder.header(name, value));
            }
        });
        try {
            HttpResponse<InputStream> response =
                    http.send(
                            builder.build(),
                            BodyHandlers.ofInputStream(),
                            RESPONSE_TIMEOUT.plusSeconds(bytes / UPLOAD_BYTES_PER_S_MIN));
            return HttpExecuteResponse.builder()
                    .response(
                            SdkHttpResponse.builder()
                                    .statusCode(response.statusCode())
                                    .headers(response.headers().map())
                                    .build())
                    .responseBody(
                            AbortableInputStream.create(
                                    new TimedBody(response.body(), RESPONSE_TIMEOUT)))
                    .build();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
