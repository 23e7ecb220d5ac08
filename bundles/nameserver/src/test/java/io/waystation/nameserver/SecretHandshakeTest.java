package io.waystation.nameserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.cluster.FeatureLevel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

class SecretHandshakeTest {
    private final ServerSocket server;

    SecretHandshakeTest() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    /** Runs the accepting side of the handshake. The future fails if it rejects the peer. */
    private CompletableFuture<Void> accepting(String secret) {
        return accepting(new SecretHandshake(() -> List.of(secret)));
    }

    private CompletableFuture<Void> accepting(SecretHandshake handshake) {
        return CompletableFuture.runAsync(() -> {
            try (Socket socket = server.accept()) {
                handshake.onAccept(socket);
                socket.getOutputStream().write(77);
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        });
    }

    private Socket connect() throws IOException {
        return new Socket(server.getInetAddress(), server.getLocalPort());
    }

    @Test
    void acceptsPeerWithSecretAndConsumesNoExtraBytes() throws IOException {
        CompletableFuture<Void> acceptor = accepting("a secret of the cluster");
        try (Socket socket = connect()) {
            new SecretHandshake(() -> List.of("a secret of the cluster")).onConnect(socket);
            assertEquals(77, socket.getInputStream().read());
        }
        acceptor.join();
    }

    @Test
    void rejectsPeerWithWrongSecret() throws IOException {
        CompletableFuture<Void> acceptor = accepting("a secret of the cluster");
        try (Socket socket = connect()) {
            SecretHandshake other = new SecretHandshake(() -> List.of("a guess"));
            assertThrows(IOException.class, () -> other.onConnect(socket));
        }
        Throwable failure = assertThrows(CompletionException.class, acceptor::join).getCause();
        assertInstanceOf(IOException.class, failure);
        assertTrue(String.valueOf(failure).contains("secret"), "says why");
    }

    @Test
    void rejectsAChallengeWhoseOfferOfEncryptionWasRemoved() throws Exception {
        CompletableFuture<Void> acceptor = accepting("a secret of the cluster");
        try (Socket socket = connect()) {
            byte[] received = socket.getInputStream().readNBytes(36);
            socket.getOutputStream().write(Arrays.copyOf(Arrays.copyOf(received, 4), 36));
            socket.getOutputStream().write(earlierProof(new byte[32], received, true));
            assertThrows(CompletionException.class, acceptor::join);
        }
    }

    @Test
    void refusesAPeerThatOffersNoEncryption() throws Exception {
        CompletableFuture<Void> acceptor = accepting("a secret of the cluster");
        try (Socket socket = connect()) {
            byte[] received = socket.getInputStream().readNBytes(36);
            socket.getOutputStream().write(Arrays.copyOf(Arrays.copyOf(received, 4), 36));
            socket.getOutputStream().write(earlierProof(new byte[32], received, false));
            socket.getInputStream().skipNBytes(32);
            assertEquals(-1, socket.getInputStream().read());
        }
        String refusal =
                String.valueOf(
                        assertThrows(CompletionException.class, acceptor::join).getMessage());
        assertTrue(refusal.contains(FeatureLevel.WAYS_FORWARD), refusal);
    }

    /** Returns the proof of an initiator of an earlier release, for the hello that it received. */
    private static byte[] earlierProof(byte[] own, byte[] hello, boolean isOfferRemoved)
            throws GeneralSecurityException {
        byte[] challenge = Arrays.copyOfRange(hello, 4, 36);
        if (isOfferRemoved) {
            challenge[0]++;
        }
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(
                new SecretKeySpec(
                        "a secret of the cluster".getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        mac.update((byte) 1);
        mac.update(own);
        return mac.doFinal(challenge);
    }

    @Test
    void rejectsReflectedChallenge() throws IOException {
        CompletableFuture<Void> acceptor = accepting("a secret of the cluster");
        try (Socket socket = connect()) {
            byte[] hello = socket.getInputStream().readNBytes(36);
            socket.getOutputStream().write(hello);
            byte[] proof = socket.getInputStream().readNBytes(32);
            socket.getOutputStream().write(proof);
            assertThrows(CompletionException.class, acceptor::join);
        }
    }

    @Test
    void disconnectsPeerThatSendsEachByteInTime() throws IOException {
        CompletableFuture<Void> acceptor =
                accepting(new SecretHandshake(() -> List.of("a secret"), 500));
        try (Socket socket = connect()) {
            byte[] hello = socket.getInputStream().readNBytes(36);
            // At this pace, sending the 68 bytes of a handshake takes 6.8 s.
            for (int i = 0; i < 68 && !acceptor.isDone(); i++) {
                socket.getOutputStream().write(hello[i % hello.length]);
                acceptor.handle((_, _) -> true)
                        .completeOnTimeout(false, 100, TimeUnit.MILLISECONDS)
                        .join();
            }
        } catch (SocketException closedByAcceptor) {
            // The acceptor's failure is checked below.
        }
        Throwable failure = assertThrows(CompletionException.class, acceptor::join).getCause();
        assertInstanceOf(SocketTimeoutException.class, failure);
    }

    @Test
    void rejectsUnknownProtocol() throws IOException {
        CompletableFuture<Void> acceptor = accepting("a secret of the cluster");
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write("HZCan't you see I am a member?".getBytes(StandardCharsets.US_ASCII));
            assertThrows(CompletionException.class, acceptor::join);
        }
    }
}
