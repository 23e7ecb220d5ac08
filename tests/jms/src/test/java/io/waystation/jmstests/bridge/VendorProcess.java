package io.waystation.jmstests.bridge;

import io.waystation.drill.cluster.FreePorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import javax.jms.JMSException;

/** A vendor's broker in a process of its own, on loopback. It keeps its data across restarts. */
final class VendorProcess implements AutoCloseable {
    final String url = "tcp://127.0.0.1:" + FreePorts.allocate(1);
    final Vendor vendor;

    private final Path directory;
    private Process process;

    VendorProcess(Vendor vendor) throws IOException {
        this.vendor = vendor;
        directory = Files.createTempDirectory(Path.of("target"), vendor.id());
        start();
    }

    public static void main(String[] arguments) throws Exception {
        try {
            Vendor.valueOf(arguments[0]).serve(arguments[1]);
            System.out.println("READY");
            // Blocks until the parent exits and closes standard input.
            System.in.readAllBytes();
        } catch (Exception | LinkageError e) {
            System.getLogger("vendor").log(System.Logger.Level.ERROR, "The broker failed", e);
        }
        Runtime.getRuntime().halt(0);
    }

    void start() throws IOException {
        process =
                new ProcessBuilder(
                                ProcessHandle.current().info().command().orElseThrow(),
                                "-Xmx512m",
                                // Artemis cannot read its journal without it.
                                "--sun-misc-unsafe-memory-access=allow",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                VendorProcess.class.getName(),
                                vendor.name(),
                                url)
                        .directory(directory.toFile())
                        .redirectError(
                                ProcessBuilder.Redirect.appendTo(
                                        directory.resolve("output.log").toFile()))
                        .start();
        if (process.inputReader().lines().noneMatch("READY"::equals)) {
            throw new IOException(vendor + " failed to start; see " + directory);
        }
    }

    Application connect() throws JMSException {
        return new Application(vendor.factory(url).createConnection(Vendor.USER, Vendor.PASSWORD));
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
