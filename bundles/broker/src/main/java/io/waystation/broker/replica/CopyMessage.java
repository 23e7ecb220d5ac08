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
 * What two nodes say to each other when one copies the other's store. Big-endian: int8 version (1),
 * int8 kind, int64 session, then what the kind has, then the CRC-32C of all before (int32). A
 * session is begun by the node that wants a copy, with a number of its choice.
 *
 * <pre>
 *  wants a copy                    has a store
 *     ASK       ------------------>          "give me yours"
 *               <------------------  OFFER   "these files", or
 *               <------------------  REFUSAL "not now"
 *     READ      ------------------>          "that piece": a few at a time, each until it came
 *               <------------------  PIECE   its bytes
 *     DONE      ------------------>          "I need it no longer"
 * </pre>
 */
sealed interface CopyMessage {
    /** Of a file, at a multiple of this; the last one of a file may be shorter. */
    int PIECE_BYTES = 256 << 10;

    byte VERSION = 1;
    int HEADER_LENGTH = 2 + Long.BYTES;
    int PLACE_LENGTH = Integer.BYTES + Long.BYTES;
    int TEXT_BYTES_MAX = 1000;

    long session();

    /**
     * A file of a store.
     *
     * @param path from the store's folder, with slashes
     */
    record StoreFile(String path, long length) {}

    record Ask(long session) implements CopyMessage {}

    record Offer(long session, List<StoreFile> files) implements CopyMessage {}

    /**
     * @param why for the person who reads the log
     */
    record Refusal(long session, String why) implements CopyMessage {}

    /**
     * @param file its place in the offer, from 0
     */
    record Read(long session, int file, long offset) implements CopyMessage {}

    record Piece(long session, int file, long offset, ByteBuffer bytes) implements CopyMessage {}

    record Done(long session) implements CopyMessage {}

    default ByteBuffer encode() {
        return switch (this) {
            case Ask ask -> end(begin(ask, 0, 0));
            case Offer offer -> encode(offer);
            case Refusal refusal -> {
                byte[] why = text(refusal.why);
                yield end(begin(refusal, 2, why.length).put(why));
            }
            case Read read ->
                    end(begin(read, 3, PLACE_LENGTH).putInt(read.file).putLong(read.offset));
            case Piece piece ->
                    end(
                            begin(piece, 4, PLACE_LENGTH + piece.bytes.remaining())
                                    .putInt(piece.file)
                                    .putLong(piece.offset)
                                    .put(piece.bytes.duplicate()));
            case Done done -> end(begin(done, 5, 0));
        };
    }

    private static ByteBuffer encode(Offer offer) {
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
     * @param in from its position to its limit; a piece's bytes are a slice of it
     * @throws WaystationException ({@code ERROR}) when it is damaged, or no message of a version
     *     that is known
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
        Check.input(
                body.remaining() >= (kind == 3 || kind == 4 ? PLACE_LENGTH : 0),
                "a message of kind %s is truncated",
                kind);
        return switch (kind) {
            case 0 -> new Ask(session);
            case 1 -> new Offer(session, files(body));
            case 2 -> new Refusal(session, StandardCharsets.UTF_8.decode(body).toString());
            case 3 -> new Read(session, body.getInt(), body.getLong());
            case 4 -> new Piece(session, body.getInt(), body.getLong(), body.slice());
            case 5 -> new Done(session);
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
