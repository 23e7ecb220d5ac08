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
        // A failure must abort the download. Closing the stream would end it as a complete file.
        QuarantinedMessages some = operator.quarantines().messages(tail, 0);
        event.setFileName("messages.jsonl");
        event.setContentType("application/x-ndjson");
        Writer out =
                new BufferedWriter(
                        new OutputStreamWriter(event.getOutputStream(), StandardCharsets.UTF_8));
        write(some, out);
        while (some.next() >= 0) {
            some = operator.quarantines().messages(tail, some.next());
            write(some, out);
        }
        out.close();
    }

    private static void write(QuarantinedMessages some, Writer out) throws IOException {
        for (QuarantinedMessage message : some.messages()) {
            out.write(new String(Json.bytes(message), StandardCharsets.UTF_8));
            out.write('\n');
        }
    }
}
