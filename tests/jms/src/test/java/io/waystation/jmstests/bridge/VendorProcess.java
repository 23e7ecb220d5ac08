package io.waystation.jmstests.bridge;

import io.waystation.drill.cluster.FreePorts;

import org.apache.activemq.artemis.core.security.CheckType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import javax.jms.JMSException;

/** A vendor's broker in a process of its own, on loopback. It keeps its data across restarts. */
final class VendorProcess implements AutoCloseable {
    final String url = "tcp://127.0.0.1:" + FreePorts.allocate(1);
    final String tlsAddress = "127.0.0.1:" + FreePorts.allocate(1);
    final Vendor vendor;

    private final Path directory;
    private Process process;

    VendorProcess(Vendor vendor) throws IOException {
        this.vendor = vendor;
        directory = Files.createTempDirectory(Path.of("target"), vendor.id());
        createKeyStore();
        start();
    }

    private void createKeyStore() throws IOException {
        Process keytool =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "keytool")
                                        .toString(),
                                "-genkeypair",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=localhost",
                                "-ext",
                                "san=ip:127.0.0.1,dns:localhost",
                                "-keystore",
                                keyStore().toString(),
                                "-storepass",
                                Vendor.STORE_PASSWORD)
                        .start();
        if (keytool.onExit().join().exitValue() != 0) {
            throw new IOException("keytool failed: " + keytool.inputReader().readLine());
        }
    }

    Path keyStore() {
        return directory.resolve(Vendor.KEY_STORE);
    }

    void deny(String queue, CheckType operation) throws IOException {
        Files.createFile(directory.resolve(Vendor.denial(queue, operation)));
    }

    void grant(String queue, CheckType operation) throws IOException {
        Files.delete(directory.resolve(Vendor.denial(queue, operation)));
    }

    public static void main(String[] arguments) throws Exception {
        try {
            Vendor.valueOf(arguments[0]).serve(arguments[1], arguments[2]);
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
                                "-Djavax.net.ssl.keyStore=" + Vendor.KEY_STORE,
                                "-Djavax.net.ssl.keyStorePassword=" + Vendor.STORE_PASSWORD,
                                "-cp",
                                System.getProperty("java.class.path"),
                                VendorProcess.class.getName(),
                                vendor.name(),
                                url,
                                tlsAddress)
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
