package io.waystation.store.lmdb.journal;

import io.waystation.spi.Check;
import io.waystation.spi.log.LogMeta;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Stores small metadata values, each in its own file that is replaced atomically. Thread-safe. The
 * file layout is big-endian:
 *
 * <pre>
 *  0  int64  magic number
 *  8  int32  length of the value
 *  12 int32  CRC-32C over the length, the name and the value
 *  16 bytes  value
 *  </pre>
 */
final class MetaFiles implements LogMeta {
    private static final long MAGIC = 0x57_53_4A_4D_45_54_41_31L; // ASCII "WSJMETA1"
    private static final int HEADER_LENGTH = 16;
    private static final int VALUE_LENGTH_MAX = 64 << 10;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9-]{1,64}");

    private final Path directory;
    private final JournalFiles files;
    private final Map<String, byte[]> values = new ConcurrentHashMap<>();

    MetaFiles(Path directory, JournalFiles files) {
        this.directory = directory;
        this.files = files;
    }

    /**
     * Loads a metadata file from the journal's directory.
     *
     * @throws io.waystation.spi.WaystationException ({@code FATAL}) if the file is damaged
     */
    void load(String fileName) throws IOException {
        Path path = directory.resolve(fileName);
        String name = fileName.substring(FileNames.META_PREFIX.length());
        try (JournalFile file = files.open(path)) {
            long size = file.size();
            ByteBuffer content =
                    ByteBuffer.allocate(
                            (int) Math.min(size, HEADER_LENGTH + VALUE_LENGTH_MAX + 1L));
            file.read(content, 0);
            content.flip();
            if (content.limit() < HEADER_LENGTH
                    || content.getLong(0) != MAGIC
                    || content.getInt(8) != content.limit() - HEADER_LENGTH) {
                throw JournalErrors.damaged(path, "invalid metadata file of " + size + " bytes");
            }
            byte[] value = new byte[content.limit() - HEADER_LENGTH];
            content.get(HEADER_LENGTH, value);
            if (content.getInt(12) != crc(name, value)) {
                throw JournalErrors.damaged(path, "checksum does not match");
            }
            values.put(name, value);
        }
    }

    @Override
    public byte @Nullable [] get(String name) {
        byte[] value = values.get(name);
        return value == null ? null : value.clone();
    }

    @Override
    public synchronized void put(String name, byte[] value) {
        Check.input(NAME.matcher(name).matches(), "illegal metadata name '%s'", name);
        Check.input(
                value.length <= VALUE_LENGTH_MAX,
                "metadata '%s' of %s bytes is longer than %s",
                name,
                value.length,
                VALUE_LENGTH_MAX);
        String fileName = FileNames.META_PREFIX + name;
        Path temporary = directory.resolve(fileName + FileNames.TEMPORARY);
        ByteBuffer content = ByteBuffer.allocateDirect(HEADER_LENGTH + value.length);
        content.putLong(MAGIC).putInt(value.length).putInt(crc(name, value)).put(value).flip();
        boolean isReplaced = false;
        try (JournalFile file = files.create(temporary)) {
            file.write(new ByteBuffer[] {content}, 1, 0);
            file.force();
            isReplaced = true;
            file.rename(fileName);
            files.force(directory);
        } catch (IOException e) {
            throw !isReplaced && DiskFull.isCauseOf(e)
                    ? DiskFull.error(directory, e)
                    : JournalErrors.failed("writing", directory.resolve(fileName), e);
        }
        values.put(name, value.clone());
    }

    private static int crc(String name, byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(value.length).flip());
        for (int i = 0; i < name.length(); i++) {
            crc.update(name.charAt(i));
        }
        crc.update(value);
        return (int) crc.getValue();
    }
}
