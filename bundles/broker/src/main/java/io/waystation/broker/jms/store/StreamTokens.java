package io.waystation.broker.jms.store;

import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The value of a {@link Table#STREAM_TOKEN} row: the token of a stream's last request that has
 * succeeded, and the runs of those before it that end with a number. Immutable.
 */
public record StreamTokens(String last, List<Run> runs) {
    private static final int RUNS_MAX = 16;
    private static final int OVERFLOW_ROWS = 256;
    private static final int PREFIX_CHARS_MAX = 40;
    private static final int DIGITS_MAX = 18;

    /** The tokens that consist of a prefix, a colon and a number in a closed range. */
    public record Run(String prefix, long from, long to) {
        static @Nullable Run of(String token) {
            // Each send parses its token several times, for which a pattern is too slow.
            int colon = token.lastIndexOf(':');
            int digits = token.length() - colon - 1;
            if (colon < 0 || colon > PREFIX_CHARS_MAX || digits == 0 || digits > DIGITS_MAX) {
                return null;
            }
            long number = 0;
            for (int i = colon + 1; i < token.length(); i++) {
                char digit = token.charAt(i);
                if (digit < '0' || digit > '9') {
                    return null;
                }
                number = 10 * number + (digit - '0');
            }
            return new Run(token.substring(0, colon), number, number);
        }

        /** Returns this run as the overflow rows have it, which all streams share. */
        Run displacedFrom(long stream) {
            return new Run(stream + "/" + prefix, from, to);
        }

        byte[] overflowKey(long connection) {
            return Table.STREAM_TOKEN.key(
                    connection,
                    JmsProtocol.STREAMS_MAX + Math.floorMod(prefix.hashCode(), OVERFLOW_ROWS));
        }

        /** Returns whether the gap to another run is at most a distance. */
        boolean isWithin(long distance, Run other) {
            return prefix.equals(other.prefix)
                    && from - distance <= other.to
                    && other.from <= to + distance;
        }
    }

    /** Returns whether a stream's own row has a token. */
    public static boolean isRecent(Rows rows, long connection, long stream, String token) {
        return read(rows.get(Table.STREAM_TOKEN.key(connection, stream))).contains(token);
    }

    /** Returns whether a token is in a run that its stream has displaced. */
    public static boolean isDisplaced(Rows rows, long connection, long stream, String token) {
        Run asked = Run.of(token);
        Run displaced = asked == null ? null : asked.displacedFrom(stream);
        return displaced != null
                && read(rows.get(displaced.overflowKey(connection))).has(displaced);
    }

    /** Returns whether any stream of a connection has displaced a run. */
    public static boolean hasDisplaced(Rows rows, long connection) {
        byte[] firstOverflow = Table.STREAM_TOKEN.key(connection, JmsProtocol.STREAMS_MAX);
        return !rows.scan(Table.STREAM_TOKEN.key(connection), firstOverflow, 1).isEmpty();
    }

    /**
     * Stores a stream's token. A run that it displaces moves to one of several further rows, so
     * that a stream can have many prefixes although each send writes little.
     *
     * @return whether a run was displaced
     */
    public static boolean add(Rows rows, long connection, long stream, String token) {
        byte[] key = Table.STREAM_TOKEN.key(connection, stream);
        StreamTokens before = read(rows.get(key));
        StreamTokens after = before.with(token);
        rows.put(key, after.toRow());
        Run oldest = before.runs.size() < RUNS_MAX ? null : before.runs.getFirst();
        if (oldest == null || after.has(oldest)) {
            return false;
        }
        Run displaced = oldest.displacedFrom(stream);
        byte[] overflow = displaced.overflowKey(connection);
        rows.put(overflow, read(rows.get(overflow)).with("", displaced).toRow());
        return true;
    }

    /** Reads a row, which is null before a stream's first token. */
    public static StreamTokens read(@Nullable Row row) {
        if (row == null) {
            return new StreamTokens("", List.of());
        }
        String last = row.text();
        List<Run> runs = new ArrayList<>();
        while (row.hasMore()) {
            runs.add(new Run(row.text(), row.number(), row.number()));
        }
        return new StreamTokens(last, runs);
    }

    public boolean contains(String token) {
        Run asked = Run.of(token);
        return (!last.isEmpty() && last.equals(token)) || (asked != null && has(asked));
    }

    private boolean has(Run asked) {
        for (Run run : runs) {
            if (run.isWithin(0, asked)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds a token, and forgets the run that has been extended least recently if there is no room.
     */
    public StreamTokens with(String token) {
        Run run = Run.of(token);
        return run == null ? new StreamTokens(token, runs) : with(token, run);
    }

    private StreamTokens with(String token, Run added) {
        Run joined = added;
        List<Run> next = new ArrayList<>();
        for (Run run : runs) {
            if (run.isWithin(1, joined)) {
                joined =
                        new Run(
                                run.prefix,
                                Math.min(run.from, joined.from),
                                Math.max(run.to, joined.to));
            } else {
                next.add(run);
            }
        }
        next.add(joined);
        return new StreamTokens(
                token, next.subList(Math.max(0, next.size() - RUNS_MAX), next.size()));
    }

    public RowWriter toRow() {
        RowWriter row = new RowWriter().text(last);
        runs.forEach(run -> row.text(run.prefix).number(run.from).number(run.to));
        return row;
    }
}
