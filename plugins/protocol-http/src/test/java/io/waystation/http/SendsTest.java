package io.waystation.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tests the status of a batch whose messages end differently. */
final class SendsTest {
    @Test
    void aBatchThatFailsInPartIsInDoubt() throws IOException {
        Response response =
                Sends.combine(
                        List.of(
                                CompletableFuture.completedFuture(Map.of("id", "A")),
                                failed(Reason.BUSY)));

        JsonNode json = new ObjectMapper().readTree(response.json());
        assertEquals(504, response.status().code());
        assertEquals("A", json.at("/messages/0/id").asText());
        assertEquals("BUSY", json.at("/messages/1/code").asText());
    }

    @Test
    void aBatchHadNoEffectOnlyIfNoMessageIsInDoubt() {
        assertEquals(
                503,
                Sends.combine(List.of(failed(Reason.BUSY), failed(Reason.BUSY))).status().code());
        assertEquals(
                504,
                Sends.combine(List.of(failed(Reason.BUSY), failed(Reason.IN_DOUBT)))
                        .status()
                        .code());
    }

    private static CompletableFuture<Map<String, Object>> failed(Reason reason) {
        return CompletableFuture.failedFuture(new ProtocolException(reason, "failed"));
    }
}
