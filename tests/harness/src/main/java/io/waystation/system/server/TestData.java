package io.waystation.system.server;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A JUnit extension that deletes the node directories of a test class if the class passed. If it
 * failed, the directories are kept for their logs. The extension also prints how many nodes each
 * class started, for the {@code tests/qualify} report. JUnit loads it as a service. Test classes
 * must run one at a time. Thread-safe.
 */
public final class TestData implements TestWatcher, AfterAllCallback {
    private static final Set<Path> DIRECTORIES = ConcurrentHashMap.newKeySet();
    private static final Set<Path> SHARED = ConcurrentHashMap.newKeySet();

    private final NodeStarts starts = new NodeStarts();

    private volatile boolean hasFailure;

    static Path register(Path directory) {
        DIRECTORIES.add(directory);
        return directory;
    }

    /** Excludes a directory from deletion because later test classes share it. */
    public static void keep(Path directory) {
        DIRECTORIES.remove(directory);
        SHARED.add(directory);
    }

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        hasFailure = true;
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        hasFailure |= context.getExecutionException().isPresent();
        if (context.getRequiredTestClass().isMemberClass()) {
            return;
        }
        List<Path> classDirectories = List.copyOf(DIRECTORIES);
        DIRECTORIES.clear();
        System.out.printf(
                "Node starts in %s: %d%n",
                context.getRequiredTestClass().getName(),
                starts.countNew(classDirectories) + starts.countNew(SHARED));
        boolean isKept = hasFailure || Boolean.getBoolean("waystation.keepData");
        hasFailure = false;
        if (!isKept) {
            // JUnit closes the store last. Until then, the nodes in @AutoClose fields of a
            // per-class instance still run and write files.
            AutoCloseable deletion =
                    () -> {
                        for (Path directory : classDirectories) {
                            delete(directory);
                        }
                    };
            context.getStore(ExtensionContext.Namespace.create(TestData.class))
                    .put("deletion", deletion);
        }
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> tree = Files.walk(directory)) {
                for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
