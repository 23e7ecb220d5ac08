package io.waystation.drlink.protocol;

import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.net.PacketReader;
import io.waystation.drlink.net.PacketWriter;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the log of a snapshot on another node with {@link Operation#SNAPSHOT_LOG}. The request
 * holds the group, the snapshot's id, the query and its arguments. Not thread-safe; methods block
 * and fail as {@link LinkClient#call} does.
 */
public final class RemoteSnapshotLog implements SnapshotLog {
    /** The first request opens all segments, and a summary reads the frame tables of all. */
    private static final int SCAN_TIMEOUT_MS = 600_000;

    private static final int READ_TIMEOUT_MS = 15_000;

    private final LinkClient client;
    private final GroupName group;
    private final long snapshotId;
    private final Bandwidth bandwidth;

    private @Nullable Extent extent;

    private enum Query {
        EXTENT,
        INDEX_AFTER,
        SUMMARY,
        FRAMES,

        RANGES,
        RECLAIMED,
        STATE
    }

    /** Creates a reader whose responses count towards the given rate limit. */
    public RemoteSnapshotLog(
            LinkClient client, GroupName group, long snapshotId, Bandwidth bandwidth) {
        this.client = client;
        this.group = group;
        this.snapshotId = snapshotId;
        this.bandwidth = bandwidth;
    }

    /** Responds to the query that follows the snapshot's id in a request. */
    public static void serve(SnapshotLog log, PacketReader in, PacketWriter out) {
        switch (in.constant(Query.class)) {
            case EXTENT -> {
                Extent held = log.extent();
                out.number(held.startPosition())
                        .number(held.statePosition())
                        .number(held.lastIndex());
            }
            case INDEX_AFTER -> out.number(log.indexAfter(in.number()));
            case SUMMARY -> {
                Summary summary = log.summarize(in.number(), in.number());
                out.number(summary.records()).number(summary.bytes()).text(summary.digest());
            }
            case FRAMES ->
                    putBatch(out, log.read(in.number(), in.number(), LinkCodec.requestSize(in)));
            case RANGES ->
                    out.list(
                            log.reclaimed(),
                            (to, range) ->
                                    to.number(range.from())
                                            .number(range.to())
                                            .number(range.bytes()));
            case RECLAIMED ->
                    putBatch(
                            out,
                            log.readReclaimed(in.number(), in.number(), LinkCodec.requestSize(in)));
            case STATE ->
                    out.list(
                            log.state(HexFormat.of().parseHex(in.text())).stream().toList(),
                            PacketWriter::bytes);
        }
    }

    @Override
    public Extent extent() {
        if (extent == null) {
            PacketReader in = call(Query.EXTENT, out -> {}, SCAN_TIMEOUT_MS);
            extent = new Extent(in.number(), in.number(), in.number());
        }
        return extent;
    }

    @Override
    public long indexAfter(long position) {
        return call(Query.INDEX_AFTER, out -> out.number(position), READ_TIMEOUT_MS).number();
    }

    @Override
    public Summary summarize(long fromIndex, long toIndex) {
        PacketReader in =
                call(Query.SUMMARY, out -> out.number(fromIndex).number(toIndex), SCAN_TIMEOUT_MS);
        return new Summary(in.number(), in.number(), in.text());
    }

    @Override
    public Batch read(long fromIndex, long toIndex, int bytesMax) {
        Batch batch = readBatch(Query.FRAMES, fromIndex, toIndex, bytesMax);
        Check.input(!batch.frames().isEmpty(), "The snapshot has no frame %s", fromIndex);
        return batch;
    }

    @Override
    public List<Range> reclaimed() {
        return call(Query.RANGES, out -> {}, READ_TIMEOUT_MS)
                .list(in -> new Range(in.number(), in.number(), in.number()));
    }

    @Override
    public Batch readReclaimed(long from, long to, int bytesMax) {
        return readBatch(Query.RECLAIMED, from, to, bytesMax);
    }

    @Override
    public Optional<ByteBuffer> state(byte[] key) {
        return call(Query.STATE, out -> out.text(HexFormat.of().formatHex(key)), SCAN_TIMEOUT_MS)
                .list(PacketReader::bytes)
                .stream()
                .findFirst();
    }

    private Batch readBatch(Query query, long from, long to, int bytesMax) {
        int bytes = Math.min(bytesMax, bandwidth.requestBytes());
        return batch(
                call(query, out -> out.number(from).number(to).number(bytes), READ_TIMEOUT_MS));
    }

    static void putBatch(PacketWriter out, Batch batch) {
        out.list(
                batch.frames(),
                (to, frame) ->
                        to.number(frame.index())
                                .number(frame.term().value())
                                .number(frame.kind().tag())
                                .bytes(frame.payload()));
        out.list(
                batch.gaps(),
                (to, gap) -> to.number(gap.queue()).number(gap.from()).number(gap.to()));
    }

    static Batch batch(PacketReader in) {
        return new Batch(
                in.list(from ->
                        new LogFrame(
                                from.number(),
                                new Term(from.number()),
                                FrameKind.of((byte) from.number()),
                                from.bytes())),
                in.list(from -> new OffsetGap(from.number(), from.number(), from.number())));
    }

    private PacketReader call(Query query, Consumer<PacketWriter> arguments, int timeoutMs) {
        PacketReader response =
                client.call(
                        out ->
                                arguments.accept(
                                        out.text(Operation.SNAPSHOT_LOG.name())
                                                .text(group.value())
                                                .number(snapshotId)
                                                .text(query.name())),
                        timeoutMs);
        bandwidth.charge(response.wireBytes());
        return response;
    }

    @Override
    public void close() {
        // The other node closes the log when it deletes the snapshot.
    }
}
