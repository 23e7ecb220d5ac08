package io.waystation.internal.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * A file that exists while a protection is on. It is outside the data directory, so that a node
 * that loses this directory stays protected.
 */
public enum Marker {
    ACCESS_CONTROL("etc/access-control.enabled", "access control on"),
    CLIENT_CERTIFICATES("etc/client-certificates.required", "client certificates required"),
    TLS("etc/tls.enforced", "TLS enforced");

    private final String path;
    private final String protection;

    Marker(String path, String protection) {
        this.path = path;
        this.protection = protection;
    }

    /** Returns the file of the node with this data directory. */
    public Path of(Path data) {
        return data.resolveSibling(path);
    }

    public boolean isSet(Path data) {
        return Files.exists(of(data));
    }

    /**
     * Creates or deletes the file.
     *
     * @param warning receives a failure, which is no error because {@code etc} may be read-only
     */
    public void update(Path data, boolean isOn, Consumer<String> warning) {
        String purpose = "keeps " + protection + " if the data directory is lost";
        try {
            if (isOn && !isSet(data)) {
                DurableFiles.replace(of(data), "# Written by Waystation. It " + purpose + ".\n");
            } else if (!isOn && isSet(data)) {
                DurableFiles.delete(of(data));
            }
        } catch (IOException e) {
            warning.accept("Failed to update %s, which %s: %s".formatted(of(data), purpose, e));
        }
    }
}
