package io.waystation.broker.jms.session;

import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.StreamTokens;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Deduplicates sequenced requests, so that each takes effect exactly once. Requests run in order,
 * so the highest sequence number and the recent failures are enough to reproduce any response.
 */
final class RequestOutcomes {
    private static final int PRUNE_INTERVAL = 1024;
    private static final int SKIPPED = 0;

    private final Rows rows;

    RequestOutcomes(Rows rows) {
        this.rows = rows;
    }

    void load(ClientConnection connection) {
        Row row = rows.get(Table.SEQUENCE.key(connection.number));
        connection.lastSequence = row == null ? 0 : row.number();
        connection.lastFailure = connection.lastSequence;
        connection.hasDisplacedTokens = StreamTokens.hasDisplaced(rows, connection.number);
    }

    /** Runs a request unless it has run before, and returns or throws as it did the first time. */
    void runOnce(ClientConnection connection, long sequence, Runnable request) {
        if (sequence <= 0 || sequence <= connection.lastSequence - JmsProtocol.SEQUENCE_WINDOW) {
            throw JmsError.INVALID_REQUEST.exception(
                    "Sequence " + sequence + " is outside the window; its outcome is unknown");
        }
        if (sequence <= connection.lastSequence) {
            repeatFailure(connection.number, sequence);
            return;
        }
        skipTo(connection, sequence - 1);
        try {
            request.run();
        } catch (WireException e) {
            rows.insert(
                    Table.FAILURE.key(connection.number, sequence),
                    new RowWriter().number(e.responseCode()).text(String.valueOf(e.getMessage())));
            connection.lastFailure = sequence;
            advance(connection, sequence);
            throw e;
        }
        advance(connection, sequence);
    }

    /**
     * Records that the requests up to a sequence number were lost or rejected before they could be
     * executed.
     */
    void skipTo(ClientConnection connection, long sequence) {
        if (sequence > connection.lastSequence) {
            rows.insert(
                    Table.FAILURE.key(connection.number, sequence),
                    new RowWriter().number(SKIPPED).number(connection.lastSequence + 1));
            connection.lastFailure = sequence;
            advance(connection, sequence);
        }
    }

    /**
     * Blocks a send if the earlier send that it must not overtake was blocked, or may have been. In
     * doubt this is safe, because the client only repeats the send.
     */
    void requireNotBlocked(ClientConnection connection, @Nullable Long earlier) {
        if (earlier != null
                && earlier <= connection.lastFailure
                && mayBeBlocked(connection, earlier)) {
            throw JmsError.BLOCKED.exception("An earlier send waits for a full destination");
        }
    }

    private boolean mayBeBlocked(ClientConnection connection, long sequence) {
        if (sequence <= connection.lastSequence - JmsProtocol.SEQUENCE_WINDOW) {
            return true;
        }
        for (Row row : failureAtOrAfter(connection.number, sequence)) {
            int code = row.integer();
            if (code == SKIPPED
                    ? row.number() <= sequence
                    : code == JmsError.BLOCKED.code() && row.keyPart(1) == sequence) {
                return true;
            }
        }
        return false;
    }

    private List<Row> failureAtOrAfter(long connection, long sequence) {
        return rows.scan(Table.FAILURE.key(connection), Table.FAILURE.key(connection, sequence), 1);
    }

    /** Runs a request, unless its token is known to have succeeded in its stream. */
    void runUnlessReplayed(ClientConnection connection, JmsFields request, Runnable action) {
        if (!isReplayed(connection, request)) {
            action.run();
            if (request.has(JmsField.TOKEN)) {
                connection.hasDisplacedTokens |=
                        StreamTokens.add(
                                rows,
                                connection.number,
                                streamOf(request),
                                request.get(JmsField.TOKEN));
            }
        }
    }

    boolean isReplayed(ClientConnection connection, JmsFields request) {
        String token = request.find(JmsField.TOKEN);
        if (token == null) {
            return false;
        }
        if (connection.holder == 0
                || request.has(JmsField.TRANSACTION)
                || token.length() > JmsProtocol.NAME_CHARS_MAX) {
            throw JmsError.INVALID_REQUEST.exception(
                    "A token needs a holder and no transaction, and may have "
                            + JmsProtocol.NAME_CHARS_MAX
                            + " characters");
        }
        long stream = streamOf(request);
        return StreamTokens.isRecent(rows, connection.number, stream, token)
                || (connection.hasDisplacedTokens
                        && StreamTokens.isDisplaced(rows, connection.number, stream, token));
    }

    private static long streamOf(JmsFields request) {
        return Math.floorMod(request.get(JmsField.STREAM), JmsProtocol.STREAMS_MAX);
    }

    /** Starts the sequence numbers again, for a new holder of the connection. */
    void restart(ClientConnection connection) {
        forgetSequences(connection.number);
        connection.lastSequence = 0;
        connection.lastFailure = 0;
    }

    void forget(long connection) {
        forgetSequences(connection);
        rows.forEach(Table.STREAM_TOKEN.key(connection), row -> rows.delete(row.key()));
    }

    private void forgetSequences(long connection) {
        rows.delete(Table.SEQUENCE.key(connection));
        deleteFailures(connection, Long.MAX_VALUE);
    }

    private void repeatFailure(long connection, long sequence) {
        for (Row row : failureAtOrAfter(connection, sequence)) {
            int code = row.integer();
            if (code == SKIPPED && row.number() <= sequence) {
                throw JmsError.INTERNAL.exception(
                        "The request was rejected when it was first sent, and had no effect");
            }
            if (code != SKIPPED && row.keyPart(1) == sequence) {
                throw new WireException(code, row.text());
            }
        }
    }

    private void advance(ClientConnection connection, long sequence) {
        if (sequence / PRUNE_INTERVAL != connection.lastSequence / PRUNE_INTERVAL) {
            deleteFailures(connection.number, sequence - JmsProtocol.SEQUENCE_WINDOW);
        }
        connection.lastSequence = sequence;
        rows.put(Table.SEQUENCE.key(connection.number), new RowWriter().number(sequence));
    }

    private void deleteFailures(long connection, long lastSequence) {
        rows.forEach(
                Table.FAILURE.key(connection),
                row -> {
                    if (row.keyPart(1) <= lastSequence) {
                        rows.delete(row.key());
                    }
                });
    }
}
