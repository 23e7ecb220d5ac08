package io.waystation.launcher.cli.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.internal.access.ClientKeys;
import io.waystation.launcher.cli.Arguments;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.FileErrors;
import io.waystation.spi.settings.SettingText;
import io.waystation.wire.Credentials;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The {@code waystation client-user} command and its subcommands. */
@Command(
        name = "client-user",
        description = {
            "Manages the keys and permissions of producers and consumers.",
            "Requires an administrator: specify --user, and --console unless the node is local."
        },
        subcommands = {
            ClientUserCommand.ListAll.class,
            ClientUserCommand.Create.class,
            ClientUserCommand.CreateMany.class,
            ClientUserCommand.Change.class,
            ClientKeyCommands.Rotate.class,
            ClientKeyCommands.Rotations.class,
            ClientKeyCommands.Retire.class,
            ClientUserCommand.Remove.class,
            ClientUserCommand.AccessControl.class
        })
public final class ClientUserCommand extends CommandGroup {

    private static final String CONTROL = "/access-control";

    private static final String[] CLIENT = {"id", "address", "accessKey", "refusal"};

    static String secretKey(Path file) {
        try {
            return Credentials.read(file).secretKey();
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException("The keys cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Prints the keys in the format of a keys file. A terminal does not show a secret key that the
     * user has supplied, which may be an application's password.
     */
    static void printKeys(ConsoleCommand command, JsonNode keys, @Nullable Path supplied) {
        String accessKey = keys.path("accessKey").asText();
        PrintWriter out = command.out();
        if (command.isJson()) {
            out.println(keys);
        } else if (supplied != null && !command.isPiped()) {
            out.println("Client user " + accessKey + " has the secret key from " + supplied + ".");
        } else {
            out.print(new Credentials(accessKey, keys.path("secretKey").asText()).text());
        }
        out.flush();
    }

    /**
     * The options that set a client user's permissions. Only the specified permissions are sent.
     */
    static final class Permissions {

        @Option(
                names = "--topic",
                paramLabel = "NAME=PERMISSION",
                description =
                        "Topic permission: PUB, SUB, PUB|SUB or DENY. NAME can be a prefix followed"
                            + " by '*', or '*' for all other topics. Unlisted topics are denied.")
        Map<String, String> topics = new LinkedHashMap<>();

        @Option(
                names = "--group",
                paramLabel = "NAME=PERMISSION",
                description = "Consumer group permission: SUB or DENY. NAME is as for --topic.")
        Map<String, String> groups = new LinkedHashMap<>();

        @Option(
                names = "--queue",
                paramLabel = "PATTERN=PERMISSION",
                description =
                        "JMS queue permission: PUB, SUB, PUB|SUB or DENY. In PATTERN, '*' is one"
                                + " segment and '>' the rest. If none matches, --topic applies.")
        Map<String, String> queues = new LinkedHashMap<>();

        @Option(
                names = "--jms-topic",
                paramLabel = "PATTERN=PERMISSION",
                description = "JMS topic permission, as for --queue.")
        Map<String, String> jmsTopics = new LinkedHashMap<>();

        @Option(
                names = "--administrator",
                paramLabel = "true|false",
                arity = "0..1",
                fallbackValue = "true",
                description = "Grants all permissions, including administration with mqadmin.")
        @Nullable Boolean administrator;
    }

    @Command(name = "list", description = "Lists the client users and their permissions.")
    @Request(
            route = "GET /client-users",
            columns = {"accessKey", "administrator", "topics", "groups", "queues", "jmsTopics"})
    static final class ListAll extends RequestCommand {}

    @Command(
            name = "create",
            description = {
                "Creates a client user and prints its keys.",
                "The secret key is shown only once. The output can be used as a file for --keys or"
                        + " as mqadmin's tools.yml."
            })
    @Request(route = "POST /client-users", unsent = "keys")
    static final class Create extends RequestCommand {

        @Parameters(paramLabel = "ACCESS_KEY", description = "Access key of the client user.")
        String accessKey = "";

        @Mixin Permissions permissions = new Permissions();

        @Option(
                names = "--keys",
                paramLabel = "FILE",
                description = "File with an existing secret key, which a terminal does not show.")
        @Nullable Path keys;

        @Override
        protected Map<String, ?> computedFields() {
            return keys == null ? Map.of() : Map.of("secretKey", secretKey(keys));
        }

        @Override
        protected void show(JsonNode created) {
            printKeys(this, created, keys);
        }
    }

    @Command(
            name = "create-many",
            description = {
                "Creates client users with the same permissions, and prints their keys as CSV.",
                "They are created 1,000 at a time. After an error, the printed users exist.",
                "After a timeout or a lost connection, the next 1,000 may exist too:",
                "check with 'client-user list', and get new keys with 'client-user rotate-key'.",
                "To keep existing keys, use 'import rocketmq'."
            })
    static final class CreateMany extends ConsoleCommand {
        private static final int BATCH_USERS = 1_000;

        @Parameters(
                paramLabel = "FILE",
                description =
                        "File with one access key per line. Lines that begin with '#' are ignored.")
        private Path file = Path.of("");

        @Mixin private Permissions permissions = new Permissions();

        @Override
        public void run(ApiClient client) {
            List<Map<String, Object>> users = accessKeys().stream().map(this::user).toList();
            ArrayNode all = JsonNodeFactory.instance.arrayNode();
            try {
                for (int from = 0; from < users.size(); from += BATCH_USERS) {
                    List<Map<String, Object>> batch =
                            users.subList(from, Math.min(users.size(), from + BATCH_USERS));
                    JsonNode created = client.post("/client-user-batches", Map.of("users", batch));
                    if (!isJson()) {
                        printRows(created, all.isEmpty());
                    }
                    created.forEach(all::add);
                }
            } finally {
                if (isJson()) {
                    print(all);
                }
            }
        }

        private Map<String, Object> user(String accessKey) {
            Map<String, Object> user = new HashMap<>(Arguments.of(permissions).values());
            user.put("accessKey", accessKey);
            return user;
        }

        private void printRows(JsonNode created, boolean isFirst) {
            PrintWriter out = out();
            if (isFirst) {
                out.println("accessKey,secretKey");
            }
            created.forEach(keys ->
                    out.println(
                            keys.path("accessKey").asText()
                                    + ","
                                    + keys.path("secretKey").asText()));
            out.flush();
        }

        private List<String> accessKeys() {
            try {
                return ClientKeys.parseAccessKeys(SettingText.read(file));
            } catch (IOException e) {
                throw new StartException(
                        "Cannot read the access keys: " + FileErrors.describe(e), e);
            } catch (IllegalArgumentException e) {
                throw new StartException(file + ": " + e.getMessage(), e);
            }
        }
    }

    @Command(
            name = "change",
            description = {
                "Changes the specified permissions of a client user.",
                "NAME= removes a permission. Changes apply on every node within three seconds."
            })
    @Request(
            route = "POST /client-users/{name}",
            columns = {"accessKey", "administrator", "topics", "groups", "queues", "jmsTopics"})
    static final class Change extends RequestCommand {

        @Parameters(paramLabel = "ACCESS_KEY", description = "Access key of the client user.")
        String name = "";

        @Mixin Permissions permissions = new Permissions();
    }

    @Command(name = "remove", description = "Removes a client user and invalidates its keys.")
    static final class Remove extends ConsoleCommand {

        @Parameters(paramLabel = "ACCESS_KEY", description = "Access key of the client user.")
        private String accessKey = "";

        @Option(
                names = "--dry-run",
                description = "Lists the clients that use the keys without changing anything.")
        private boolean isDryRun;

        @Override
        public void run(ApiClient client) {
            if (isDryRun) {
                ArrayNode using = JsonNodeFactory.instance.arrayNode();
                for (JsonNode connected : client.get(CONTROL).path("clients")) {
                    if (connected.path("accessKey").asText().equals(accessKey)) {
                        using.add(connected);
                    }
                }
                print(using, CLIENT);
            } else {
                client.delete("/client-users/" + ApiClient.encoded(accessKey));
            }
        }
    }

    @Command(
            name = "access-control",
            description = {
                "Shows, enables or disables access control for clients.",
                "Also lists the connected clients and why they would be rejected; check this list"
                        + " before you enable it."
            })
    static final class AccessControl extends ConsoleCommand {

        /** The requested state of access control. */
        enum State {
            on,
            off
        }

        @Parameters(
                paramLabel = "on|off",
                arity = "0..1",
                description = "The new state for all nodes. If omitted, nothing is changed.")
        private @Nullable State desired;

        @Override
        public void run(ApiClient client) {
            JsonNode status =
                    desired == null
                            ? client.get(CONTROL)
                            : client.post(CONTROL, Map.of("on", desired == State.on));
            if (isJson()) {
                out().println(status);
                out().flush();
            } else {
                out().println(
                                "access control is "
                                        + (status.path("on").asBoolean() ? "on" : "off"));
                if (status.path("closed").asBoolean()) {
                    out().println(
                                    "nobody has chosen on or off yet, so this node refuses all"
                                            + " clients");
                }
                print(status.path("clients"), CLIENT);
            }
        }
    }
}
