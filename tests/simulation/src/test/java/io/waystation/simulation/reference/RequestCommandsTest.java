package io.waystation.simulation.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.Main;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.management.api.ApiRequest;
import io.waystation.management.api.HttpApi;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.embedded.OptionalBundles;
import io.waystation.simulation.site.SiteNodes;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the declared commands against the API of a running node. */
final class RequestCommandsTest {
    private static final String SCHEMA = "/content/application~1json/schema";

    private static SiteNodes nodes;
    private static HttpServer server;
    private static ApiClient client;
    private static JsonNode document;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        nodes = new SiteNodes(directory);
        nodes.startStandalone("a1");
        NodeApi administrator = nodes.administrator("a1");
        OptionalBundles.installAll(administrator);
        document = administrator.get("/openapi.json");
        JsonNode token =
                administrator.post("/tokens", Map.of("name", "cli", "role", "administrator"));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", RequestCommandsTest::serve);
        server.start();
        client =
                ApiClient.withToken(
                        "http://127.0.0.1:" + server.getAddress().getPort(),
                        token.path("token").asText(),
                        Duration.ofMinutes(1));
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        server.stop(0);
        nodes.close();
    }

    @TestFactory
    Stream<DynamicTest> declarationsMatchTheOpenApiDocument() {
        return commands(new CommandLine(new Main()))
                .filter(line -> line.getCommand() instanceof RequestCommand)
                .map(line ->
                        DynamicTest.dynamicTest(
                                line.getCommandSpec().qualifiedName(), () -> check(line)));
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void forwardsArgumentsAndPrintsTheResponse() throws Exception {
        nodes.await("the master", () -> nodes.api("a1").get("/jms/queues").isArray());
        for (String queue : List.of("orders", "eu/orders")) {
            assertTrue(run("jms", "put", queue, "messagesMax=77").contains(" 77 "));
            assertTrue(run("jms", "send", queue, "first", "--property", "k=a&b").startsWith("ID"));
            assertTrue(run("jms", "browse", queue, "--selector", "k = 'a&b'").contains("first"));
            assertEquals("[]", run("jms", "browse", queue, "--selector", "k = 'a'", "--json"));
            assertFalse(run("jms", "list", "--topic").contains(queue));
            assertTrue(run("jms", "list").contains(queue));
            assertEquals("MESSAGES\n1", run("jms", "purge", queue, "--yes"));
            assertEquals("", run("jms", "delete", queue, "--yes"));
            assertThrows(ApiException.class, () -> run("jms", "show", queue));
        }
    }

    @Test
    void theListOfTokensShowsAllTheirRoles() {
        run("role", "put", "shop", "--topics", "orders");
        run("token", "create", "ci", "--limited-roles", "shop");
        run("token", "create", "staff", "--role", "viewer", "--limited-roles", "shop");
        assertEquals(
                List.of("ROLE", "shop", "ADMINISTRATOR", "VIEWER+shop"),
                run("token", "list").lines().map(line -> line.split(" +", -1)[1]).toList());
    }

    @Test
    void aDryRunIsNotAChange() {
        assertThrows(ApiException.class, () -> run("voter", "add", "previewed", "--dry-run"));
        assertThrows(ApiException.class, () -> run("voter", "add", "attempted"));

        String audit = client.get("/audit").toString();
        assertTrue(audit.contains("attempted") && !audit.contains("previewed"), audit);
    }

    private static Stream<CommandLine> commands(CommandLine parent) {
        return Stream.concat(
                Stream.of(parent),
                parent.getSubcommands().values().stream().flatMap(RequestCommandsTest::commands));
    }

    private static void check(CommandLine line) {
        give(line, "--yes");
        checkRequest(line.getCommand());
        if (give(line, "--dry-run")) {
            assertTrue(line.<RequestCommand>getCommand().isPreview(), "--dry-run has no effect");
            checkRequest(line.getCommand());
        }
    }

    /** Sets a flag, and returns whether the command has it. */
    private static boolean give(CommandLine line, String flag) {
        OptionSpec option = line.getCommandSpec().findOption(flag);
        if (option != null) {
            option.setValue(true);
        }
        return option != null;
    }

    private static void checkRequest(RequestCommand command) {
        String[] route = command.route().split(" ", 2);
        JsonNode operation =
                document.path("paths").path(route[1]).path(route[0].toLowerCase(Locale.ROOT));
        checkArguments(command, operation);
        checkOutput(command.getClass().getAnnotation(Request.class), command.columns(), operation);
    }

    private static void checkArguments(RequestCommand command, JsonNode operation) {
        assertTrue(operation.isObject(), "the API has no such route");
        JsonNode body = resolve(operation.at("/requestBody" + SCHEMA));
        Set<String> known = properties(body);
        Set<String> required = new TreeSet<>();
        body.path("required").forEach(name -> required.add(name.asText()));
        for (JsonNode parameter : operation.path("parameters")) {
            known.add(parameter.path("name").asText());
            if (parameter.path("required").asBoolean()) {
                required.add(parameter.path("name").asText());
            }
        }
        Set<String> sent = command.sentNames();
        assertTrue(known.containsAll(sent), "sends " + sent + ", but the API knows " + known);
        assertTrue(sent.containsAll(required), "sends " + sent + ", but the API needs " + required);
    }

    private static void checkOutput(Request request, String[] columns, JsonNode operation) {
        JsonNode rows = resolve(operation.at("/responses/200" + SCHEMA));
        if (!request.rows().isEmpty()) {
            rows = resolve(rows.path("properties").path(request.rows()));
        }
        Set<String> known = properties(rows.has("items") ? resolve(rows.path("items")) : rows);
        List<String> shown = request.text().isEmpty() ? List.of(columns) : List.of(request.text());
        assertTrue(known.containsAll(shown), "prints " + shown + ", but the API returns " + known);
    }

    private static JsonNode resolve(JsonNode schema) {
        return schema.has("$ref") ? document.at(schema.path("$ref").asText().substring(1)) : schema;
    }

    private static Set<String> properties(JsonNode schema) {
        Set<String> names = new TreeSet<>();
        schema.path("properties").fieldNames().forEachRemaining(names::add);
        return names;
    }

    private static String run(String... arguments) {
        StringWriter out = new StringWriter();
        CommandLine line = new CommandLine(new Main()).setOut(new PrintWriter(out));
        line.parseArgs(arguments)
                .asCommandLineList()
                .getLast()
                .<ConsoleCommand>getCommand()
                .run(client);
        return out.toString().strip();
    }

    /** Connects the node's API to HTTP, because an embedded node has no web server. */
    private static void serve(HttpExchange exchange) throws IOException {
        URI uri = exchange.getRequestURI();
        Map<String, String> query = new TreeMap<>();
        Pattern.compile("([^&=]+)=([^&]*)")
                .matcher(Objects.toString(uri.getRawQuery(), ""))
                .results()
                .forEach(field ->
                        query.put(
                                field.group(1),
                                URLDecoder.decode(field.group(2), StandardCharsets.UTF_8)));
        String path = uri.getPath().substring("/api/v1".length());
        HttpApi api = nodes.node("a1").service(HttpApi.class).orElseThrow();
        try (exchange) {
            api.serve(
                    new ApiRequest(exchange.getRequestMethod(), path, query, "127.0.0.1"),
                    exchange.getRequestHeaders()
                            .getFirst("Authorization")
                            .substring("Bearer ".length()),
                    exchange.getRequestBody(),
                    (status, _) -> {
                        exchange.sendResponseHeaders(status, status == 204 ? -1 : 0);
                        return exchange.getResponseBody();
                    });
        }
    }
}
