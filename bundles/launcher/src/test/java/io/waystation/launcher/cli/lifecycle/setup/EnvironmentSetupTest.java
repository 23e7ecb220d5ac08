package io.waystation.launcher.cli.lifecycle.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.node.SettingsGuard;
import io.waystation.launcherapi.PendingSetup.Protection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tests how environment variables change the settings file. */
final class EnvironmentSetupTest {
    private static final String[] IMAGE = {
        "DEFAULT_BIND_ADDRESS=0.0.0.0", "DEFAULT_ADVERTISED_ADDRESS=localhost"
    };

    private final Home home;

    EnvironmentSetupTest(@TempDir Path directory) {
        home = new Home(directory);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, ADMIN_PASSWORD=p",
        "NONE, ADMIN_PASSWORD=p TLS_MODE=disabled",
        "OTHER, ADMIN_PASSWORD=p TLS_MODE=enforcing",
        "OTHER, JOIN_TOKEN=t",
        "ACCESS_CONTROL, ADMIN_PASSWORD=p CLIENT_ACCESS_KEY=a CLIENT_SECRET_KEY=s"
    })
    void findsWhatTheSetUpProtectsTheNodeWith(Protection expected, String variables)
            throws IOException {
        Files.createDirectories(home.etc());
        Map<String, String> environment = new HashMap<>();
        for (String variable : variables.split(" ", -1)) {
            String[] parts = variable.split("=", 2);
            environment.put("WAYSTATION_" + parts[0], parts[1]);
        }

        assertEquals(expected, EnvironmentSetup.apply(home, environment).protection());
    }

    @Test
    void aRollbackStartsButAForgottenVariableWeakensNothing() throws IOException {
        Files.createDirectories(home.data());
        Files.writeString(home.data().resolve("cluster.properties"), "stage=MEMBER\n");
        Path trust = Files.createFile(home.root().resolve("ca.pem"));
        String nodes = "CLUSTER_NODES=node-1@127.0.0.1:1";
        String[] strict = {nodes, "TLS_MODE=enforcing", "TLS_TRUST=" + trust};
        assertEquals("enforcing " + trust, runningTls(strict));
        assertEquals("enforcing " + trust, runningTls(nodes));

        assertEquals("enforcing " + trust, runningTls(strict));
        Files.delete(trust);
        assertEquals("permissive ", runningTls(nodes, "TLS_MODE=permissive"));
    }

    private String runningTls(String... variables) throws IOException {
        start(variables);
        SettingsGuard guard = SettingsGuard.admit(new SettingsEditor(home, Map.of()));
        guard.recordStart();
        return guard.running().texts().get("tls.mode")
                + " "
                + guard.running().texts().get("tls.trust");
    }

    @Test
    void theLaterChangeWins() throws IOException {
        start("NODE_ZONE=east", "BROKER_DEFAULT_QUEUES=8");
        new SettingsEditor(home, Map.of()).applyWithoutFallback(Map.of("node.zone", "west"));
        start("NODE_ZONE=east", "BROKER_DEFAULTQUEUES=8");
        assertEquals("{broker.defaultQueues=8, node.zone=west}", written());

        start("NODE_ZONE=north", "BROKER_DEFAULT_QUEUES=");
        assertEquals("{node.zone=north}", written());

        Files.delete(home.settings());
        start("NODE_ZONE=north");
        assertEquals("{node.zone=north}", written());
    }

    @Test
    void passesTheAnswersOnWithoutStoringThem() throws IOException {
        Path file =
                Files.writeString(
                        home.root().resolve("secret"),
                        "a # \"password\"\r\n",
                        StandardCharsets.UTF_16);
        assertEquals(
                Map.of(
                        "WAYSTATION_ADMIN_PASSWORD",
                        "a # \"password\"",
                        "WAYSTATION_BROKER_STRATEGY",
                        "sync"),
                start(
                        "ADMIN_PASSWORD_FILE=" + file,
                        "BROKER_STRATEGY=sync",
                        "BACKUP_PASSPHRASE_FILE=/run/p",
                        "HOME=/h",
                        "SERVICE_HOST=192.0.2.1",
                        "SYSLOG_PORT=udp://192.0.2.1:514",
                        "SYSLOG_PORT_514_UDP_PROTO=udp",
                        "CONSOLE_PORT=tcp://192.0.2.1:8180"));
        assertEquals("{backup.passphraseFile=/run/p}", written());
    }

    @Test
    void theFileWinsOverADefault() throws IOException {
        Files.createDirectories(home.etc());
        Files.writeString(home.settings(), "advertised.address = mine\n");
        start(IMAGE);
        assertEquals("{advertised.address=mine, bind.address=0.0.0.0}", written());
    }

    @Test
    void aDefaultReplacesARemovedVariableAndThatOfAnEarlierImage() throws IOException {
        start("BIND_ADDRESS=0.0.0.0", "ADVERTISED_ADDRESS=n1");
        start(IMAGE);
        assertEquals("{advertised.address=localhost, bind.address=0.0.0.0}", written());
    }

    @Test
    void variablesOverrideAFileThatIsMountedReadOnly() throws Exception {
        Files.createDirectories(home.etc());
        String file = Files.writeString(home.settings(), "advertised.address = mine\n").toString();
        assumeTrue(run("mount", "--bind", "-o", "ro", file, file), "needs the right to mount");
        try {
            assertEquals(
                    Map.of("bind.address", "0.0.0.0", "node.zone", "east"),
                    apply(IMAGE[0], IMAGE[1], "NODE_ZONE=east").overrides());
            assertEquals("{advertised.address=mine}", written());
        } finally {
            assertTrue(run("umount", file));
        }
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).start().waitFor() == 0;
    }

    @Test
    void anInvalidVariableChangesNothing() throws IOException {
        assertRefused("NODE_ZOME=a", "did you mean WAYSTATION_NODE_ZONE?");
        assertRefused("BROKER_PORT=many", "WAYSTATION_BROKER_PORT: ");
        assertRefused("TLS_HOSTS=a\nnode.zone = b", "one line");
        assertRefused("NODEID=n2", "also sets node.id");
        assertRefused("CLUSTER_SECRET_FILE=" + home.root().resolve("absent"), "absent");
        Path empty = Files.writeString(home.root().resolve("secret"), "\n");
        assertRefused("CLUSTER_SECRET_FILE=" + empty, empty + " is empty");
        assertRefused("ADMIN_NAME=root", "requires admin.password");
        assertRefused("PUBLISHED_ADDRESS=mq:10911", "requires admin.password");
        assertRefused("CLIENT_ACCESS_KEY=shop", "require each other");
        assertRefused("BIND_ADDRESS=0.0.0.0", "needs advertised.address");
        assertEquals("{}", written());
    }

    private void assertRefused(String variable, String reason) {
        String message =
                assertThrows(ConfigurationException.class, () -> start("NODE_ID=n1", variable))
                        .getMessage();
        assertTrue(message.contains(reason), message);
    }

    private Map<String, String> start(String... variables) throws IOException {
        return apply(variables).answers();
    }

    private EnvironmentSetup.Rest apply(String... variables) throws IOException {
        return EnvironmentSetup.apply(
                home,
                Stream.of(variables)
                        .map(variable -> variable.split("=", 2))
                        .collect(
                                Collectors.toMap(
                                        parts -> "WAYSTATION_" + parts[0], parts -> parts[1])));
    }

    private String written() throws IOException {
        return SettingsFile.values(home.settings()).toString();
    }
}
