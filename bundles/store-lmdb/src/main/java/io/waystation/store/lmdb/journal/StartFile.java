package io.waystation.store.lmdb.journal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The file of the journal's {@link Start}: two slots, written and forced one after the other with
 * the same content. So a power cut always leaves one of them whole, and later damage to one harms
 * nothing. For one thread.
 */
final class StartFile implements AutoCloseable {
    private static final int SLOT_LENGTH = FileHeader.LENGTH;

    private final JournalFile file;
    private Start start;

    private StartFile(JournalFile file, Start start) {
        this.file = file;
        this.start = start;
    }

    /** Makes the file with its first content: whole and durable, or not there. */
    static StartFile create(Path folder, JournalFiles files, Start start) throws IOException {
        Path temporary = folder.resolve(FileNames.START + FileNames.TEMPORARY);
        JournalFile file = files.create(temporary);
        try {
            ByteBuffer[] both = {start.encode(), start.encode()};
            file.write(both, 2, 0);
            file.force();
            file.rename(FileNames.START);
            files.force(folder);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        return new StartFile(file, start);
    }

    /**
     * @throws io.waystation.spi.WaystationException ({@code FATAL}) when both slots are damaged
     */
    static StartFile open(Path folder, JournalFiles files) throws IOException {
        Path path = folder.resolve(FileNames.START);
        JournalFile file = files.open(path);
        Start first;
        Start second;
        try {
            first = read(file, 0);
            second = read(file, SLOT_LENGTH);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
        if (first == null && second == null) {
            file.close();
            throw Damage.in(path, "both copies of the start count are damaged");
        }
        boolean isFirst =
                second == null || (first != null && first.revision() >= second.revision());
        return new StartFile(file, isFirst && first != null ? first : orThrow(second));
    }

    private static Start orThrow(@Nullable Start start) {
        return Objects.requireNonNull(start);
    }

    private static @Nullable Start read(JournalFile file, long at) throws IOException {
        ByteBuffer slot = ByteBuffer.allocateDirect(Start.LENGTH);
        return file.read(slot, at) == Start.LENGTH ? Start.decode(slot.flip(), file.path()) : null;
    }

    Start get() {
        return start;
    }

    /** Durable on return. */
    void put(Start next) throws IOException {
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
