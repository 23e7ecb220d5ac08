package io.waystation.simulation.directory;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldif.LDIFReader;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.management.core.outbound.Outbound;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;

/** A real directory server on loopback, started by {@code tests/directory/server}. */
public final class DirectoryProcess implements AutoCloseable {
    private final Path directory;
    private final int port;
    private final int tlsPort;
    private final Process process;
    private final boolean isSamba;

    private DirectoryProcess(String program, Path directory, int port, int tlsPort)
            throws Exception {
        isSamba = program.equals("samba");
        require(Files.isExecutable(Path.of("/usr/sbin", program)), program + " is missing");
        this.directory = Files.createDirectories(directory);
        this.port = port;
        this.tlsPort = tlsPort;
        Path log = directory.resolve("output");
        process =
                new ProcessBuilder(
                                "../directory/server",
                                program,
                                directory.toString(),
                                Integer.toString(port),
                                Integer.toString(tlsPort))
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        while (!isListening(tlsPort)) {
            if (process.waitFor(50, TimeUnit.MILLISECONDS)) {
                throw new AssertionError(program + " exited: " + Files.readString(log));
            }
        }
    }

    /** Starts OpenLDAP with the entries of {@code example.ldif}. */
    public static DirectoryProcess slapd(Path directory) throws Exception {
        int port = FreePorts.allocate(2);
        return new DirectoryProcess("slapd", directory, port, port + 1);
    }

    /** Starts a new Active Directory domain, whose ports are fixed. */
    static DirectoryProcess samba(Path directory) throws Exception {
        require(System.getProperty("user.name").equals("root"), "samba needs root");
        return new DirectoryProcess("samba", directory, 389, 636);
    }

    private static void require(boolean isPresent, String problem) {
        assertTrue(isPresent || !Boolean.parseBoolean(System.getenv("CI")), problem);
        assumeTrue(isPresent, problem);
    }

    private static boolean isListening(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    public String ldaps() {
        return "ldaps://127.0.0.1:" + tlsPort;
    }

    String startTls() {
        return "ldap://127.0.0.1:" + port;
    }

    public String ca() throws IOException {
        return Files.readString(directory.resolve("ca.pem"));
    }

    /** Applies one LDIF record as the directory's administrator. */
    void apply(String... ldif) throws Exception {
        SSLContext tls = Outbound.NONE.tls(ca());
        try (LDAPConnection connection =
                new LDAPConnection(tls.getSocketFactory(), "127.0.0.1", tlsPort)) {
            bindAsAdministrator(connection);
            var _ = LDIFReader.decodeChangeRecord(true, ldif).processChange(connection);
        }
    }

    private void bindAsAdministrator(LDAPConnection connection) throws LDAPException {
        var _ =
                isSamba
                        ? connection.bind("Administrator@example.test", "Root-password-1")
                        : connection.bind("cn=root,dc=example,dc=test", "root-password");
    }

    /** Kills the server. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
