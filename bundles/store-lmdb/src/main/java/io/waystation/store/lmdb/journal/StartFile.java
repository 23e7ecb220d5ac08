package io.waystation.store.lmdb.journal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The file that stores the journal's {@link StartRecord} in two slots, which are written and
 * fsynced one after the other with the same content. A power failure therefore always leaves one
 * slot intact, and later corruption of one slot is harmless. Not thread-safe.
 */
final class StartFile implements AutoCloseable {
    private static final int SLOT_LENGTH = FileHeader.LENGTH;

    private final JournalFile file;
    private StartRecord start;

    private StartFile(JournalFile file, StartRecord start) {
        this.file = file;
        this.start = start;
    }

    /** Creates the file with its initial record, atomically and durably. */
    static StartFile create(Path directory, JournalFiles files, StartRecord start)
            throws IOException {
        Path temporary = directory.resolve(FileNames.START + FileNames.TEMPORARY);
        JournalFile file = files.create(temporary);
        try {
            ByteBuffer[] both = {start.encode(), start.encode()};
            file.write(both, 2, 0);
            file.force();
            file.rename(FileNames.START);
            files.force(directory);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        return new StartFile(file, start);
    }

    /**
     * Opens the file and reads the newest intact slot.
     *
     * @throws io.waystation.spi.WaystationException ({@code FATAL}) if both slots are damaged
     */
    static StartFile open(Path directory, JournalFiles files) throws IOException {
        Path path = directory.resolve(FileNames.START);
        JournalFile file = files.open(path);
        StartRecord first;
        StartRecord second;
        try {
            first = read(file, 0);
            second = read(file, SLOT_LENGTH);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
        if (first == null && second == null) {
            file.close();
            throw JournalErrors.damaged(path, "both copies of the start count are damaged");
        }
        boolean isFirst =
                second == null || (first != null && first.revision() >= second.revision());
        return new StartFile(file, isFirst && first != null ? first : orThrow(second));
    }

    private static StartRecord orThrow(@Nullable StartRecord start) {
        return Objects.requireNonNull(start);
    }

    private static @Nullable StartRecord read(JournalFile file, long at) throws IOException {
        ByteBuffer slot = ByteBuffer.allocateDirect(StartRecord.LENGTH);
        return file.read(slot, at) == StartRecord.LENGTH
                ? StartRecord.decode(slot.flip(), file.path())
                : null;
    }

    StartRecord get() {
        return start;
    }

    /** Writes a record to both slots. It is durable on return. */
    void put(StartRecord next) throws IOException {
        ByteBuffer[] slot = {next.encode()};
        file.write(slot, 1, 0);
        file.force();
        slot[0].clear();
        file.write(slot, 1, SLOT_LENGTH);
        file.force();
        start = next;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
