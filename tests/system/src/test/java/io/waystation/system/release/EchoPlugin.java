package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.Locations;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A third party's protocol plugin, which is compiled against one release and runs on later ones.
 */
final class EchoPlugin {
    private static final Path SOURCE =
            Locations.root().resolve("tests/system/src/test/resources/release/EchoActivator.java");
    private static final String MANIFEST =
            """
            Bundle-ManifestVersion: 2
            Bundle-SymbolicName: echo
            Bundle-Version: 1.0.0
            Bundle-Activator: echo.EchoActivator
            Import-Package: org.osgi.framework,io.netty.channel,
             io.waystation.spi.protocol;version="[0,1)"
            """;

    private EchoPlugin() {}

    /** Builds the plugin with the nodes' release, and installs it on all of them. */
    static void install(Deployment nodes, ConsoleApi api) throws Exception {
        Path build = Files.createDirectories(nodes.directory().resolve("echo"));
        String classPath =
                nodes.release().jars("lib").stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator));
        Path manifest = Files.writeString(build.resolve("manifest"), MANIFEST);
        Path jar = build.resolve("echo.jar");
        run("javac", "-proc:none", "-cp", classPath, "-d", build, SOURCE);
        run("jar", "-cfm", jar, manifest, "-C", build, "echo");
        api.upload("/cluster-plugins", Files.readAllBytes(jar));
        Deployment.eventually()
                .until(() ->
                        api.get("/cluster-plugins").findValuesAsText("state").contains("DONE"));
    }

    private static void run(String tool, Object... arguments) {
        String[] texts = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
        assertEquals(
                0, ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, texts));
    }

    /** Asserts that every node serves the protocol. */
    static void verify(Deployment nodes, ConsoleApi api) throws IOException {
        for (int port : nodes.awaitProtocolPorts(api, "echo")) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout((int) Deployment.TIMEOUT.toMillis());
                socket.getOutputStream().write('e');
                assertEquals('e', socket.getInputStream().read());
            }
        }
    }
}
