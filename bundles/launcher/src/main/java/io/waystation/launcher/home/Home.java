package io.waystation.launcher.home;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.file.Marker;
import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.transport.ClusterSecret;
import io.waystation.launcher.host.FileErrors;
import io.waystation.launcherapi.PendingSetup;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A node's home directory, which holds its mutable files: {@code etc}, {@code data}, {@code log}
 * and {@code plugins}.
 *
 * @param root the absolute path of the directory
 */
public record Home(Path root) {

    public static final String SETTINGS_FILE = "waystation.properties";
    private static final String CLIENT_KEYS_FILE = "client-keys";
    private static final String MEMBERSHIP_FILE = "cluster.membership";

    public Path etc() {
        return root.resolve("etc");
    }

    public Path data() {
        return root.resolve("data");
    }

    /** Returns the directory that contains one data directory per broker group. */
    public Path groups() {
        return data().resolve("groups");
    }

    public Path log() {
        return root.resolve("log");
    }

    public Path plugins() {
        return root.resolve("plugins");
    }

    /**
     * Returns the OSGi framework's storage directory. It is recreated at each start, so an
     * interrupted write cannot corrupt it.
     */
    public Path container() {
        return data().resolve("container");
    }

    public Path settings() {
        return etc().resolve(Home.SETTINGS_FILE);
    }

    /**
     * Returns the file in which the transport records the cluster's id and nodes. It is kept
     * outside {@code data}: in {@code etc}, or in the home directory itself if {@code etc} is
     * read-only.
     */
    public Path membership() {
        return (Files.isWritable(etc()) ? etc() : root).resolve(MEMBERSHIP_FILE);
    }

    /** Returns the second copy of the site configuration, which is kept outside {@code data}. */
    public Path siteConfiguration() {
        return membership().resolveSibling(SiteConfigurations.FILE);
    }

    /**
     * Returns the file with the client credentials that CLI commands use when run as the node's OS
     * user. The file does not exist until a client user has been created. It is outside {@code
     * data} once the client users are encrypted.
     */
    public Path clientKeys() {
        Path inData = data().resolve(CLIENT_KEYS_FILE);
        return Files.exists(inData) ? inData : outsideData(CLIENT_KEYS_FILE);
    }

    /** A command may be able to write to {@code etc} although the node cannot. */
    private Path outsideData(String name) {
        Path expected = KeyRing.outside(data(), name);
        return Files.notExists(expected) && Files.exists(root.resolve(name))
                ? root.resolve(name)
                : expected;
    }

    /** Returns {@link #clientKeys}, or what a node on a network has until a client user exists. */
    public Path commandKeys() {
        Path stored = clientKeys();
        return Files.exists(stored) ? stored : outsideData(ClientAccess.PROVISIONAL_KEYS);
    }

    /** Returns the file that exists until a set-up from the environment has succeeded. */
    public Path pendingSetup() {
        return root.resolve(PendingSetup.FILE);
    }

    /** Returns the file that captures the output of a node started in the background. */
    public Path output() {
        return log().resolve("output.log");
    }

    /**
     * Creates missing directories and default configuration files. Never modifies an existing file,
     * or a read-only {@code etc}.
     */
    public void create(Installation installation) {
        try {
            for (Path directory : List.of(etc(), log(), plugins())) {
                Files.createDirectories(directory);
            }
            createData();
            for (Path written : Stream.of(data(), log(), groups()).filter(Files::exists).toList()) {
                written.getFileSystem().provider().checkAccess(written, AccessMode.WRITE);
            }
            if (Files.isSameFile(root, installation.root()) || !Files.isWritable(etc())) {
                return;
            }
            try (Stream<Path> defaults = Files.list(installation.etc())) {
                for (Path source : defaults.filter(Files::isRegularFile).toList()) {
                    Path target = etc().resolve(source.getFileName());
                    if (!Files.exists(target)
                            && !target.endsWith(MEMBERSHIP_FILE)
                            && !target.getFileName().toString().startsWith(CLIENT_KEYS_FILE)
                            && !target.endsWith(ClusterSecret.FILE)
                            && !target.getFileName().toString().startsWith(KeyRing.FILE)
                            && !target.endsWith(SiteConfigurations.FILE)
                            && !target.endsWith(ClientCertificates.NODE_FILE)
                            && Stream.of(Marker.values())
                                    .noneMatch(marker -> marker.of(data()).equals(target))) {
                        Files.copy(source, target);
                    }
                }
            }
        } catch (IOException e) {
            throw new StartException(
                    "Cannot use the home " + root + ": " + FileErrors.describe(e), e);
        }
    }

    /**
     * Creates the data directory for its owner only, because it holds messages and secrets. An
     * unused one that is open to all users, such as a new volume, is restricted too. A used one
     * keeps its mode, on which an operator's tools may depend; the node raises an alarm instead.
     */
    public void createData() throws IOException {
        Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rwx------");
        Files.createDirectories(root);
        Files.createDirectories(data(), PosixFilePermissions.asFileAttribute(ownerOnly));
        if (Files.getPosixFilePermissions(data()).contains(PosixFilePermission.OTHERS_EXECUTE)) {
            try (Stream<Path> entries = Files.list(data())) {
                if (entries.allMatch(entry -> entry.endsWith("lost+found"))) {
                    Files.setPosixFilePermissions(data(), ownerOnly);
                }
            } catch (FileSystemException e) {
                // A volume may belong to another user. The node can use it, and raises the alarm.
            }
        }
    }

    /**
     * Checks that the current OS user can access this home directory, and throws if not. Without
     * access, a command cannot determine whether the node is running.
     *
     * @return this object
     */
    public Home requireAccess() {
        for (Path directory : List.of(root, data())) {
            if (Files.isDirectory(directory) && !Files.isExecutable(directory)) {
                throw new StartException(
                        directory
                                + ": permission denied; run the command with sudo or as the node's"
                                + " user");
            }
        }
        return this;
    }
}
