package io.waystation.store.lmdb.backup;

import io.waystation.internal.store.BackupParts;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Fetches one part of a backup at a time, and verifies its checksums. Not thread-safe. */
final class PartLoader implements Consumer<Path> {
    private final BackupParts source;
    private final Path directory;
    private final Manifest manifest;
    private @Nullable Path loaded;

    PartLoader(BackupParts source, Path directory, Manifest manifest) {
        this.source = source;
        this.directory = directory.normalize();
        this.manifest = manifest;
    }

    @Override
    public void accept(Path path) {
        Path part = path.normalize();
        if (part.equals(loaded)) {
            return;
        }
        loaded = null;
        Path _ = source.fetch(directory.relativize(part).toString());
        manifest.files().stream()
                .filter(file -> file.in(directory).startsWith(part))
                .forEach(this::verify);
        loaded = part;
    }

    private void verify(BackupFile file) {
        Optional<String> problem;
        try {
            problem = file.problem(directory, _ -> {});
        } catch (IOException e) {
            problem = Optional.of("it cannot be read: " + e);
        }
        if (problem.isPresent()) {
            throw new WaystationException(
                    Category.ERROR, "The backup in " + directory + " is damaged: " + problem.get());
        }
    }
}
