package io.waystation.system.packaging;

import io.waystation.system.server.Locations;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A systemd-nspawn container with a fresh Debian installation. It has no Java and no network
 * access.
 */
final class DebianContainer {
    private static final Path BASE = Locations.root().resolve("tests/system/target/debian");

    private final Process nspawn;
    private final Path root;

    /**
     * Boots the container.
     *
     * @param packages the directory that is mounted read-only at {@code /packages}
     */
    DebianContainer(Path directory, Path packages) throws IOException, InterruptedException {
        root = directory.resolve("waystation-test");
        Shell.HOST.run(
                """
                if [ ! -d "$1" ]; then
                  rm -rf --one-file-system "$1.new"
                  unshare --mount debootstrap --variant=minbase \\
                    --include=systemd,systemd-sysv,dbus,sudo,iproute2,rpm,libnss-myhostname bookworm "$1.new"
                  mv "$1.new" "$1"
                fi
                cp -a "$1" "$2"
                """,
                BASE,
                root);
        nspawn =
                new ProcessBuilder(
                                "systemd-nspawn",
                                "--boot",
                                "--register=no",
                                "--keep-unit",
                                "--private-network",
                                "--link-journal=no",
                                "--directory=" + root,
                                "--bind-ro=" + packages + ":/packages")
                        .redirectErrorStream(true)
                        .redirectOutput(BASE.resolveSibling("nspawn.log").toFile())
                        .start();
    }

    /**
     * Waits until the container has booted, and returns a root shell whose working directory is
     * {@code /packages}.
     */
    Shell awaitShell() {
        long init =
                Awaitility.await("the container's boot; see target/nspawn.log")
                        .atMost(Duration.ofMinutes(2))
                        .failFast(() -> !nspawn.isAlive())
                        .until(
                                () -> nspawn.children().filter(this::isBootedInit).findFirst(),
                                Optional::isPresent)
                        .orElseThrow()
                        .pid();
        return Shell.HOST.within(
                "nsenter",
                "--target=" + init,
                "--all",
                "--root",
                "env",
                "-i",
                "--chdir=/packages",
                "HOME=/root",
                "PATH=/usr/sbin:/usr/bin");
    }

    private boolean isBootedInit(ProcessHandle process) {
        Path itsRoot = Path.of("/proc/" + process.pid() + "/root");
        try {
            return Files.isSameFile(itsRoot, root)
                    && Files.exists(itsRoot.resolve("run/dbus/system_bus_socket"));
        } catch (IOException ended) {
            return false;
        }
    }

    /**
     * Kills the init process, which ends every process in the container, and deletes its root
     * directory.
     */
    void kill() throws IOException, InterruptedException {
        nspawn.children().forEach(ProcessHandle::destroyForcibly);
        nspawn.waitFor();
        // Delete the directory here, because JUnit's own cleanup would warn about every absolute
        // symbolic link in it.
        Shell.HOST.run("rm -rf --one-file-system \"$1\"", root);
    }
}
