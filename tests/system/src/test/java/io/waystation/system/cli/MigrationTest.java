package io.waystation.system.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.DedicatedServer;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerSettings;
import io.waystation.wire.Credentials;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Imports a RocketMQ installation into a real node, as {@code
 * docs/tasks/migrate-rocketmq.md#import-only-the-configuration} describes.
 */
@Tag("full")
@Tag("node")
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class MigrationTest {

    private static final String PASSWORD = "correct horse 7";
    private static final String SAMPLE =
            Locations.root().resolve("bundles/launcher/src/test/resources/rocketmq").toString();

    private final int consolePort = FreePorts.allocate(1);
    private final DedicatedServer server =
            new DedicatedServer(
                    ServerSettings.defaults().with(List.of("console.port=" + consolePort)));

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void importedUsersTopicsGroupsAndSettingsTakeEffect() throws Exception {
        Path home = server.get().directory();
        run(0, "admin.password = " + PASSWORD, "setup", "--file=-");
        run(0, "", "group", "create", "Audit", "--retries=2");
        run(2, "", "import", "rocketmq", SAMPLE);

        assertContains(
                asAdministrator("import", "rocketmq", SAMPLE),
                "kept group Audit exists with 2 retries");
        assertContains(asAdministrator("import", "rocketmq", SAMPLE), "kept user checkout");
        asAdministrator("client-user", "access-control", "on");
        server.get().killAndRestart();

        assertEquals("TOPIC\nOrders\nPrices\n", run(0, "", "topic", "list"));
        assertContains(run(0, "", "group", "list"), "Audit 0 2\nBilling 0 5");
        String keys =
                "--keys="
                        + Files.writeString(
                                home.resolve("keys"),
                                new Credentials("checkout", "hidden#1:'x'").text());
        byte[] noise = new byte[6 << 20];
        new Random(1).nextBytes(noise);
        String body = Base64.getEncoder().encodeToString(noise);
        run(0, body, "send", "Orders", keys);
        run(1, "text", "send", "Other", keys);
        assertTrue(
                run(0, "", "receive", "Orders", "--group=Billing", "--count=1", "--wait=60", keys)
                        .strip()
                        .equals(body),
                "the 8 MiB message");
    }

    private String asAdministrator(String... command) throws Exception {
        return run(
                0, "", with(command, "--console=http://127.0.0.1:" + consolePort, "--user=admin"));
    }

    private String run(int exitCode, String input, String... command) throws Exception {
        CommandLine.Outcome outcome =
                CommandLine.run(
                        Map.of("WAYSTATION_PASSWORD", PASSWORD),
                        input,
                        with(command, "--home=" + server.get().directory(), "--timeout=120"));
        assertEquals(exitCode, outcome.code(), outcome::toString);
        return outcome.out().replaceAll(" +", " ");
    }

    private static String[] with(String[] command, String... options) {
        return Stream.concat(Stream.of(command), Stream.of(options)).toArray(String[]::new);
    }

    private static void assertContains(String output, String expected) {
        assertTrue(output.contains(expected), output);
    }
}
