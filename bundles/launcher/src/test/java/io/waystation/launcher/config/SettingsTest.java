package io.waystation.launcher.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Role;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;

class SettingsTest {

    private final Path file;

    SettingsTest(@TempDir Path directory) {
        file = directory.resolve("waystation.properties");
    }

    @Test
    void theCommandLineOverridesTheFileAndTheFileTheDefault() throws IOException {
        Settings settings =
                load("broker.port = 1\nnameserver.port=2\n", Map.of("broker.port", "3"));

        assertEquals(3, settings.port("broker.port"));
        assertEquals(2, settings.port("nameserver.port"));
        assertEquals(8180, settings.port("console.port"));
        assertEquals("-D broker.port=3", settings.source("broker.port"));
        assertEquals(file + ":2", settings.source("nameserver.port"));
    }

    @Test
    void ignoresCommentsBlankLinesAndPadding() throws IOException {
        Settings settings = load("# node.id = other\n\n   node.id  =   mine  \r\n", Map.of());

        assertEquals("mine", settings.text("node.id"));
    }

    @ParameterizedTest
    @CsvSource({
        "cluster.failureDetectionMs, waystation config set",
        "group.g1.minInSync, waystation config set",
        "minInSync, config set group.NAME.minInSync",
        "node.n1.drained, waystation config set"
    })
    void saysWhereAKeyOfTheWholeClusterBelongs(String key, String advice) throws IOException {
        String problem = problems(key + "=2\n", Map.of()).getFirst();
        assertTrue(problem.contains(advice), problem);
    }

    @Test
    void reportsAllErrorsWithLineNumbers() throws IOException {
        assertEquals(
                List.of(
                        file + ":1: invalid line, expected key = value",
                        file + ":4: node.id is already set in " + file + ":3",
                        file
                                + ":2: broker.port must be a port, 0 to 65535 (0 = choose a free"
                                + " one), not '65536'",
                        "-D no.such=1: unknown setting 'no.such'"),
                problems(
                        "nonsense\nbroker.port=65536\nnode.id=a\nnode.id=b\n",
                        Map.of("no.such", "1")));
    }

    @ParameterizedTest
    @CsvSource({
        "broker.port, -1",
        "broker.port, 10911x",
        "broker.port, ''",
        "node.id, ''",
        "node.id, a b",
        "node.id, ../x",
        "node.roles, ''",
        "node.roles, 'broker,cook'",
        "node.roles, 'broker,broker'",
        "bind.address, ''",
        "bind.address, a_b",
        "store.flush, always",
        "nameserver.list, hostonly",
        "nameserver.list, 'a:1,b:0'",
        "nameserver.list, 'a:1,:2'"
    })
    void rejectsInvalidValue(String key, String value) throws IOException {
        List<String> problems = problems("", Map.of(key, value));

        assertEquals(1, problems.size(), problems::toString);
        assertTrue(
                problems.getFirst()
                        .startsWith("-D " + key + "=" + value + ": " + key + " must be "),
                problems::toString);
    }

    @Test
    void acceptsListsWithCommasAndSemicolons() throws IOException {
        Settings settings =
                load(
                        "nameserver.list = a:1; 10.0.0.2:65535,[::1]:3\nnode.roles = broker\n",
                        Map.of());

        assertArrayEquals(
                new String[] {"a:1", "10.0.0.2:65535", "[::1]:3"},
                (String[]) settings.value("nameserver.list"));
        assertEquals(EnumSet.of(Role.BROKER), settings.roles());
    }

    @Test
    void wildcardBindAddressRequiresAdvertisedAddress() throws IOException {
        List<String> problems = problems("\nbind.address=0.0.0.0\n", Map.of());

        assertEquals(1, problems.size());
        assertTrue(
                problems.getFirst()
                        .startsWith(
                                file
                                        + ":2: bind.address=0.0.0.0 needs advertised.address,"
                                        + " because clients cannot connect to 0.0.0.0; write"
                                        + " advertised.address=<name or IP address by which clients"
                                        + " reach this machine>"),
                problems::toString);
        assertEquals(1, problems("bind.address=::\n", Map.of()).size());
        assertEquals(
                1, problems("bind.address=0.0.0.0\nadvertised.address=0.0.0.0\n", Map.of()).size());
        Settings valid =
                load("bind.address=0.0.0.0\nadvertised.address=mq.example.org\n", Map.of());
        assertEquals("mq.example.org", valid.advertisedAddress());
    }

