package io.waystation.system.packaging;

import static io.waystation.system.packaging.InstallGuide.block;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.packaging.Stranger.Outcome;
import io.waystation.system.server.Locations;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Installs a node with all optional plugins in each way that the manual shows, and lets a {@link
 * Stranger} try every port on which that node listens.
 */
@Tag("full")
@Tag("cluster")
final class ClosedNodeTest {
    private static final String PASSWORD = "choose a password";
    private static final String STRANGER = "stranger";
    private static final List<String> HOSTS = List.of("host1", "host2", "host3");
    private static final List<String> CLIENT_PORTS =
            List.of("9876", "10909", "10911", "8081", "8090", "61616", "5672", "61613");

    /**
     * Accepts the wizard's proposals in a browser on the node's host, by the WebDriver protocol.
     */
    private static final String WIZARD =
            """
            timeout 300 chromedriver --port=9515 > /dev/null 2>&1 &
            call() { curl -sS --fail-with-body --noproxy '*' --retry 30 --retry-connrefused "127.0.0.1:9515/$1" -d "$2"; }
            trap 'call shutdown {}' EXIT
            session=session/$(call session '{"capabilities": {"alwaysMatch": {"timeouts": {"implicit": 120000},
              "goog:chromeOptions": {"args": ["--headless=new", "--no-sandbox", "--no-proxy-server", "--disable-background-networking"]}}}}' |
              sed 's/.*"sessionId":"\\([^"]*\\).*/\\1/')
            see() { call $session/element '{"using": "css selector", "value": "'"$1"'"}' | cut -d '"' -f 6; }
            click() { call $session/element/$(see "$1")/click {}; }
            # The keys are Control+A before the text, and Tab after it.
            enter() { call $session/element/$(see "$1 input")/value '{"text": "\\uE009a\\uE000'"$2"'\\uE004"}'; }
            call $session/url '{"url": "http://127.0.0.1:8180"}'
            enter '#code' "$(waystation setup-code)"; enter '#name' admin
            enter '#password' 'choose a password'; enter '#again' 'choose a password'; click '#submit'
            enter '#node-name' n1; click '#next'
            enter '#node-address' host1; click '#next'
            see '#strategy'; click '#next'
            see '#first-keys'; click '#next'
            timeout 200 sh -c 'until grep -q ^READY.*host1 host1.out; do sleep 1; done'
            """;

    @AutoClose private Pods pods;

    @BeforeEach
    void createNetwork() throws Exception {
        pods = new Pods(List.of("host1", "host2", "host3", "n1", "n2", "n3", STRANGER));
    }

    @Test
    void packageListensOnlyOnLoopbackUntilTheSetUpProtectsIt() throws Exception {
        run("host1", "");
        pods.await(() -> pods.areHealthy(List.of("host1")));
        assertEquals(List.of(), ports("host1"));

        pods.exec(
                "host1",
                "printf 'admin.password = short\\nadvertised.address = host1\\n'"
                        + " | waystation setup --file - 2>&1 | grep 'A password must'");
        assertContains("disabled", pods.exec("host1", "waystation tls status"));

        assertContains("application.keys", asManualShows("host1", "found"));
        assertProtected("host1");
        asManualShows("host1", "first-keys");
        asManualShows(STRANGER, "first-client");

        String keys = Files.readString(pods.home("host1").resolve("application.keys"));
        assertContains("unchanged", asManualShows("host1", "found"));
        assertEquals(keys, Files.readString(pods.home("host1").resolve("application.keys")));
        assertFalse(check("host1").matches("(?s).*(anonymous|plaintext).*"));
    }

    @Test
    void wizardRequiresKeysAndEnforcesTls() throws Exception {
        Shell.HOST.require("chromium chromedriver");
        run("host1", "");
        pods.await(() -> pods.areHealthy(List.of("host1")));

        pods.exec("host1", WIZARD);

        assertProtected("host1");
    }

    @Test
    void portOfTheSiteLinkAdmitsNobody() throws Exception {
        run("host1", "");
        asManualShows("host1", "found");
        pods.exec(
                "host1",
                "WAYSTATION_PASSWORD='%s' waystation dr pair --site east --mirror west --user admin"
                        .formatted(PASSWORD));
        pods.await(() -> ports("host1").contains("10900"));

        assertProtected("host1");
    }

