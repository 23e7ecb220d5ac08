package io.waystation.management.recovery.transfer;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.core.state.SecretFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The files in a node's data directory that a backup contains. Stateless. */
public final class NodeFiles {
    /** The directory of the console's self-signed certificate. */
    public static final String CONSOLE_CERTIFICATE = "console-tls";

    /** The name server's key-value settings. */
    public static final String NAME_SERVER_VALUES = "nameserver-kv";

    private static final List<String> ALL =
            List.of(
                    CONSOLE_CERTIFICATE + "/keystore.p12",
                    CONSOLE_CERTIFICATE + "/password",
                    CONSOLE_CERTIFICATE + "/certificate.pem",
                    NAME_SERVER_VALUES);

    private NodeFiles() {}

    /** Returns the Base64 content of those files that exist, by relative path. */
    static Map<String, String> read(Path data) throws IOException {
        Map<String, String> files = new TreeMap<>();
        for (String name : ALL) {
            if (Files.exists(data.resolve(name))) {
                files.put(
                        name,
                        Base64.getEncoder().encodeToString(Files.readAllBytes(data.resolve(name))));
            }
        }
        return files;
    }

    /** Durably writes files from a backup into a directory. Unknown names are not written. */
    public static void write(Path directory, Map<String, String> files) throws IOException {
        for (String name : ALL) {
            String content = files.get(name);
            if (content != null) {
                Path file = directory.resolve(name);
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                SecretFile.write(file, Base64.getDecoder().decode(content));
            }
        }
        DurableFiles.fsync(directory);
    }
}
