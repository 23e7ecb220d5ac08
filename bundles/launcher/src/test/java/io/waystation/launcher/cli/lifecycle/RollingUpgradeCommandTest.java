package io.waystation.launcher.cli.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.Main;
import io.waystation.launcher.home.StartException;
import io.waystation.spi.cluster.FeatureLevel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tests from which clusters a rolling upgrade starts. */
final class RollingUpgradeCommandTest {
    private static final String STATUS = "GET /api/v1/cluster";
    private static final String PREVIEW = "GET /api/v1/cluster/upgrade";

    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer node;

    RollingUpgradeCommandTest() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", this::respond);
        node.start();
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    @ParameterizedTest
    @CsvSource({
        "5, 5, --all, node n2 runs an earlier release",
        "5, 5, --dry-run, node n2 runs an earlier release",
        "5, 6, --all, this cluster is at feature level 5",
        "2, 6, --dry-run, this cluster is at feature level 2"
    })
    void refusesAnOlderClusterWithBothWaysForward(
            int level, int supported, String option, String cause) {
        setStatus(level, supported);
        assertRefused(cause, option);
    }

    @Test
    void refusesTheReleaseThatHasNoFeatureLevels() {
        assertRefused("this cluster runs an earlier release", "--all");
    }

    @Test
    void previewsTheUpgradeOfTheLastReleaseOnceItIsFinalized() {
        setStatus(6, 6);
        responses.put("GET /api/v1/cluster-plugins", "{'plugins':[]}");
        responses.put(PREVIEW, "{'nodes':[],'problems':['n3 is down.']}");

        assertEquals(
                "n3 is down.",
                assertThrows(StartException.class, () -> upgrade("--dry-run")).getMessage());
    }

    private void setStatus(int level, int supportedByOther) {
        responses.put(
                STATUS,
                """
                {'featureLevel':%d,'supportedLevel':6,'choices':[],'nodes':[
                  {'node':'n1','reachable':true,'supportedLevel':6},
                  {'node':'n2','reachable':true,'supportedLevel':%d},
                  {'node':'n3','reachable':false,'supportedLevel':0}]}
                """
                        .formatted(level, supportedByOther));
    }

    private void assertRefused(String cause, String option) {
        String message =
                String.valueOf(
                        assertThrows(StartException.class, () -> upgrade(option)).getMessage());
        assertTrue(message.endsWith(cause + ". " + FeatureLevel.WAYS_FORWARD), message);
        assertEquals(
                List.of(STATUS),
                requests.stream().filter(each -> each.contains("/cluster")).toList());
    }

    private void upgrade(String option) {
        RollingUpgradeCommand command =
                new CommandLine(new Main())
                        .parseArgs("cluster", "upgrade", option)
                        .asCommandLineList()
                        .getLast()
                        .getCommand();
        String url = "http://127.0.0.1:" + node.getAddress().getPort();
        try (ApiClient client = ApiClient.withToken(url, "token", Duration.ofMinutes(1))) {
            command.run(client);
        }
    }

    private void respond(HttpExchange exchange) throws IOException {
        String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
        requests.add(request);
        byte[] body =
                responses
                        .getOrDefault(request, "{}")
                        .replace('\'', '"')
                        .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(responses.containsKey(request) ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