    @Test
    void nodeThatHasLostItsDataStaysProtected() throws Exception {
        run("host1", "bind.address = 0.0.0.0\nadvertised.address = host1\n");
        String setUp = "echo 'admin.password = %s' | waystation setup --file -".formatted(PASSWORD);
        pods.exec("host1", setUp);
        pods.kill("host1");
        pods.exec("host1", "rm -r host1/data");
        pods.start("host1", Map.of(), List.of("waystation", "run"));

        pods.exec("host1", setUp);
        pods.exec(
                "host1",
                "WAYSTATION_PASSWORD='%s' waystation client-user create shop --user admin"
                        .formatted(PASSWORD));

        assertProtected("host1");
    }

    @Test
    void joiningNodeAdoptsTheProtection() throws Exception {
        run("host1", "");
        run("host2", "");
        asManualShows("host1", "found");
        asManualShows("host2", "join");
        pods.await(() -> pods.areHealthy(List.of("host2")));
        pods.exec("host2", "waystation broker-group add-replica broker-a n2");

        assertProtected("host2");
    }

    @Test
    void settingsFilesLeaveAClusterClosedUntilTheSetUp() throws Exception {
        for (int n = 1; n <= 3; n++) {
            run("host" + n, block("cluster-settings").replaceAll("(?m)= (n|host)1$", "= $1" + n));
        }
        pods.await(() -> check("host2").contains("Survives the loss of any node: yes"));
        assertContains("nobody has chosen", check("host2"));
        pods.exec("host2", "waystation send greetings hello");
        assertClosed("host1");
        String local =
                pods.exec(
                        "host1",
                        "waystation send greetings x --nameserver 127.0.0.1:9876 2>&1 || true");
        assertContains("access-control on", local);
        assertContains("access.anonymous", local);
        assertContains(
                "refuses clients", pods.exec(STRANGER, "curl -sk https://host1:8180/health/ready"));

        asManualShows("host1", "protect");
        pods.await(() -> pods.areHealthy(HOSTS));
        asManualShows("host1", "first-keys");
        asManualShows(STRANGER, "first-client");
    }

    @Test
    void imageCreatesKeysAndEnforcesTls() throws Exception {
        runImage(
                "host1",
                Map.of(
                        "WAYSTATION_ADMIN_PASSWORD",
                        PASSWORD,
                        "WAYSTATION_ADVERTISED_ADDRESS",
                        "host1"));
        pods.await(() -> pods.areHealthy(List.of("host1")));

        assertProtected("host1");
        asManualShows("host1", "first-keys");
        asManualShows(STRANGER, "first-client");
        String secretKey =
                Files.readAllLines(pods.home("host1").resolve("application.keys")).getLast();
        assertFalse(pods.output("host1").contains(secretKey.replaceAll(".* ", "")));
    }

    @Test
    void composeFileRequiresKeysAndEnforcesTls() throws Exception {
        String file =
                Files.readString(
                        Locations.root().resolve("installer/src/package/image/compose.yaml"));
        Map<String, String> shared = new HashMap<>();
        Pattern.compile("(?m)^  (WAYSTATION_\\w+): (.*)$")
                .matcher(file)
                .results()
                .forEach(each ->
                        shared.put(
                                each.group(1),
                                each.group(2).replaceAll("^\\$.*", "from-the-env-file")));
        List<String> names = List.of("n1", "n2", "n3");
        for (String name : names) {
            Map<String, String> variables = new HashMap<>(shared);
            variables.put("WAYSTATION_NODE_ID", name);
            variables.put("WAYSTATION_ADVERTISED_ADDRESS", name);
            variables.remove("WAYSTATION_EXTERNAL_ADDRESS");
            runImage(name, variables);
        }
        pods.await(() -> pods.areHealthy(names));

        assertProtected("n2");
    }

