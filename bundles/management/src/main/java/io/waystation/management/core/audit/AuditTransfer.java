package io.waystation.management.core.audit;

import com.fasterxml.jackson.databind.MappingIterator;

import io.waystation.management.core.state.JsonMappers;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the audit logs that a node stores as JSON lines, and adds such lines to a node's logs.
 * Thread-safe; methods block.
 */
public record AuditTransfer(AuditStore store) {
    private static final int PAGE = 1_000;

    /** One line. {@code codes} are the record's {@link ResultCodes}. */
    record Line(AuditRecord record, String codes) {}

    /** Writes each log from its oldest record to the one that is the newest at the start. */
    public void write(OutputStream out) throws IOException {
        for (String log : store.logs()) {
            long end = store.last(log).map(AuditRecord::number).orElse(0L);
            List<AuditRecord> page = store.from(log, 1, PAGE);
            while (!page.isEmpty() && page.getFirst().number() <= end) {
                for (AuditRecord record : page) {
                    Line line = new Line(record, store.codes().of(record));
                    out.write(JsonMappers.LENIENT.writeValueAsBytes(line));
                    out.write('\n');
                }
                page = store.from(log, page.getLast().number() + 1, PAGE);
            }
        }
    }

    /**
     * Adds the records that are newer than this node's copy of their log. The node's own log is
     * never changed. Idempotent.
     *
     * @throws io.waystation.management.ManagementException INVALID if a record was altered
     */
    public void read(InputStream in) throws IOException {
        List<Line> page = new ArrayList<>();
        try (MappingIterator<Line> lines =
                JsonMappers.LENIENT.readerFor(Line.class).readValues(in)) {
            while (lines.hasNextValue()) {
                Line line = lines.nextValue();
                if (page.size() == PAGE || (!page.isEmpty() && !isSameLog(page.getLast(), line))) {
                    add(page);
                    page.clear();
                }
                page.add(line);
            }
        }
        add(page);
    }

    private static boolean isSameLog(Line one, Line other) {
        return one.record().log().equals(other.record().log());
    }

    private void add(List<Line> page) {
        if (!page.isEmpty() && !page.getFirst().record().log().equals(store.own())) {
            store.copy(page.stream().map(Line::record).toList());
            page.forEach(line -> store.codes().put(line.record(), line.codes()));
        }
    }
}
