package io.waystation.system.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs applications on the module path, with the module declarations of the manual. */
@Tag("full")
@Tag("clients")
final class ModulePathTest {
    @TempDir Path directory;

    @Test
    void theClientSends() throws Exception {
        run(
                "clients.md",
                jars("lib", "(waystation-(client|wire)|netty|slf4j-api)-.*"),
                """
                try (var client = io.waystation.client.Waystation.connect(
                        io.waystation.client.ClientOptions.of(addresses[0]))) {
                    client.producer(io.waystation.client.ProducerOptions.group("shop"))
                            .send(io.waystation.client.Message.of("modules", "m"));
                }
                """);
    }

    @Test
    void theJmsProviderSends() throws Exception {
        Path api =
                Path.of(
                        jakarta.jms.Queue.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        run(
                "jms.md",
                jars("clients", "waystation-jms-jakarta-.*jar") + ":" + api,
                """
                try (var jms = new io.waystation.jms.WaystationConnectionFactory(
                        "waystation://" + addresses[0].replace(';', ',')).createContext()) {
                    jms.createProducer().send(jms.createQueue("MODULES"), "m");
                }
                """);
    }

    private static String jars(String subdirectory, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(Locations.installation().resolve(subdirectory))) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .map(Path::toString)
                    .collect(Collectors.joining(":"));
        }
    }

    private void run(String page, String modulePath, String statements) throws Exception {
        Matcher declaration =
                Pattern.compile("(?s)module shop \\{.*?}")
                        .matcher(Files.readString(Locations.root().resolve("docs/tasks/" + page)));
        assertTrue(declaration.find(), page);
        Files.writeString(directory.resolve("module-info.java"), declaration.group());
        Files.writeString(
                directory.resolve("Shop.java"),
                "package shop; class Shop { void main(String[] addresses) {" + statements + "} }");

        jdk("javac", "-p", modulePath, "-d", "classes", "module-info.java", "Shop.java");
        jdk(
                "java",
                "-p",
                modulePath + ":classes",
                "-m",
                "shop/shop.Shop",
                TestCluster.shared().cluster().nameServers());
    }

    private void jdk(String tool, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(System.getProperty("java.home") + "/bin/" + tool);
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = process.inputReader().readAllAsString();
        assertEquals(0, process.waitFor(), output);
    }
}