    @Test
    void importOfAnAclTurnsAccessControlOn() throws Exception {
        run("host1", "bind.address = 0.0.0.0\nadvertised.address = host1\n");
        pods.await(() ->
                Files.exists(pods.home("host1").resolve("data/setup-code"))
                        && ports("host1").contains("8180"));
        pods.exec(
                "host1",
                """
                curl -sfk --retry 60 --retry-all-errors --retry-delay 1 https://host1:8180/api/v1/set-up \\
                  -d '{"code": "'$(cat host1/data/setup-code)'", "name": "admin", "password": "%s"}'
                cp -r %s rocketmq
                echo aclEnable=true > acl.conf
                WAYSTATION_PASSWORD='%1$s' waystation import rocketmq rocketmq acl.conf --user admin
                """
                        .formatted(
                                PASSWORD,
                                Locations.root()
                                        .resolve("bundles/launcher/src/test/resources/rocketmq")));

        assertClosed("host1");
        assertContains(
                "has no access key",
                pods.exec(
                        STRANGER, "waystation send Orders x --nameserver host1:9876 2>&1 || true"));
    }

    /** Also shows that the stranger's attempts are valid. */
    @Test
    void twoSettingsAdmitAnyoneInPlaintext() throws Exception {
        runImage(
                "host1",
                Map.of(
                        "WAYSTATION_ADMIN_PASSWORD", PASSWORD,
                        "WAYSTATION_ADVERTISED_ADDRESS", "host1",
                        "WAYSTATION_ACCESS_ANONYMOUS", "true",
                        "WAYSTATION_TLS_MODE", "disabled"));
        pods.await(() -> pods.areHealthy(List.of("host1")));

        Attempts attempts = attempt("host1");
        assertEquals(
                attempts.of(CLIENT_PORTS),
                attempts.with(Outcome.ADMITTED, "plain"),
                attempts.output());
        assertContains("Access is anonymous", check("host1"));
        assertContains("accept plaintext", check("host1"));
    }

    private void assertProtected(String host) throws Exception {
        attempt(host).assertProtected(CLIENT_PORTS);
    }

    private void assertClosed(String host) throws Exception {
        attempt(host).assertClosed(CLIENT_PORTS);
    }

    private Attempts attempt(String host) throws Exception {
        pods.await(() -> ports(host).containsAll(CLIENT_PORTS));
        pods.exec(
                host,
                "waystation send greetings hello --timeout 120; waystation tls ca > ca.pem || :");
        Attempts attempts = new Attempts(pods.exec(STRANGER, Attempts.script(host, ports(host))));
        assertTrue(attempts.of(CLIENT_PORTS).size() > CLIENT_PORTS.size(), attempts.output());
        return attempts;
    }

    /** Returns the ports on which a host listens beyond loopback. */
    private List<String> ports(String host) throws Exception {
        return pods.exec(
                        host,
                        "ss -Hltn | awk '$4 !~ /127\\.0\\.0\\.1|\\[::1\\]/ { sub(/.*:/, \"\", $4);"
                                + " print $4 }'")
                .lines()
                .toList();
    }

    private String check(String host) throws Exception {
        return pods.exec(host, "waystation cluster check 2>&1 || true");
    }

    /** Runs a block of the manual, for a home that is not the package's. */
    private String asManualShows(String host, String name) throws Exception {
        return pods.exec(
                host,
                block(name)
                        .replace("sudo ", "")
                        .replace("/var/lib/waystation", "$WAYSTATION_HOME"));
    }

    private void run(String host, String settings) throws Exception {
        addPlugins(host);
        Path etc = Files.createDirectories(pods.home(host).resolve("etc"));
        Files.writeString(etc.resolve("waystation.properties"), settings);
        pods.start(host, Map.of(), List.of("waystation", "run"));
    }

    private void runImage(String host, Map<String, String> variables) throws Exception {
        addPlugins(host);
        pods.startNode(host, variables, Map.of());
    }

    private void addPlugins(String host) throws Exception {
        pods.exec(
                host,
                "mkdir -p $WAYSTATION_HOME/plugins; cp %s/optional-plugins/*.jar $WAYSTATION_HOME/plugins"
                        .formatted(Locations.installation()));
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
