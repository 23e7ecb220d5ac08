package io.waystation.webapp.ui.data;

import com.vaadin.flow.server.streams.DownloadEvent;
import com.vaadin.flow.server.streams.DownloadHandler;

import io.waystation.management.api.Json;
import io.waystation.management.quarantine.QuarantinedMessage;
import io.waystation.management.quarantine.QuarantinedMessages;
import io.waystation.management.service.Operator;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/** Downloads the messages of a tail in quarantine: what {@code quarantine export} writes. */
final class QuarantineExport implements DownloadHandler {

    private static final long serialVersionUID = 1;

    private final transient Operator operator;
    private final String tail;

    QuarantineExport(Operator operator, String tail) {
        this.operator = operator;
        this.tail = tail;
    }

    @Override
    public void handleDownloadRequest(DownloadEvent event) throws IOException {
        event.setFileName("messages.jsonl");
        event.setContentType("application/x-ndjson");
        try (Writer out =
                new BufferedWriter(
                        new OutputStreamWriter(event.getOutputStream(), StandardCharsets.UTF_8))) {
            long next = 0;
            while (next >= 0) {
                QuarantinedMessages some = operator.quarantines().messages(tail, next);
                for (QuarantinedMessage message : some.messages()) {
                    out.write(new String(Json.bytes(message), StandardCharsets.UTF_8));
                    out.write('\n');
                }
                next = some.next();
            }
        }
    }
}
