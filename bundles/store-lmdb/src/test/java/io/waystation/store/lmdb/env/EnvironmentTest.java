package io.waystation.store.lmdb.env;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Dbi;

import java.nio.file.Path;

final class EnvironmentTest {
    @TempDir Path directory;

    /** After a failed write, reads fail in the same place until the environment is reopened. */
    @Test
    void canBeReopenedAfterAReadHasFailedToStart() {
        Environment writer = Environment.openForWriting(guard(), 16 << 20);
        try {
            append(writer, 1, 1);
            Environment reader = Environment.openForReading(guard(), 1);
            reader.tryRead().close();
            append(writer, 2, 1 << 20);
            assertThrows(Dbi.MapResizedException.class, reader::tryRead);

            reader.closeForReopening();

            assertFalse(reader.isMapped());
        } finally {
            writer.retire();
        }
    }

    private PageGuard guard() {
        return new PageGuard(directory, StoreHealth.ofCopy(), false);
    }

    private static void append(Environment environment, int key, int bytes) {
        try (WriteTxn txn = environment.write()) {
            txn.append(txn.newKey().putInt(key).flip(), bytes).put(new byte[bytes]);
            txn.commit();
        }
    }
}
