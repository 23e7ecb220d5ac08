package io.waystation.webapp.ui.messaging.quarantine;

import com.vaadin.flow.server.streams.DownloadEvent;
import com.vaadin.flow.server.streams.DownloadHandler;

import io.waystation.management.api.Json;
import io.waystation.management.messaging.quarantine.QuarantinedMessage;
import io.waystation.management.messaging.quarantine.QuarantinedMessages;
import io.waystation.management.messaging.quarantine.Quarantines;
import io.waystation.management.service.Operator;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/**
 * Streams the messages of a quarantined log tail as a download, in the same format as {@code
 * waystation quarantine export}.
 */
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
        // The stream is closed only on success, because closing it after a failure would make a
        // partial download look complete.
        QuarantinedMessages page = operator.feature(Quarantines.class).messages(tail, 0);
        event.setFileName("messages.jsonl");
        event.setContentType("application/x-ndjson");
        Writer out =
                new BufferedWriter(
                        new OutputStreamWriter(event.getOutputStream(), StandardCharsets.UTF_8));
        write(page, out);
        while (page.next() >= 0) {
            page = operator.feature(Quarantines.class).messages(tail, page.next());
            write(page, out);
        }
        out.close();
    }

    private static void write(QuarantinedMessages page, Writer out) throws IOException {
        for (QuarantinedMessage message : page.messages()) {
            out.write(new String(Json.bytes(message), StandardCharsets.UTF_8));
            out.write('\n');
        }
    }
}
