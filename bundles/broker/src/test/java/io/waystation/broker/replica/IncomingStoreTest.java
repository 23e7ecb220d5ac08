package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.replica.CopyMessage.StoreFile;
import io.waystation.spi.GroupName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One store takes the place of another, whatever step is the last before a crash. */
class IncomingStoreTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final Map<String, String> OLD =
            Map.of(
                    "state/data.mdb", "old state",
                    "segments/1/data.mdb", "old segment",
                    "journal/1", "old journal",
                    "replica-id", "old id",
                    "stopped", "",
                    "quarantine/1.tail", "tail");
    private static final Map<String, String> NEW =
            Map.of(
                    "state/data.mdb", "new state",
                    "segments/7/data.mdb", "new segment",
                    "snapshot", "",
                    "quarantine/1.tail", "tail");
    private static final List<StoreFile> FILES =
            NEW.entrySet().stream()
                    .filter(file -> !file.getKey().startsWith("quarantine"))
                    .map(file -> new StoreFile(file.getKey(), file.getValue().length()))
                    .toList();

    private final Path root;

    IncomingStoreTest(@TempDir Path root) {
        this.root = root;
    }

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @Test
    void whatIsNotAcceptedGoesAtTheNextStart() throws IOException {
        Path folder = folderWithCopy("a");
        new IncomingStore(folder).settle(GROUP, _ -> false);
        assertEquals(new TreeMap<>(OLD), content(folder));
    }

    @Test
    void aCrashAtAnyStepLeavesWhatTheNextStartEnds() throws IOException {
        int step = 0;
        boolean hasCrashed = true;
        while (hasCrashed) {
            Path folder = folderWithCopy("step-" + step);
            new IncomingStore(folder).accept(false);
            hasCrashed = settleUntil(folder, step);
            if (hasCrashed) {
                settleUntil(folder, step / 2);
                new IncomingStore(folder).settle(GROUP, _ -> false);
            }
            assertEquals(new TreeMap<>(NEW), content(folder), "after step " + step);
            Map<String, String> retained = content(folder.resolveSibling("g.rebuilt-1"));
            retained.remove("retained");
            retained.put("quarantine/1.tail", "tail");
            assertEquals(new TreeMap<>(OLD), retained, "after step " + step);
            assertEquals(1, RetainedStores.beside(folder).list().size());
            step++;
        }
        assertTrue(step > OLD.size(), step + " steps");
    }

    @Test
    void deletesAnOldStoreThatIsRedundant() throws IOException {
        Path folder = folderWithCopy("redundant");
        new IncomingStore(folder).accept(false);
        new IncomingStore(folder).settle(GROUP, old -> Files.exists(old.resolve("journal/1")));
        assertEquals(new TreeMap<>(NEW), content(folder));
        assertEquals(List.of(), RetainedStores.beside(folder).list());
    }

    @Test
    void retainsADamagedStoreWithoutOpeningIt() throws IOException {
        Path folder = folderWithCopy("damaged");
        new IncomingStore(folder).accept(true);
        new IncomingStore(folder).settle(GROUP, IncomingStoreTest::crash);
        assertEquals("g.damaged-1", RetainedStores.beside(folder).list().getFirst().id());
    }

    @Test
    void doesNotRepeatAComparisonThatCrashed() throws IOException {
        Path folder = folderWithCopy("abort");
        IncomingStore incoming = new IncomingStore(folder);
        incoming.accept(false);
        assertThrows(Crash.class, () -> incoming.settle(GROUP, IncomingStoreTest::crash));
        incoming.settle(GROUP, IncomingStoreTest::crash);
        assertEquals("g.rebuilt-1", RetainedStores.beside(folder).list().getFirst().id());
    }

    private static boolean crash(Path old) {
        throw new Crash();
    }

    /** Whether it was stopped before a change of that number. */
    private static boolean settleUntil(Path folder, int steps) {
        int[] left = {steps};
        IncomingStore incoming =
                new IncomingStore(
                        folder,
                        () -> {
                            if (left[0]-- == 0) {
                                throw new Crash();
                            }
                        });
        try {
            incoming.settle(GROUP, _ -> false);
            return false;
        } catch (Crash crash) {
            return true;
        }
    }

    @Test
    void takesNothingForWhichThereIsNoRoom() throws IOException {
        Path folder = folder("full");
        IOException refused =
                assertThrows(
                        IOException.class,
                        () ->
                                new IncomingStore(folder)
                                        .begin(List.of(new StoreFile("a", Long.MAX_VALUE))));
        assertTrue(refused.toString().contains("free some disk space"), refused.toString());
    }

    @Test
    void writesNowhereElse() throws IOException {
        Path folder = folder("outside");
        for (String path : List.of("../../state/data.mdb", "/tmp/x", "", "a/../../whole")) {
            assertThrows(
                    IOException.class,
                    () -> new IncomingStore(folder).begin(List.of(new StoreFile(path, 1))),
                    path);
        }
        new IncomingStore(folder).settle(GROUP, _ -> false);
        assertEquals(new TreeMap<>(OLD), content(folder));
    }

    @Test
    void isNotDurableWhenAFileIsShort() throws IOException {
        IncomingStore incoming = new IncomingStore(folder("short"));
        incoming.begin(FILES);
        assertThrows(IOException.class, () -> incoming.force(FILES));
    }

    private Path folder(String name) throws IOException {
        Path folder = root.resolve(name).resolve("g");
        for (Map.Entry<String, String> file : OLD.entrySet()) {
            Path path = folder.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        return folder;
    }

    private Path folderWithCopy(String name) throws IOException {
        Path folder = folder(name);
        IncomingStore incoming = new IncomingStore(folder);
        incoming.begin(FILES);
        for (StoreFile file : FILES) {
            String text = Objects.requireNonNull(NEW.get(file.path()));
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            incoming.write(file, 0, ByteBuffer.wrap(bytes));
        }
        incoming.force(FILES);
        return folder;
    }

    private static Map<String, String> content(Path folder) throws IOException {
        Map<String, String> content = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder).filter(Files::isRegularFile)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                content.put(folder.relativize(file).toString(), Files.readString(file));
            }
        }
        return content;
    }
}
