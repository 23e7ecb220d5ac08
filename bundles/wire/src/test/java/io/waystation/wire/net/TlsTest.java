package io.waystation.wire.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.waystation.wire.RemotingCommand;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;

class TlsTest {

    private static final String PASSWORD = "changeit";
    private static final byte[] CLIENT_HELLO = HexFormat.of().parseHex("1603010100010000fc0303");

    private static SslContext serverTls;
    private static SslContext clientTls;

    private final Leaks leaks = Leaks.watch();
    private final LogLines log = new LogLines();

    @BeforeAll
    static void makeCertificate(@TempDir Path folder)
            throws IOException, InterruptedException, GeneralSecurityException {
        Path store = folder.resolve("key.p12");
        Process keytool =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin/keytool").toString(),
                                "-genkeypair",
                                "-alias",
                                "k",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=localhost",
                                "-storetype",
                                "PKCS12",
                                "-storepass",
                                PASSWORD,
                                "-keystore",
                                store.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        assertTrue(keytool.waitFor(300, TimeUnit.SECONDS));
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        KeyManagerFactory factory =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(keys, PASSWORD.toCharArray());
        serverTls = new Patient(SslContextBuilder.forServer(factory).build());
        clientTls =
                new Patient(
                        SslContextBuilder.forClient()
                                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                                .endpointIdentificationAlgorithm("")
                                .build());
    }

    /** Waits for a handshake as long as the tests do, not 10 s: the first one loads much. */
    private static final class Patient extends DelegatingSslContext {
        Patient(SslContext context) {
            super(context);
        }

        @Override
        protected void initEngine(SSLEngine engine) {
            // As it is.
        }

        @Override
        protected void initHandler(SslHandler handler) {
            handler.setHandshakeTimeout(Ends.WAIT_S, TimeUnit.SECONDS);
        }
    }

    @AfterEach
    void noBufferIsLeaked() {
        log.close();
        leaks.assertNone();
    }

    private static Ends ends(TlsMode mode, boolean clientUsesTls) {
        RemotingOptions client = new RemotingOptions();
        if (clientUsesTls) {
            client.tls(TlsMode.ENFORCING, clientTls);
        }
        return new Ends(
                Ends::echo, Ends.NOTHING, new RemotingOptions().tls(mode, serverTls), client);
    }

    private static void assertServed(Ends ends) {
        RemotingChannel channel = ends.connect();
        for (int length : new int[] {0, 100, 5_000, 3_000_000}) {
            RemotingCommand request = RemotingCommand.request(1).withBody(new byte[length]);
            RemotingCommand response = Ends.get(channel.call(request, Ends.CALL_MS));
            assertEquals(length, response.bodyLength());
            response.release();
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = TlsMode.class,
            names = {"PERMISSIVE", "ENFORCING"})
    void servesTlsOnTheSamePort(TlsMode mode) {
        try (Ends ends = ends(mode, true)) {
            assertServed(ends);
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = TlsMode.class,
            names = {"PERMISSIVE", "DISABLED"})
    void servesPlainUnlessTlsIsEnforced(TlsMode mode) {
        try (Ends ends = ends(mode, false)) {
            assertServed(ends);
        }
    }

    @Test
    void closesPlainConnectionsWhenTlsIsEnforced() {
        try (Ends ends = ends(TlsMode.ENFORCING, false)) {
            RemotingChannel channel = ends.connect();
            CallException e =
                    assertThrows(
                            CallException.class,
                            () -> Ends.get(channel.call(RemotingCommand.request(1), Ends.CALL_MS)));
            assertEquals(CallException.Reason.CLOSED, e.reason());
            assertEquals(1, log.lines().size());
            assertTrue(
                    log.lines().get(0).endsWith("closed: it uses plaintext, and TLS is enforced"));
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = TlsMode.class,
            names = {"PERMISSIVE", "DISABLED"})
    void closesTlsConnectionsWithoutAContext(TlsMode mode) throws IOException {
        RemotingOptions options = new RemotingOptions().tls(mode, null);
        try (Ends ends = new Ends(Ends::echo, Ends.NOTHING, options);
                RawClient client = new RawClient(ends.server.address())) {
            client.send(CLIENT_HELLO);
            assertTrue(client.isClosedByServer());
            assertEquals(1, log.lines().size());
            assertTrue(
                    log.lines().get(0).endsWith("it requests TLS, which is disabled on this port"));
            assertServed(ends);
        }
    }

    @Test
    void closesAConnectionWhoseHandshakeIsGarbage() throws IOException {
        try (Ends ends = ends(TlsMode.PERMISSIVE, true);
                RawClient client = new RawClient(ends.server.address())) {
            byte[] garbage = new byte[2_000];
            garbage[0] = 0x16;
            client.send(garbage);
            assertTrue(client.isClosedByServer());
            Ends.await("one line", () -> log.lines().size() == 1);
            assertServed(ends);
            assertEquals(1, log.lines().size(), log.lines().toString());
        }
    }

    @Test
    void enforcingNeedsAContext() {
        assertThrows(
                IllegalArgumentException.class,
                () -> new RemotingOptions().tls(TlsMode.ENFORCING, null));
    }
}
