package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.ContainerNetwork;
import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A machine with containers, which a test reaches through published ports. Volumes and logs stay in
 * {@code target/images}.
 */
final class ImageHost implements AutoCloseable {
    private final Path directory;
    private final ContainerNetwork network;
    private final List<ImageContainer> containers = new ArrayList<>();
    private @Nullable Process emulation;

    ImageHost(String test, String... names) throws Exception {
        directory = Image.ALL.resolve("run-" + test);
        Shell.HOST.run("rm -rf --one-file-system \"$1\"; mkdir -p \"$1\"", directory);
        network = new ContainerNetwork(directory, List.of(names));
        for (String name : names) {
            network.register(name);
        }
    }

    ContainerNetwork network() {
        return network;
    }

    Path volume(String name) {
        return directory.resolve(name);
    }

    ImageContainer start(Image image, String name, String... variables) throws IOException {
        List<String> prefix = new ArrayList<>(network.commandPrefix(name));
        // The network's user namespace has only root.
        prefix.remove("--user");
        if (emulation != null) {
            prefix.addAll(List.of("nsenter", "--user", "--target=" + emulation.pid()));
        }
        containers.add(
                new ImageContainer(
                        image, prefix, network.hostsFile(), volume(name), List.of(variables)));
        return containers.getLast();
    }

    /**
     * Lets later containers run arm64 programs. QEMU is registered only in a new user namespace.
     */
    void emulateArm64() throws Exception {
        emulation =
                new ProcessBuilder(
                                "unshare", "--user", "--mount", "sh", "-c", "echo ready; exec cat")
                        .start();
        assertEquals("ready", emulation.inputReader().readLine());
        Shell.HOST.run(
                "for map in uid_map gid_map; do echo 0 0 65536 > /proc/$1/$map; done",
                emulation.pid());
        Shell inside =
                Shell.HOST.within("nsenter", "--user", "--mount", "--target=" + emulation.pid());
        String error = inside.run("mount -t binfmt_misc none /mnt || true");
        Prerequisites.require(
                error.isEmpty(), "emulation needs binfmt_misc of Linux 6.7: " + error);
        inside.run("cat /usr/lib/binfmt.d/qemu-aarch64.conf > /mnt/register");
    }

    /** Sends with RocketMQ's client, from outside the containers. */
    static void send(String nameServers, String body) {
        try (RocketClient client = ClientVersion.V5_5_0.connect(nameServers);
                Producer producer = client.producer("outside")) {
            producer.send(Outgoing.of("greetings", body));
        }
    }

    /** Reads all messages from outside the containers. */
    static void assertStored(String nameServers, String... bodies) throws Exception {
        String output =
                Shell.HOST.run(
                        "JAVA_HOME=$1 \"$2/bin/waystation\" receive greetings --nameserver \"$3\""
                                + " --timeout 60",
                        System.getProperty("java.home"),
                        Locations.installation(),
                        nameServers);
        assertEquals(Stream.of(bodies).sorted().toList(), output.lines().sorted().toList());
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (network) {
            for (ImageContainer container : containers) {
                container.kill();
            }
        } finally {
            if (emulation != null) {
                emulation.destroy();
            }
        }
    }
}
