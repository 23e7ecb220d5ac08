package io.waystation.management.security.syslog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.TestReport;
import io.waystation.management.core.outbound.Outbound;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import javax.net.ssl.SSLSocket;

/**
 * Tests the confirmation of a batch against receivers that fail at moments a kill cannot select.
 */
@Tag("full")
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SyslogDeliveryTest {
    private final SyslogDelivery delivery =
            new SyslogDelivery(Duration.ofSeconds(1), Duration.ofSeconds(8));
    private Optional<TlsIdentity> identity = Optional.empty();

    private interface Receiver {
        void serve(SSLSocket witness, SSLSocket data) throws IOException;
    }

    @BeforeAll
    void createCertificate(@TempDir Path directory) {
        identity =
                Optional.of(
                        new CertificateIssuer(directory)
                                .selfSigned("receiver", List.of("127.0.0.1"), 1));
    }

    @Test
    void confirmsWhatALiveReceiverHasRead() throws Exception {
        assertTrue(
                deliver(
                                10,
                                (witness, data) -> {
                                    drain(data);
                                    drain(witness);
                                })
                        .passed());
    }

    @Test
    void doesNotConfirmIfTheReceiverDiesAfterReading() throws Exception {
        assertEquals(
                "confirm",
                deliver(
                                10,
                                (witness, data) -> {
                                    drain(data);
                                    witness.close();
                                })
                        .failedStep());
    }

    @Test
    void doesNotConfirmIfTheReceiverFallsSilentAfterReading() throws Exception {
        assertEquals("confirm", deliver(10, (_, data) -> drain(data)).failedStep());
    }

    @Test
    void doesNotConfirmIfTheReceiverDropsOnlyTheBatch() throws Exception {
        Receiver dropping =
                (witness, data) -> {
                    assertEquals(0, data.getInputStream().read());
                    data.close();
                    drain(witness);
                };
        assertEquals("confirm", deliver(1, dropping).failedStep());
    }

    @Test
    void aWriteToAStalledReceiverTimesOut() throws Exception {
        TestReport report = deliver(32 << 20, (_, _) -> {});
        assertEquals("send", report.failedStep());
        assertTrue(
                report.steps().getLast().detail().toString().contains("stopped reading"),
                report::toString);
    }

    private static void drain(SSLSocket socket) throws IOException {
        long _ = socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        socket.close();
    }

    private TestReport deliver(int bytes, Receiver receiver) throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ServerSocket server =
                        TlsContexts.create(() -> identity, List::of)
                                .getServerSocketFactory()
                                .createServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            Callable<Boolean> session =
                    () -> {
                        try (SSLSocket witness = accept(server);
                                SSLSocket data = accept(server)) {
                            receiver.serve(witness, data);
                            done.await();
                            return true;
                        }
                    };
            Future<Boolean> _ = threads.submit(session);
            String trusted = Pem.of(identity.orElseThrow().chain());
            SyslogSettings settings =
                    new SyslogSettings(
                            true,
                            "127.0.0.1",
                            server.getLocalPort(),
                            "",
                            trusted,
                            "",
                            SyslogFraming.OCTET_COUNTING);
            try {
                return delivery.deliver(
                        new SyslogTarget(settings, "", ""),
                        Outbound.NONE,
                        writer -> writer.accept(List.of(new byte[bytes])));
            } finally {
                done.countDown();
            }
        }
    }

    private static SSLSocket accept(ServerSocket server) throws IOException {
        SSLSocket socket = (SSLSocket) server.accept();
        socket.startHandshake();
        return socket;
    }
}
