package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.server.streams.DownloadEvent;
import com.vaadin.flow.server.streams.DownloadHandler;

import io.waystation.management.ManagementException;
import io.waystation.management.api.Json;
import io.waystation.management.messaging.FoundMessage;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.Consumer;

/** Streams all messages that match a search as a JSON Lines download. */
final class MessageExport implements DownloadHandler {
    private static final long serialVersionUID = 1;

    private final transient Consumer<Consumer<FoundMessage>> source;

    /**
     * Creates a download handler.
     *
     * @param source supplies the messages to export by invoking a callback for each one
     */
    MessageExport(Consumer<Consumer<FoundMessage>> source) {
        this.source = source;
    }

    @Override
    public void handleDownloadRequest(DownloadEvent event) throws IOException {
        event.setFileName("messages.jsonl");
        event.setContentType("application/x-ndjson");
        try (OutputStream out = event.getOutputStream()) {
            try {
                source.accept(message -> writeLine(out, message));
            } catch (ManagementException e) {
                // The HTTP status has already been sent, so report the failure in the last line of
                // the file.
                writeLine(out, Map.of("error", "The export is incomplete: " + e.getMessage()));
            }
        } catch (UncheckedIOException e) {
            throw new IOException("Failed to send the export", e);
        }
    }

    private static void writeLine(OutputStream out, Object value) {
        try {
            out.write(Json.bytes(value));
            out.write('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