    @Test
    void aKeyStoreNeedsItsPasswordFileAndInsecureContradictsIt() throws IOException {
        assertEquals(
                List.of(file + ":1: console.tls.keystore needs console.tls.passwordFile, too"),
                problems("console.tls.keystore=own.p12\n", Map.of()));
        assertEquals(
                List.of(file + ":1: console.tls.passwordFile needs console.tls.keystore, too"),
                problems("console.tls.passwordFile=etc/password\n", Map.of()));
        assertEquals(
                List.of(file + ":1: console.insecure=true contradicts console.tls=true"),
                problems("console.insecure=true\nconsole.tls=true\n", Map.of()));
        Settings valid =
                load(
                        "console.tls.keystore=own.p12\nconsole.tls.passwordFile=etc/password\n",
                        Map.of());
        assertEquals("own.p12", valid.text("console.tls.keystore"));
    }

    @Test
    void externalSettingsMustBeUsable() throws IOException {
        for (String settings :
                List.of(
                        "external.address=0.0.0.0",
                        "external.address=192.0.2.256",
                        "external.address=192.0.2",
                        "external.address=localhost:19876",
                        "external.brokerPort=20911",
                        "external.address=localhost\nexternal.brokerPort=20911\nbroker.port=0")) {
            List<String> problems = problems(settings, Map.of());
            assertEquals(1, problems.size(), settings);
            assertTrue(problems.getFirst().contains("external."), problems::toString);
        }
    }

    @Test
    void advertisedAddressDefaultsToBindAddress() throws IOException {
        Settings settings = load("bind.address=10.1.2.3\n", Map.of());

        assertEquals("10.1.2.3", settings.advertisedAddress());
    }

    @Test
    void explicitPortsMustDifferUnlessZero() throws IOException {
        assertEquals(
                List.of(
                        file
                                + ":2: nameserver.port and broker.port are both 7000; the ports"
                                + " must differ"),
                problems("nameserver.port=7000\nbroker.port=7000\n", Map.of()));
        // 10913 is the default of transport.port, which a standalone node does not open.
        load("nameserver.port=10913\nbroker.port=0\nconsole.port=0\n", Map.of());
    }

    @Test
    void rejectsMalformedNodeAndGroupLists() throws IOException {
        load(
                """
                cluster.nodes=n1@127.0.0.1:7001, n2@[::1]:7002
                broker.groups=g1@n1+n2,g2@n2
                controller.voters=n1
                """,
                Map.of());
        for (String bad :
                new String[] {
                    "cluster.nodes=127.0.0.1:7001",
                    "cluster.nodes=n1@127.0.0.1",
                    "broker.groups=g1",
                    "broker.groups=g1@n1+",
                    "controller.voters=n 1"
                }) {
            assertEquals(1, problems(bad + "\n", Map.of()).size(), bad);
        }
    }

    @Test
    void rejectsBinaryFile() throws IOException {
        Files.write(file, new byte[] {(byte) 0xff, (byte) 0xfe, 0});

        ConfigurationException refused =
                assertThrows(ConfigurationException.class, () -> Settings.load(file, Map.of()));
        assertEquals(file + ":1: not UTF-8 text; save the file as UTF-8", refused.getMessage());
    }

    private Settings load(String text, Map<String, String> overrides) throws IOException {
        Files.writeString(file, text, StandardCharsets.UTF_8);
        return Settings.load(file, overrides);
    }

    private List<String> problems(String text, Map<String, String> overrides) throws IOException {
        Files.writeString(file, text, StandardCharsets.UTF_8);
        return String.valueOf(
                        assertThrows(
                                        ConfigurationException.class,
                                        () -> Settings.load(file, overrides))
                                .getMessage())
                .lines()
                .toList();
    }
}
