package io.waystation.internal.secret;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * A node's {@link SecretsKey}s, in a file outside its data directory that only its user can read.
 * Keys are never removed, so older copies of the data stay readable. Thread-safe; several instances
 * in one process may share a file. All methods except {@link #find} and {@link #problem} block on
 * disk I/O.
 *
 * <p>The file has a line {@code key ID BASE64} for each key, and a line {@code current ID} for the
 * one that encrypts the node's own files. The id is a hash, so it also detects damage.
 */
public final class KeyRing {
    /** The name of the key file. */
    public static final String FILE = "secrets.keys";

    private static final String HEADER =
            "# Written by Waystation. These keys decrypt the secrets in data/. Keep this file"
                    + " private,\n# and apart from copies of data/.\n";

    private static final Map<Path, Object> LOCKS = new ConcurrentHashMap<>();

    private final Path data;
    private final Object lock;
    private final Map<String, SecretsKey> keys = new ConcurrentSkipListMap<>();
    private volatile Text problem = Text.EMPTY;
    private volatile Text readProblem = Text.EMPTY;

    /** Guarded by the lock. */
    private @Nullable SecretsKey current;

    /** What the key files held when they were read. */
    private static final class Stored {
        final Set<String> ids = new HashSet<>();
        boolean isDamaged;
        String current = "";
    }

    /** Creates the ring of the node with the given data directory, without reading its file. */
    public KeyRing(Path data) {
        this.data = data;
        lock = LOCKS.computeIfAbsent(data.toAbsolutePath().normalize(), _ -> new Object());
    }

    /**
     * Returns where a private file outside the data directory is written: in {@code etc}, or in the
     * home directory if {@code etc} is read-only.
     */
    public static Path outside(Path data, String name) {
        Path etc = data.resolveSibling("etc");
        return Files.isWritable(etc) ? etc.resolve(name) : data.resolveSibling(name);
    }

    /** Returns a key that this instance has read or added. */
    public Optional<SecretsKey> find(String id) {
        return Optional.ofNullable(keys.get(id));
    }

    /** Returns why a key file cannot be written or read, or an empty string. */
    public Text problem() {
        return problem.isEmpty() ? readProblem : problem;
    }

    /**
     * Reads the file, and writes it again if it was deleted or has lost a key. A failure is
     * reported by {@link #problem}.
     */
    public void reload() {
        synchronized (lock) {
            writeIfNeeded(read());
        }
    }

    /** Decrypts a value. Returns empty if it was altered, or if the file lacks its key. */
    public Optional<String> decrypt(String name, String value) {
        Optional<String> id = SecretsKey.idIn(value);
        if (id.flatMap(this::find).isEmpty()) {
            reload();
        }
        return id.flatMap(this::find).flatMap(key -> key.decrypt(name, value));
    }

    /**
     * Returns the key that encrypts this node's own files, and creates it if there is none.
     *
     * @throws WaystationException ({@code ERROR}) if the key cannot be stored
     */
    public SecretsKey current() {
        synchronized (lock) {
            Stored stored = read();
            SecretsKey key = current == null ? SecretsKey.generate() : current;
            keys.put(key.id(), key);
            current = key;
            writeIfNeeded(stored);
            if (!problem.isEmpty() && !stored.ids.contains(key.id())) {
                throw new WaystationException(
                        WaystationException.Category.ERROR, problem.toString());
            }
            return key;
        }
    }

    /** Adds a key, and returns whether it is fsynced. Otherwise it is kept in memory. */
    public boolean add(SecretsKey key) {
        synchronized (lock) {
            keys.put(key.id(), key);
            reload();
            return problem.isEmpty();
        }
    }

    /** Adds a key, and makes it the {@link #current} one. */
    public void select(SecretsKey key) {
        synchronized (lock) {
            Stored stored = read();
            keys.put(key.id(), key);
            current = key;
            writeIfNeeded(stored);
        }
    }

    private Stored read() {
        Stored stored = new Stored();
        Path written = outside(data, FILE);
        // The file that is written comes last, so that its current key applies.
        List<Path> files =
                Stream.of(data.resolveSibling(FILE), data.resolveSibling("etc").resolve(FILE))
                        .sorted((one, other) ->
                                Boolean.compare(one.equals(written), other.equals(written)))
                        .filter(file -> !Files.notExists(file))
                        .toList();
        readProblem = Text.EMPTY;
        for (Path file : files) {
            read(file, stored);
        }
        // A file that was set aside may have become readable, for example with a new owner.
        for (int number = 1; !Files.notExists(aside(written, number)); number++) {
            read(aside(written, number), new Stored());
        }
        current = find(stored.current).orElse(current);
        return stored;
    }

    private void read(Path file, Stored stored) {
        try {
            for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
                if (!parse(line.strip(), stored)) {
                    stored.isDamaged = true;
                }
            }
        } catch (IOException e) {
            stored.isDamaged = true;
            readProblem =
                    Text.of(
                            "KEY_FILE_UNREADABLE",
                            "Cannot read the key file {0} ({1}): make the node's user its owner",
                            file,
                            e);
        }
    }

    private static Path aside(Path file, int number) {
        return file.resolveSibling(FILE + ".damaged-" + number);
    }

    private boolean parse(String line, Stored stored) {
        String[] fields = line.split("\\s+", -1);
        if (fields.length == 2 && fields[0].equals("current")) {
            stored.current = fields[1];
            return true;
        }
        if (fields.length != 3 || !fields[0].equals("key")) {
            return line.isEmpty() || line.startsWith("#");
        }
        try {
            SecretsKey key = SecretsKey.parse(fields[2]);
            if (key.id().equals(fields[1])) {
                keys.putIfAbsent(key.id(), key);
                stored.ids.add(key.id());
                return true;
            }
            return false;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private void writeIfNeeded(Stored stored) {
        if (stored.ids.containsAll(keys.keySet())
                && (current == null || current.id().equals(stored.current))) {
            problem = Text.EMPTY;
            return;
        }
        StringBuilder text = new StringBuilder(HEADER);
        keys.values().forEach(key -> text.append("key " + key.id() + " " + key.export() + "\n"));
        if (current != null) {
            text.append("current " + current.id() + "\n");
        }
        Path file = outside(data, FILE);
        try {
            replace(file, text.toString());
            problem = Text.EMPTY;
        } catch (FileAlreadyExistsException e) {
            problem =
                    Text.of(
                            "KEY_FILE_REPLACED",
                            "The key file {0} was replaced while the node wrote it; the node will"
                                    + " merge both",
                            file);
        } catch (IOException e) {
            problem =
                    Text.of(
                            "KEY_FILE_UNWRITABLE",
                            "Cannot write the key file {0} ({1}): check its directory's owner and"
                                    + " free space",
                            file,
                            e);
        }
    }

    /**
     * Replaces the file without overwriting it, because it may be damaged, or an operator may be
     * putting back the only copy of a key. After a crash, the keys are read from the file aside.
     */
    private void replace(Path file, String text) throws IOException {
        Path next = file.resolveSibling(FILE + ".next");
        DurableFiles.replace(
                next,
                text,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Path previous = unusedAside(file);
        boolean hasPrevious = !Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
        try {
            if (hasPrevious) {
                DurableFiles.move(file, previous);
            }
            DurableFiles.moveIfAbsent(next, file);
        } finally {
            Files.deleteIfExists(next);
        }
        if (hasPrevious && isRedundant(previous)) {
            DurableFiles.delete(previous);
        }
    }

    /** Returns whether a file has only known keys. One without any may still be being written. */
    private boolean isRedundant(Path file) {
        Set<String> known = Set.copyOf(keys.keySet());
        Stored stored = new Stored();
        read(file, stored);
        return !stored.isDamaged && !stored.ids.isEmpty() && known.containsAll(stored.ids);
    }

    private static Path unusedAside(Path file) {
        int number = 1;
        while (!Files.notExists(aside(file, number))) {
            number++;
        }
        return aside(file, number);
    }
}
