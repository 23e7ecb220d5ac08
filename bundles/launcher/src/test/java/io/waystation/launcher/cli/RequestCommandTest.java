package io.waystation.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.Main;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The requests that declared commands send. */
class RequestCommandTest {
    private static HttpServer server;
    private static ApiClient client;

    @BeforeAll
    static void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", RequestCommandTest::echo);
        server.start();
        client =
                ApiClient.withToken(
                        "http://127.0.0.1:" + server.getAddress().getPort(),
                        "token",
                        Duration.ofMinutes(1));
    }

    @AfterAll
    static void stop() {
        client.close();
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    retention delete a* | DELETE /topic-policies?pattern=a*
                    retention delete a --dry-run | DELETE /topic-policies?pattern=a&preview=true
                    retention delete a --yes | DELETE /topic-policies?acceptLoss=true&pattern=a
                    retention delete a --yes=false | DELETE /topic-policies?pattern=a
                    retention resume g --dry-run | GET /broker-groups/g/retention
                    retention resume g --yes | POST /broker-groups/g/retention/resume {}
                    broker-group elect-unclean g --dry-run | GET /broker-groups/g/unclean-election?node=
                    jms purge q --yes --dry-run | GET /jms/queues/q/purge?selector=
                    jms purge q --yes | POST /jms/queues/q/purge {"acceptLoss":true,"selector":""}
                    jms purge q --yes --permanent | POST /jms/queues/q/purge {"acceptLoss":true,"permanent":true,"selector":""}
                    quarantine remove 7@a --yes | DELETE /quarantine/-?acceptLoss=true&name=7%40a
                    dr unpair --force | GET /dr/unpair?force=true
                    dr unpair --yes --dry-run | GET /dr/unpair?force=false
                    dr unpair --yes | POST /dr/unpair {"force":false}
                    dr continue-alone --lost b --yes | POST /dr/continue-alone {"lostSite":"b"}
                    """)
    void previewsAndAcceptsALossOnlyAsTheFlagsSay(String command, String request) {
        assertEquals(request, send(command.split(" ", -1)));
    }

    @Test
    void sendsTheArgumentsOfGroupsAndComputedFields() {
        assertEquals("GET /traces/t?id=&key=k", send("message", "trace", "t", "--key", "k"));
        assertEquals(
                "DELETE /quotas?kind=SEND&name=shop&topic=t",
                send("rate-limit", "delete", "t", "--sender", "shop"));
    }

    @Test
    void sendsTheContentOfAFileAndNotItsName(@TempDir Path directory) throws IOException {
        String file = Files.writeString(directory.resolve("file"), "first\nsecond").toString();

        assertEquals(
                "POST /secrets/unlock {\"passphrase\":\"first\"}",
                send("secrets", "unlock", "--passphrase-file", file));
        assertEquals(
                "POST /client-certificates/authorities first\nsecond",
                send("client-certificate", "add-ca", file));
    }

    private static String send(String... arguments) {
        return new CommandLine(new Main())
                .parseArgs(arguments)
                .asCommandLineList()
                .getLast()
                .<RequestCommand>getCommand()
                .send(client)
                .asText();
    }

    /** Responds with the request, as a JSON string. */
    private static void echo(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request =
                    String.join(
                            " ",
                            exchange.getRequestMethod(),
                            exchange.getRequestURI().toString().substring("/api/v1".length()),
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8));
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(new ObjectMapper().writeValueAsBytes(request.strip()));
        }
    }
}
