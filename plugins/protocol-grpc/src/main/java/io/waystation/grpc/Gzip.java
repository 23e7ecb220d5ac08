package io.waystation.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;

/** Converts the bodies that remoting clients compress to the format that gRPC clients read. */
final class Gzip {
    /** The header of RFC 1952 for deflated data without a name or a time. */
    private static final byte[] HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, (byte) 0xff};

    private static final int TRAILER_BYTES = 8;
    private static final int ZLIB_HEADER_BYTES = 2;
    private static final int ZLIB_TRAILER_BYTES = 4;

    private Gzip() {}

    /**
     * Replaces zlib's header and trailer by gzip's; the deflated data stays the same.
     *
     * @param plain the decompressed body, for the checksum
     */
    static ByteString fromZlib(ByteString zlib, ByteString plain) {
        CRC32 checksum = new CRC32();
        checksum.update(plain.asReadOnlyByteBuffer());
        ByteString deflated = zlib.substring(ZLIB_HEADER_BYTES, zlib.size() - ZLIB_TRAILER_BYTES);
        ByteBuffer gzip =
                ByteBuffer.allocate(HEADER.length + deflated.size() + TRAILER_BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        deflated.copyTo(gzip.put(HEADER));
        gzip.putInt((int) checksum.getValue()).putInt(plain.size());
        return UnsafeByteOperations.unsafeWrap(gzip.flip());
    }
}
