package io.waystation.store.lmdb.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Dbi;

import java.nio.file.Path;
import java.util.stream.Stream;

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
            // The broker would blame an exception of another type on the message that it reads.
            WaystationException failure = assertThrows(WaystationException.class, reader::tryRead);
            assertEquals(WaystationException.Category.RETRY, failure.category());
            assertInstanceOf(Dbi.MapResizedException.class, failure.getCause());

            reader.closeForReopening();

            assertFalse(reader.isMapped());
        } finally {
            writer.retire();
        }
    }

    @Test
    void canBeReopenedAfterMoreReadsThanItPools() {
        Environment environment = Environment.openForWriting(guard(), 16 << 20);
        Stream.generate(environment::tryRead).limit(100).toList().forEach(ReadView::close);

        environment.closeForReopening();

        assertFalse(environment.isMapped());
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
