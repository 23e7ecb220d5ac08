package io.waystation.launcher.cli.bridge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The {@code waystation bridge broker} command and its subcommands. */
@Command(
        name = "broker",
        description = "Manages the remote brokers. Changes require an administrator.",
        subcommands = {
            RemoteBrokerCommand.ListAll.class,
            RemoteBrokerCommand.Put.class,
            RemoteBrokerCommand.Upload.class,
            RemoteBrokerCommand.DeleteFile.class,
            RemoteBrokerCommand.Test.class,
            RemoteBrokerCommand.Delete.class
        })
final class RemoteBrokerCommand extends CommandGroup {

    /** Base class of commands on one remote broker. */
    abstract static class BrokerCommand extends RequestCommand {
        @Parameters(index = "0", paramLabel = "BROKER", description = "Name of the remote broker.")
        String name = "";
    }

    @Command(name = "list", description = "Lists the remote brokers; --json adds their files.")
    @Request(
            route = "GET /bridge-brokers",
            columns = {"name", "url", "user", "factoryClass", "properties", "allowedClasses"})
    static final class ListAll extends RequestCommand {}

    @Command(name = "put", description = "Adds a remote broker, or changes the given settings.")
    @Request(
            route = "PUT /bridge-brokers/{name}",
            secret = "password",
            columns = {"name", "url", "user"})
    static final class Put extends BrokerCommand {
        @Option(
                names = "--url",
                paramLabel = "URL",
                description = "The URL that the vendor's client takes, such as tcp://host:61616.")
        @Nullable String url;

        @Option(
                names = "--remote-user",
                paramLabel = "USER",
                description = "User at the remote broker.")
        @Nullable String user;

        @Option(
                names = "--remote-password-file",
                paramLabel = "FILE",
                description = "File with that user's password.")
        @Nullable Path password;

        @Option(
                names = "--factory",
                paramLabel = "CLASS",
                description =
                        "Connection factory class. Default: that of ActiveMQ Classic, Artemis or"
                                + " IBM MQ.")
        @Nullable String factoryClass;

        @Option(
                names = "--property",
                paramLabel = "NAME=VALUE",
                description =
                        "Property of the factory; repeatable. Replaces all earlier properties.")
        @Nullable Map<String, String> properties;

        @Option(
                names = "--allowed-classes",
                paramLabel = "LIST",
                description = "Classes and packages that an ObjectMessage may contain.")
        @Nullable String allowedClasses;
    }

    @Command(
            name = "upload",
            description =
                    "Copies the client's jars, or a key store, to all nodes. The jars run with the"
                            + " rights of the node.")
    static final class Upload extends ConsoleCommand {
        @Parameters(index = "0", paramLabel = "BROKER", description = "Name of the remote broker.")
        private String name = "";

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "FILE",
                description = "A file of at most 64 MiB.")
        private List<Path> files = new ArrayList<>();

        @Override
        public void run(ApiClient client) {
            for (Path file : files) {
                if (!Files.isRegularFile(file)
                        || !Files.isReadable(file)
                        || file.toFile().length() > 64 << 20) {
                    throw new StartException(file + " is not a readable file of at most 64 MiB");
                }
            }
            ArrayNode rows = JsonNodeFactory.instance.arrayNode();
            for (Path file : files) {
                String fileName = file.getFileName().toString();
                JsonNode broker =
                        client.upload(
                                "/bridge-brokers/-/files/-?name="
                                        + ApiClient.encoded(name)
                                        + "&file="
                                        + ApiClient.encoded(fileName),
                                file);
                rows.addObject()
                        .put("file", fileName)
                        .put("sha256", broker.path("files").path(fileName).asText());
            }
            print(rows, "file", "sha256");
        }
    }

    @Command(name = "delete-file", description = "Deletes an uploaded file.")
    @Request(route = "DELETE /bridge-brokers/{name}/files/{file}")
    static final class DeleteFile extends BrokerCommand {
        @Parameters(index = "1", paramLabel = "FILE", description = "Name of the file.")
        String file = "";
    }

    @Command(
            name = "test",
            description = "Connects to a remote broker from the node that runs the bridges.")
    @Request(route = "POST /bridge-brokers/{name}/test", columns = "client")
    static final class Test extends BrokerCommand {}

    @Command(
            name = "delete",
            description = "Deletes a remote broker that has no bridges, and its files.")
    @Request(route = "DELETE /bridge-brokers/{name}")
    static final class Delete extends BrokerCommand {}
}
