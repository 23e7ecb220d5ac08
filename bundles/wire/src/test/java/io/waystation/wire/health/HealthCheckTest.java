package io.waystation.wire.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;

class HealthCheckTest {
    private static final String REQUEST = "GET /health/master/g1 HTTP/1.1\r\nHost: lb\r\n\r\n";

    private CompletableFuture<Boolean> isUp = CompletableFuture.completedFuture(true);
    private final HealthCheck check = new HealthCheck(HealthCheck.masterPath("g1"), () -> isUp);

    @Test
    void answersARequestInAnyFragments() {
        for (int split = 1; split < REQUEST.length(); split++) {
            assertEquals("200", status(REQUEST.substring(0, split), REQUEST.substring(split)));
        }
        assertEquals("200", status("GET /health/master/g1?from=lb HTTP/1.0\n\n"));
    }

    @Test
    void failsUnlessTheServerIsKnownToBeUp() {
        isUp = CompletableFuture.completedFuture(false);
        assertEquals("503", status(REQUEST));
        isUp = new CompletableFuture<>();
        isUp.completeExceptionally(new IllegalStateException());
        assertEquals("503", status(REQUEST));
    }

    @Test
    void refusesOtherPathsAndLongRequests() {
        assertEquals("404", status("GET /health/master/g2 HTTP/1.1\r\n\r\n"));
        assertEquals("404", status("GET \r\n\r\n"));
        assertEquals("431", status("GET /" + "x".repeat(HealthCheckDetector.REQUEST_BYTES_MAX)));
    }

    @Test
    void passesOtherProtocolsOn() {
        EmbeddedChannel channel = send("GE", "M");
        ByteBuf passed = channel.readInbound();
        assertEquals("GEM", passed.toString(ISO_8859_1));
        passed.release();
        assertTrue(channel.isOpen());
    }

    private String status(String... parts) {
        EmbeddedChannel channel = send(parts);
        ByteBuf response = channel.readOutbound();
        assertFalse(channel.isOpen());
        assertTrue(channel.inboundMessages().isEmpty());
        return response.toString(ISO_8859_1).split(" ", 3)[1];
    }

    private EmbeddedChannel send(String... parts) {
        EmbeddedChannel channel = new EmbeddedChannel(new HealthCheckDetector(check));
        for (String part : parts) {
            channel.writeInbound(Unpooled.copiedBuffer(part, ISO_8859_1));
        }
        return channel;
    }
}
