package io.waystation.gateway.queue;

import io.waystation.spi.protocol.queue.QueueBranches;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The XA calls of a connection. */
final class Branches implements QueueBranches {
    private static final int PART_BYTES_MAX = 64;

    private final Calls calls;

    /** The last id that each stream has committed on this socket, which no client replays on it. */
    private final Map<Long, String> committed = new HashMap<>();

    private long reuses;

    Branches(Calls calls) {
        this.calls = calls;
    }

    @Override
    public CompletionStage<Void> start(Id branch) {
        return calls.run(
                "xa_start",
                () ->
                        calls.link
                                .call(JmsOperation.XA_START, withToken(branch))
                                .thenAccept(_ -> {})
                                .exceptionallyCompose(thrown ->
                                        Refusals.is(JmsError.XID_DUPLICATE, thrown)
                                                ? CompletableFuture.completedFuture(null)
                                                : CompletableFuture.failedFuture(thrown)));
    }

    @Override
    public CompletionStage<Void> prepare(Id branch) {
        return calls.request("xa_prepare", JmsOperation.XA_PREPARE, () -> naming(branch));
    }

    @Override
    public CompletionStage<Void> commit(Id branch, boolean isOnePhase) {
        if (isOnePhase) {
            // No client replays it, and a token could take a reused id's work for done.
            return calls.request(
                    "xa_commit",
                    JmsOperation.XA_COMMIT,
                    () -> naming(branch).with(JmsField.ONE_PHASE, true));
        }
        return calls.request("xa_commit", JmsOperation.XA_COMMIT, () -> withToken(branch))
                .thenRun(() -> committed.put(streamOf(branch), textOf(branch)));
    }

    @Override
    public CompletionStage<Void> rollBack(Id branch) {
        return calls.request("xa_rollback", JmsOperation.XA_ROLLBACK, () -> naming(branch));
    }

    @Override
    public CompletionStage<Void> forget(Id branch) {
        return calls.request("xa_forget", JmsOperation.XA_FORGET, () -> naming(branch));
    }

    @Override
    public CompletionStage<List<Id>> recover() {
        return calls.run(
                "xa_recover",
                () ->
                        calls.link
                                .call(JmsOperation.XA_RECOVER, new JmsFields())
                                .thenApply(response ->
                                        response.get(JmsField.ITEMS).stream()
                                                .map(item -> decode(item.get(JmsField.XID)))
                                                .toList()));
    }

    /** Returns an empty array for an id that is too long, which the master refuses. */
    static byte[] encode(Id branch) {
        byte[] global = branch.globalId();
        byte[] qualifier = branch.qualifier();
        return Math.max(global.length, qualifier.length) > PART_BYTES_MAX
                ? new byte[0]
                : ByteBuffer.allocate(Integer.BYTES + 1 + global.length + qualifier.length)
                        .putInt(branch.format())
                        .put((byte) global.length)
                        .put(global)
                        .put(qualifier)
                        .array();
    }

    private static Id decode(byte[] xid) {
        int globalEnd = Integer.BYTES + 1 + xid[Integer.BYTES];
        return new Id(
                ByteBuffer.wrap(xid).getInt(),
                Arrays.copyOfRange(xid, Integer.BYTES + 1, globalEnd),
                Arrays.copyOfRange(xid, globalEnd, xid.length));
    }

    private static JmsFields naming(Id branch) {
        return new JmsFields().with(JmsField.XID, encode(branch));
    }

    /** An id that is used again gets a new token, or the master would take it for a replay. */
    private JmsFields withToken(Id branch) {
        long stream = streamOf(branch);
        String text = textOf(branch);
        boolean isReused = text.equals(committed.get(stream));
        return naming(branch)
                .with(JmsField.STREAM, stream)
                .with(JmsField.TOKEN, isReused ? text + "#" + ++reuses : text);
    }

    /** Branches use the streams above those of the senders. */
    private static long streamOf(Id branch) {
        return (long) QueueConnection.SENDERS
                + Math.floorMod(
                        Arrays.hashCode(encode(branch)),
                        JmsProtocol.STREAMS_MAX - QueueConnection.SENDERS);
    }

    private static String textOf(Id branch) {
        return Base64.getEncoder().encodeToString(encode(branch));
    }
}
