package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.Prerequisites;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A machine on which {@code docker} is Podman. It has its own network, mounts, processes and image
 * store, so closing it ends all its containers.
 */
final class Podman implements AutoCloseable {
    private static final String SET_UP =
            """
            rm -rf --one-file-system "$1"; mkdir -p "$1/bin"; cd "$1"
            # Podman's default limits are above the hard limits of some machines.
            cat > containers.conf <<END
            [containers]
            default_ulimits = ["nofile=16384:16384", "nproc=4096:4096"]
            [engine]
            runtime = "runc"
            cgroup_manager = "cgroupfs"
            events_logger = "file"
            [network]
            network_config_dir = "$1/networks"
            END
            cat > storage.conf <<END
            [storage]
            driver = "overlay"
            graphroot = "$1/storage"
            runroot = "/run/containers/storage"
            END
            cat > bin/docker <<END
            #!/bin/sh
            [ "\\$1" = compose ] && shift && exec $2 "\\$@"
            exec podman "\\$@"
            END
            chmod +x bin/docker
            """;

    /** Podman leaves health checks to systemd's timers, for which the loop stands in. */
    private static final String RUN =
            """
            ip link set lo up
            mount -t tmpfs none /run
            podman system service --time 0 unix:///run/podman.sock &
            until [ -S /run/podman.sock ]; do sleep 0.1; done
            while sleep 5; do
              for id in $(podman ps --quiet --filter health=starting); do podman healthcheck run $id || true; done
            done >&2 &
            echo ready
            cat
            """;

    private final Process machine;
    private final Shell shell;

    Podman(String name) throws Exception {
        Shell.HOST.require("podman runc iptables nsenter");
        Prerequisites.require(
                Files.exists(Path.of("/usr/lib/podman/aardvark-dns")),
                "Podman needs netavark and aardvark-dns");
        Path directory = Image.ALL.resolve("podman-" + name);
        Shell.HOST.run(
                SET_UP, directory, System.getenv().getOrDefault("COMPOSE", "docker-compose"));
        Shell configured =
                Shell.HOST.within(
                        "env",
                        "PATH=" + directory.resolve("bin") + ":" + System.getenv("PATH"),
                        "CONTAINERS_CONF=" + directory.resolve("containers.conf"),
                        "CONTAINERS_STORAGE_CONF=" + directory.resolve("storage.conf"),
                        "DOCKER_HOST=unix:///run/podman.sock");
        machine =
                new ProcessBuilder(
                                configured
                                        .within("unshare", "--net", "--pid", "--mount-proc")
                                        .within("--kill-child", "bash", "-euc", RUN)
                                        .prefix())
                        .redirectError(directory.resolve("podman.log").toFile())
                        .start();
        assertEquals("ready", machine.inputReader().readLine());
        long init = machine.children().findFirst().orElseThrow().pid();
        shell = configured.within("nsenter", "--net", "--pid", "--mount", "--target=" + init);
    }

    /** Runs a script on the machine; see {@link Shell#run}. */
    String run(String script, Object... arguments) throws IOException, InterruptedException {
        return shell.run(script, arguments);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        machine.getOutputStream().close();
        machine.waitFor();
    }
}
