package io.waystation.transport.tls;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A certificate that is reloaded when its files change. One that clients would refuse never
 * replaces one that they accept. One thread polls; any thread reads.
 */
final class WatchedFiles<T> implements Supplier<T> {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedFiles.class);

    private final List<Path> files;
    private final Supplier<T> reload;
    private final Function<T, Optional<Text>> rejection;
    private volatile T value;
    private volatile Text defect = Text.EMPTY;
    private volatile Text problem = Text.EMPTY;
    private List<Object> loadedVersion;

    /**
     * Loads the initial value, and propagates any exception from {@code load}. A later failure of
     * {@code reload} keeps the previous value.
     *
     * @param rejection returns why clients would refuse a value. That is only reported for the
     *     initial value, because a node must keep starting with the files that it ran with
     */
    WatchedFiles(
            List<Path> files,
            Supplier<T> load,
            Supplier<T> reload,
            Function<T, Optional<Text>> rejection) {
        this.rejection = rejection;
        this.files = files;
        this.reload = reload;
        loadedVersion = version(files);
        value = load.get();
        setDefect(rejection.apply(value).orElse(Text.EMPTY));
    }

    private void setDefect(Text text) {
        defect = text;
        if (!text.isEmpty()) {
            LOG.warn("{}", text);
        }
    }

    void poll() {
        List<Object> version = version(files);
        if (version.equals(loadedVersion) && problem.isEmpty()) {
            return;
        }
        try {
            T next = reload.get();
            Text nextDefect = rejection.apply(next).orElse(Text.EMPTY);
            Check.input(nextDefect.isEmpty() || rejection.apply(value).isPresent(), nextDefect);
            value = next;
            setDefect(nextDefect);
            loadedVersion = version;
            problem = Text.EMPTY;
            LOG.info("Reloaded {}", files);
        } catch (WaystationException e) {
            Text message = Text.of(e);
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

    Text problem() {
        return problem.isEmpty() ? defect : problem;
    }

    @Override
    public T get() {
        return value;
    }
}
