package io.waystation.transport.tls;

import io.waystation.spi.WaystationException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A value that is reloaded when its files change. One thread polls; any thread reads. */
final class WatchedFiles<T> implements Supplier<T> {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedFiles.class);

    private final List<Path> files;
    private final Supplier<T> reload;
    private volatile T value;
    private volatile String problem = "";
    private List<Object> loadedVersion;

    /**
     * Loads the initial value, and propagates any exception from {@code load}. A later failure of
     * {@code reload} keeps the previous value.
     */
    WatchedFiles(List<Path> files, Supplier<T> load, Supplier<T> reload) {
        this.files = files;
        this.reload = reload;
        loadedVersion = version(files);
        value = load.get();
    }

    void poll() {
        List<Object> version = version(files);
        if (version.equals(loadedVersion) && problem.isEmpty()) {
            return;
        }
        try {
            value = reload.get();
            loadedVersion = version;
            problem = "";
            LOG.info("Reloaded {}", files);
        } catch (WaystationException e) {
            String message = String.valueOf(e.getMessage());
            if (!message.equals(problem)) {
                LOG.warn("{}. The previous certificate stays in use.", message);
            }
            problem = message;
        }
    }

    private static List<Object> version(List<Path> files) {
        List<Object> version = new ArrayList<>();
        for (Path file : files) {
            try {
                version.add(Files.readAttributes(file, "lastModifiedTime,size,fileKey"));
            } catch (IOException unreadable) {
                version.add(file);
            }
        }
        return version;
    }

    String problem() {
        return problem;
    }

    @Override
    public T get() {
        return value;
    }
}
