package io.waystation.management.messaging;

import io.airlift.compress.zstd.ZstdInputStream;
import io.waystation.client.ReceivedMessage;
import io.waystation.wire.message.SysFlag;

import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.xxhash.XXHashFactory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Decompresses the bodies of every compression that RocketMQ's clients use. Stateless. */
final class CompressedBodies {
    /** The same limit as the client's for zlib. */
    private static final int PLAIN_BYTES_MAX = 64 << 20;

    private static final int LZ4 = SysFlag.COMPRESSED | 0x100;
    private static final int ZSTD = SysFlag.COMPRESSED | 0x200;

    private CompressedBodies() {}

    /** Returns the body as its producer wrote it; empty if it is damaged or expands too far. */
    static Optional<byte[]> plain(ReceivedMessage message) {
        try {
            return message.compression() == LZ4 || message.compression() == ZSTD
                    ? expand(message)
                    : Optional.of(message.body());
        } catch (IOException | RuntimeException e) {
            // The libraries report damage with various unchecked exceptions.
            return Optional.empty();
        }
    }

    private static Optional<byte[]> expand(ReceivedMessage message) throws IOException {
        InputStream stored = new ByteArrayInputStream(message.storedBody());
        try (InputStream in =
                message.compression() == ZSTD
                        ? new ZstdInputStream(stored)
                        : new LZ4FrameInputStream(
                                stored,
                                LZ4Factory.safeInstance().safeDecompressor(),
                                XXHashFactory.safeInstance().hash32())) {
            return Optional.of(in.readNBytes(PLAIN_BYTES_MAX + 1))
                    .filter(plain -> plain.length > 0 && plain.length <= PLAIN_BYTES_MAX);
        }
    }
}
