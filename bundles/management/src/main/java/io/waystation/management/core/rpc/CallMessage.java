package io.waystation.management.core.rpc;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/**
 * A request or response on the node call channel.
 *
 * @param id the correlation id, chosen by the caller and repeated in the response
 * @param name the call's name in a request, or the {@link Reason} in an error
 * @param body the request, the response, or the error message
 * @param codes the {@link Text#codes} of a body that is a text
 */
record CallMessage(
        Kind kind,
        long id,
        String name,
        JsonNode body,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable String codes) {
    private static final int BYTES_MAX = 15 << 20;

    enum Kind {
        REQUEST,
        RESPONSE,
        ERROR
    }

    static CallMessage of(Kind kind, long id, String name, Object body) {
        return new CallMessage(
                kind,
                id,
                name,
                LENIENT.valueToTree(body),
                body instanceof Text text ? text.codes() : null);
    }

    static CallMessage decode(byte[] bytes) throws IOException {
        return LENIENT.readValue(bytes, CallMessage.class);
    }

    CallMessage error(ManagementException error) {
        return of(Kind.ERROR, id, error.reason().name(), error.text());
    }

    ByteBuffer encode() {
        try {
            byte[] bytes = LENIENT.writeValueAsBytes(this);
            if (bytes.length > BYTES_MAX) {
                throw Reason.INVALID.because(
                        "NODE_CALL_SIZE",
                        "A request or response between nodes is limited to 15 MiB");
            }
            return ByteBuffer.wrap(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the body, or throws the error that this message reports. */
    <T> T read(Class<T> type) {
        if (kind == Kind.ERROR) {
            throw new ManagementException(
                    Stream.of(Reason.values())
                            .filter(reason -> reason.name().equals(name))
                            .findFirst()
                            .orElse(Reason.FAILED),
                    text());
        }
        return type == Text.class ? type.cast(text()) : LENIENT.convertValue(body, type);
    }

    private Text text() {
        return Text.decode(body.asText(), codes == null ? "" : codes);
    }
}
