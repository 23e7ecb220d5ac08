package io.waystation.webapp.ui.security;

import com.vaadin.flow.server.streams.DownloadEvent;
import com.vaadin.flow.server.streams.DownloadHandler;

import io.waystation.management.api.Json;
import io.waystation.management.core.audit.AuditLog;
import io.waystation.management.core.audit.AuditRecord;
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

/** Streams the audit log as a download, one record at a time. */
final class AuditExport implements DownloadHandler {

    private static final long serialVersionUID = 1;

    private static final String COLUMNS =
            "number,at,who,from,action,target,before,after,result,previousHash,hash,log\n";

    /** The file format of the export. */
    enum Format {
        CSV("csv", "text/csv", COLUMNS),
        JSON_LINES("jsonl", "application/x-ndjson", "");

        private final String extension;
        private final String type;
        private final String header;

        Format(String extension, String type, String header) {
            this.extension = extension;
            this.type = type;
            this.header = header;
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
    private final transient Supplier<String> filter;

    /**
     * Creates a download handler.
     *
     * @param filter supplies the text that records must match, evaluated when the download starts
     */
    AuditExport(Format format, Operator operator, Supplier<String> filter) {
        this.format = format;
        this.operator = operator;
        this.filter = filter;
    }

    @Override
    public void handleDownloadRequest(DownloadEvent event) throws IOException {
        event.setFileName("audit." + format.extension);
        event.setContentType(format.type);
        try (Writer out =
                new BufferedWriter(
                        new OutputStreamWriter(event.getOutputStream(), StandardCharsets.UTF_8))) {
            out.write(format.header);
            operator.feature(AuditLog.class)
                    .export(filter.get(), record -> write(out, format.line(record)));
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

    /**
     * Quotes a CSV cell and neutralizes spreadsheet formulas. Records contain untrusted text, such
     * as the user names of failed sign-ins.
     */
    private static String cell(String text) {
        boolean isFormula = !text.isEmpty() && "=+-@\t\r".indexOf(text.charAt(0)) >= 0;
        return '"' + (isFormula ? "'" : "") + text.replace("\"", "\"\"") + '"';
    }
}
