package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs an image as its configuration tells an engine to: with its entry point, environment, user,
 * volume, health check and stop signal. It has its own processes and mounts, and a read-only root.
 */
final class ImageContainer {
    private static final String MOUNT_AND_RUN =
            """
            root=$1
            [ -d "$2" ] || cp -a "$root$3" "$2"
            mount --bind -o ro "$root" "$root"
            mount --bind "$2" "$root$3"
            mount --bind "$4" "$root/etc/hosts"
            mount -t proc proc "$root/proc"
            mount --rbind /sys "$root/sys"
            mount -t tmpfs -o noexec tmpfs "$root/tmp"
            mount -t tmpfs -o mode=755 tmpfs "$root/dev"
            for device in null zero random urandom; do
              touch "$root/dev/$device"
              mount --bind /dev/$device "$root/dev/$device"
            done
            hostname "$5"
            shift 5
            exec "$@"
            """;

    private final Image image;
    private final List<String> asUser = new ArrayList<>(List.of("env", "-i"));
    private final Path output;
    private final Path errors;
    private final Process process;

    /**
     * Starts a container.
     *
     * @param prefix the command that enters its network
     * @param volume a directory with the container's name, which is created from the image if it is
     *     missing
     */
    ImageContainer(
            Image image, List<String> prefix, Path hosts, Path volume, List<String> variables)
            throws IOException {
        this.image = image;
        String name = volume.getFileName().toString();
        output = Files.createTempFile(volume.getParent(), name + "-", ".log");
        errors = Path.of(output + ".errors");
        String[] user = image.config().path("User").asText().split(":", 2);
        asUser.addAll(image.list("/Env"));
        asUser.addAll(variables);
        asUser.addAll(
                List.of(
                        "unshare",
                        "--root=" + image.root(),
                        "--wd=" + image.config().path("WorkingDir").asText(),
                        "--setuid=" + user[0],
                        "--setgid=" + user[1]));
        List<String> command = new ArrayList<>(prefix);
        // A change of user cancels --kill-child, so an outer namespace ends the container.
        command.addAll(
                List.of(
                        "setsid unshare --pid --kill-child unshare --pid --fork --mount --uts sh -ec"
                                .split(" ")));
        command.addAll(
                List.of(
                        MOUNT_AND_RUN,
                        "sh",
                        image.root().toString(),
                        volume.toString(),
                        image.volume(),
                        hosts.toString(),
                        name));
        command.addAll(asUser);
        command.addAll(image.list("/Entrypoint"));
        command.addAll(image.list("/Cmd"));
        process =
                new ProcessBuilder(command)
                        .redirectOutput(output.toFile())
                        .redirectError(errors.toFile())
                        .start();
    }

    String output() throws IOException {
        return Files.readString(output);
    }

    String errors() throws IOException {
        return Files.readString(errors);
    }

    void awaitReady() {
        await("READY", () -> output().contains("\nREADY "));
    }

    void awaitHealthy() {
        awaitReady();
        await("the health check", () -> health().equals("UP"));
    }

    void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what + "; see " + output)
                .atMost(Duration.ofMinutes(6))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(3))
                .failFast("The container has exited; see " + errors, () -> !process.isAlive())
                .until(condition);
    }

    /** Returns the health check's output, followed by its exit code if it fails. */
    String health() throws Exception {
        List<String> test = image.list("/Healthcheck/Test");
        assertEquals("CMD", test.getFirst());
        return exec(String.join(" ", test.subList(1, test.size())) + " || echo exit $?");
    }

    /** Runs a script, which must succeed, as {@code docker exec} does. */
    String exec(String script) throws Exception {
        return Shell.HOST.run(
                "nsenter --all --target=" + init() + " \"$@\"",
                Stream.concat(asUser.stream(), Stream.of("sh", "-ec", script)).toArray());
    }

    void stopCleanly() throws Exception {
        Shell.HOST.run("kill -s $1 $2", image.config().path("StopSignal").asText(), init());
        assertEquals(0, awaitExit(), errors());
        assertTrue(output().contains(" - Stopped\n"), output.toString());
    }

    int awaitExit() throws InterruptedException {
        assertTrue(process.waitFor(90, TimeUnit.SECONDS), "still running; see " + output);
        return process.exitValue();
    }

    /** Kills all processes, and returns once they have ended. */
    void kill() throws InterruptedException {
        process.children().forEach(ProcessHandle::destroyForcibly);
        awaitExit();
    }

    private long init() {
        return process.children().flatMap(ProcessHandle::children).findFirst().orElseThrow().pid();
    }
}
