package io.waystation.webapp.ui.security;

import com.vaadin.flow.server.streams.DownloadEvent;
import com.vaadin.flow.server.streams.DownloadHandler;

import io.waystation.management.api.Json;
import io.waystation.management.audit.AuditRecord;
import io.waystation.management.service.Operator;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Downloads the audit log, record by record as it is read. */
final class AuditExport implements DownloadHandler {

    private static final long serialVersionUID = 1;

    private static final String COLUMNS =
            "number,at,who,from,action,target,before,after,result,previousHash,hash,log\n";

    /** How a line is written. */
    enum Format {
        CSV("csv", "text/csv", COLUMNS),
        JSON_LINES("jsonl", "application/x-ndjson", "");

        private final String extension;
        private final String type;
        private final String head;

        Format(String extension, String type, String head) {
            this.extension = extension;
            this.type = type;
            this.head = head;
        }

        private String line(AuditRecord record) {
            return switch (this) {
                case CSV -> csv(record);
                case JSON_LINES -> new String(Json.bytes(record), StandardCharsets.UTF_8);
            };
        }
    }

    private final Format format;
    private final transient Operator operator;
    private final transient Supplier<String> words;

    /**
     * @param words what has to occur in a record, at the time of the download
     */
    AuditExport(Format format, Operator operator, Supplier<String> words) {
        this.format = format;
        this.operator = operator;
        this.words = words;
    }

    @Override
    public void handleDownloadRequest(DownloadEvent event) throws IOException {
        event.setFileName("audit." + format.extension);
        event.setContentType(format.type);
        try (Writer out =
                new BufferedWriter(
                        new OutputStreamWriter(event.getOutputStream(), StandardCharsets.UTF_8))) {
            out.write(format.head);
            operator.audit().export(words.get(), record -> write(out, format.line(record)));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void write(Writer out, String line) {
        try {
            out.write(line);
            out.write('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String csv(AuditRecord record) {
        return Stream.concat(
                        Stream.of(
                                Long.toString(record.number()),
                                Instant.ofEpochMilli(record.atMs()).toString()),
                        List.of(
                                        record.who(),
                                        record.from(),
                                        record.action(),
                                        record.target(),
                                        record.before(),
                                        record.after(),
                                        record.result(),
                                        record.previousHash(),
                                        record.hash(),
                                        record.log())
                                .stream()
                                .map(AuditExport::cell))
                .collect(Collectors.joining(","));
    }

    /** What a spreadsheet would take for a formula is made a text: anybody can try to sign in. */
    private static String cell(String text) {
        boolean isFormula = !text.isEmpty() && "=+-@\t\r".indexOf(text.charAt(0)) >= 0;
        return '"' + (isFormula ? "'" : "") + text.replace("\"", "\"\"") + '"';
    }
}
