package io.waystation.grpc;

import apache.rocketmq.v2.Encoding;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.airlift.compress.zstd.ZstdInputStream;
import io.waystation.spi.protocol.topic.TopicMessage;
import io.waystation.spi.protocol.topic.TopicMessage.Compression;

import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.xxhash.XXHashFactory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.zip.InflaterInputStream;

/**
 * A stored body in a form that one client can read. The protocol calls every compression GZIP, and
 * each client library takes that for other formats. Immutable.
 *
 * @param isReadable false if the body had to be converted, but is damaged or expands too far
 */
record Body(ByteString bytes, Encoding encoding, boolean isReadable) {
    private static final int PLAIN_BYTES_MAX = 16 << 20;

    /** The languages that read gzip. Node.js calls itself HTTP. */
    private static final Set<String> GZIP_READERS = Set.of("GO", "PYTHON", "DOTNET", "HTTP");

    static Body of(TopicMessage message, String language) {
        ByteString stored = UnsafeByteOperations.unsafeWrap(message.body());
        Compression format = message.compression();
        if (format == Compression.NONE) {
            return new Body(stored, Encoding.IDENTITY, true);
        }
        if (language.equals("JAVA") || (language.equals("CPP") && format == Compression.ZLIB)) {
            return new Body(stored, Encoding.GZIP, true);
        }
        ByteString plain = decompress(format, stored);
        if (plain == null) {
            return new Body(stored, Encoding.GZIP, false);
        }
        return format == Compression.ZLIB && GZIP_READERS.contains(language)
                ? new Body(Gzip.fromZlib(stored, plain), Encoding.GZIP, true)
                : new Body(plain, Encoding.IDENTITY, true);
    }

    private static @Nullable ByteString decompress(Compression format, ByteString stored) {
        try (InputStream in = open(format, stored.newInput())) {
            byte[] plain = in.readNBytes(PLAIN_BYTES_MAX + 1);
            return plain.length == 0 || plain.length > PLAIN_BYTES_MAX
                    ? null
                    : UnsafeByteOperations.unsafeWrap(plain);
        } catch (IOException | RuntimeException e) {
            // The libraries report damage with various unchecked exceptions.
            return null;
        }
    }

    /** Uses no native code, which a replaced plugin could not load again. */
    private static InputStream open(Compression format, InputStream in) throws IOException {
        return switch (format) {
            case NONE -> in;
            case ZLIB -> new InflaterInputStream(in);
            case LZ4 ->
                    new LZ4FrameInputStream(
                            in,
                            LZ4Factory.safeInstance().safeDecompressor(),
                            XXHashFactory.safeInstance().hash32());
            case ZSTD -> new ZstdInputStream(in);
        };
    }
}
