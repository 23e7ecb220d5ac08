package io.waystation.broker.replica;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A message of the snapshot transfer protocol, with which one node (the client) downloads the store
 * of another node (the server). The client starts a session and chooses its id. A message is
 * encoded in big-endian order as the version (int8, currently 1), the message kind (int8), the
 * session id (int64), a kind-specific payload, and a CRC-32C of all preceding bytes (int32).
 *
 * <p>The client sends a {@link SnapshotRequest}, and the server responds with a {@link FileList} or
 * a {@link Refusal}. The client then keeps a few {@link ChunkRequest}s in flight, and retries each
 * until its {@link Chunk} arrives. Finally it sends {@link Done}, which releases the snapshot. A
 * client that has a part of the log sends {@link LogRequest}s, one at a time, instead of copying
 * the log's files.
 */
sealed interface CopyMessage {
    /**
     * The chunk size. Chunks start at multiples of it, and the last chunk of a file may be shorter.
     */
    int CHUNK_BYTES = 256 << 10;

    byte VERSION = 1;
    int HEADER_LENGTH = 2 + Long.BYTES;
    int CHUNK_POSITION_LENGTH = Integer.BYTES + Long.BYTES;
    int TEXT_BYTES_MAX = 1000;

    long session();

    /**
     * A file of a store.
     *
     * @param path the path relative to the store's directory, separated by slashes
     */
    record StoreFile(String path, long length) {}

    record SnapshotRequest(long session) implements CopyMessage {}

    record FileList(long session, List<StoreFile> files) implements CopyMessage {}

    /**
     * The response that rejects a snapshot or chunk request.
     *
     * @param reason the reason, which the downloading node logs
     */
    record Refusal(long session, String reason) implements CopyMessage {}

    /**
     * Requests one chunk of a file.
     *
     * @param file the zero-based index of the file in the file list
     */
    record ChunkRequest(long session, int file, long offset) implements CopyMessage {}

    record Chunk(long session, int file, long offset, ByteBuffer bytes) implements CopyMessage {}

    record Done(long session) implements CopyMessage {}

    /** Carries a query of a {@link PeerLog}. A repeated request has the same number. */
    record LogRequest(long session, long number, ByteBuffer query) implements CopyMessage {}

    record LogResponse(long session, long number, ByteBuffer result) implements CopyMessage {}

    default ByteBuffer encode() {
        return switch (this) {
            case SnapshotRequest request -> end(begin(request, 0, 0));
            case FileList offer -> encode(offer);
            case Refusal refusal -> {
                byte[] reason = text(refusal.reason);
                yield end(begin(refusal, 2, reason.length).put(reason));
            }
            case ChunkRequest read ->
                    end(
                            begin(read, 3, CHUNK_POSITION_LENGTH)
                                    .putInt(read.file)
                                    .putLong(read.offset));
            case Chunk chunk ->
                    end(
                            begin(chunk, 4, CHUNK_POSITION_LENGTH + chunk.bytes.remaining())
                                    .putInt(chunk.file)
                                    .putLong(chunk.offset)
                                    .put(chunk.bytes.duplicate()));
            case Done done -> end(begin(done, 5, 0));
            case LogRequest request -> encode(request, 6, request.number, request.query);
            case LogResponse response -> encode(response, 7, response.number, response.result);
        };
    }

    private static ByteBuffer encode(CopyMessage message, int kind, long number, ByteBuffer bytes) {
        return end(
                begin(message, kind, Long.BYTES + bytes.remaining())
                        .putLong(number)
                        .put(bytes.duplicate()));
    }

    private static ByteBuffer encode(FileList offer) {
        int length = Integer.BYTES;
        for (StoreFile file : offer.files) {
            length += Long.BYTES + Short.BYTES + text(file.path).length;
        }
        ByteBuffer out = begin(offer, 1, length).putInt(offer.files.size());
        for (StoreFile file : offer.files) {
            byte[] path = text(file.path);
            out.putLong(file.length).putShort((short) path.length).put(path);
        }
        return end(out);
    }

    private static ByteBuffer begin(CopyMessage message, int kind, int length) {
        return ByteBuffer.allocate(HEADER_LENGTH + length + Integer.BYTES)
                .put(VERSION)
                .put((byte) kind)
                .putLong(message.session());
    }

    private static ByteBuffer end(ByteBuffer out) {
        return out.putInt(crc(out.duplicate().flip())).flip();
    }

    private static byte[] text(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= TEXT_BYTES_MAX ? bytes : text(text.substring(0, text.length() / 2));
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /**
     * Decodes a message.
     *
     * @param in the bytes from position to limit; a chunk's data is a slice of this buffer
     * @throws WaystationException ({@code ERROR}) if the message is corrupt or has an unknown
     *     version or kind
     */
    static CopyMessage decode(ByteBuffer in) {
        int length = in.remaining() - Integer.BYTES;
        Check.input(length >= HEADER_LENGTH, "a message of %s bytes", in.remaining());
        Check.input(
                crc(in.slice(in.position(), length)) == in.getInt(in.position() + length),
                "corrupt snapshot message");
        ByteBuffer body = in.slice(in.position(), length);
        int version = body.get();
        Check.input(version == VERSION, "a message of version %s", version);
        int kind = body.get();
        long session = body.getLong();
        int lengthMin =
                switch (kind) {
                    case 3, 4 -> CHUNK_POSITION_LENGTH;
                    case 6, 7 -> Long.BYTES;
                    default -> 0;
                };
        Check.input(body.remaining() >= lengthMin, "a message of kind %s is truncated", kind);
        return switch (kind) {
            case 0 -> new SnapshotRequest(session);
            case 1 -> new FileList(session, files(body));
            case 2 -> new Refusal(session, StandardCharsets.UTF_8.decode(body).toString());
            case 3 -> new ChunkRequest(session, body.getInt(), body.getLong());
            case 4 -> new Chunk(session, body.getInt(), body.getLong(), body.slice());
            case 5 -> new Done(session);
            case 6 -> new LogRequest(session, body.getLong(), body.slice());
            case 7 -> new LogResponse(session, body.getLong(), body.slice());
            default -> throw new WaystationException(Category.ERROR, "A message of kind " + kind);
        };
    }

    private static List<StoreFile> files(ByteBuffer in) {
        int entryLength = Long.BYTES + Short.BYTES;
        int count = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        Check.input(
                count >= 0 && count <= in.remaining() / entryLength,
                "%s files in %s bytes",
                count,
                in.remaining());
        List<StoreFile> files = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Check.input(in.remaining() >= entryLength, "the file list is truncated");
            long length = in.getLong();
            int pathLength = in.getShort();
            Check.input(
                    length >= 0 && pathLength >= 0 && pathLength <= in.remaining(),
                    "a file of %s bytes",
                    length);
            ByteBuffer path = in.slice(in.position(), pathLength);
            files.add(new StoreFile(StandardCharsets.UTF_8.decode(path).toString(), length));
            in.position(in.position() + pathLength);
        }
        return files;
    }
}
