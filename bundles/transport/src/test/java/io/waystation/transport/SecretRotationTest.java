package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.codec.CorruptedFrameException;
import io.waystation.internal.transport.ClusterSecret;
import io.waystation.internal.transport.ClusterSecret.Step;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tests the steps of a rotation on real connections and files. */
@Timeout(60)
final class SecretRotationTest {
    private static final String NEXT = "the-next-secret";
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    @TempDir private Path directory;

    @Test
    void participantsStayConnectedAndAnotherNodeIsDisconnected() {
        try (Homes homes = new Homes(directory)) {
            for (String node : List.of("n3", "n2", "n1")) {
                homes.start(
                        node,
                        Stream.of("n1", "n2", "n3")
                                .filter(peer -> !peer.equals(node))
                                .toArray(String[]::new));
            }
            RecordingListener received = new RecordingListener();
            NodeChannel _ = homes.node("n2").openConfidential("c", received);
            NodeChannel sender = homes.node("n1").openConfidential("c", new RecordingListener());
            Homes.await(() -> sender.isConnected(N2) && homes.node("n1").isConnected(N3));
            List<String> expected = new ArrayList<>(List.of("+n1"));
            for (Step step : Step.values()) {
                if (step == Step.RETIRE) {
                    Homes.await(() -> secret(homes, "n1").peersWithOtherSecret().isEmpty());
                }
                for (String node : List.of("n1", "n2")) {
                    assertTrue(secret(homes, node).advance(step, NEXT));
                    assertTrue(sender.send(N2, StandardCharsets.UTF_8.encode(step + node)));
                    expected.add("n1: " + step + node);
                    received.await(expected.toArray(String[]::new));
                }
            }
            assertFalse(homes.node("n1").isConnected(N3));
            assertFalse(homes.node("n2").isConnected(N3));
        }
    }

    @Test
    void retiringASecretClosesTheConnectionOfAPeerThatKeepsIt() {
        try (Homes homes = new Homes(directory)) {
            homes.start("n2", "n1");
            homes.start("n1", "n2");
            Homes.await(() -> homes.node("n1").isConnected(N2));
            secret(homes, "n2").advance(Step.ACCEPT, NEXT);
            Stream.of(Step.values()).forEach(step -> secret(homes, "n1").advance(step, NEXT));
            assertFalse(homes.node("n1").isConnected(N2));
        }
    }

    @Test
    void nodesReconnectAfterARestartAtEveryStep() {
        try (Homes homes = new Homes(directory)) {
            homes.start("n2", "n1");
            homes.start("n1", "n2");
            for (Step step : Step.values()) {
                for (String node : List.of("n1", "n2")) {
                    assertTrue(secret(homes, node).advance(step, NEXT));
                    homes.stop("n1", "n2");
                    RecordingListener received = new RecordingListener();
                    NodeChannel _ = homes.start("n2", "n1").openConfidential("c", received);
                    NodeChannel sender =
                            homes.start("n1", "n2").openConfidential("c", new RecordingListener());
                    Homes.await(() -> sender.send(N2, StandardCharsets.UTF_8.encode("hello")));
                    received.await("+" + N1, "n1: hello");
                }
            }
            assertEquals(List.of(NEXT), homes.node("n1").acceptedSecrets());
        }
    }

    private static ClusterSecret secret(Homes homes, String node) {
        return homes.node(node).secret().orElseThrow();
    }

    @Test
    void theOldSecretDoesNotDecryptWhatFollowsTheNewProof() {
        SecretStore secrets = SecretStore.inMemory("old");
        byte[] hello = {1};
        ProofExchange proofs =
                new ProofExchange(
                        N1, secrets, Credentials.Side.INITIATOR, hello, hello, new byte[0]);
        proofs.prove(_ -> {});
        proofs.startEncryption();
        byte[] oldKey =
                new Credentials(N1, "old").messageKey(Credentials.Side.INITIATOR, hello, hello);
        MessageCipher outdated = new MessageCipher(oldKey, oldKey);
        outdated.addReceiveKey(oldKey);
        ByteBuffer message = ByteBuffer.allocate(1);
        assertEquals(message, outdated.decrypt(proofs.cipher().encrypt(message)));

        rotate(secrets);
        proofs.prove(_ -> {});
        assertThrows(
                CorruptedFrameException.class,
                () -> outdated.decrypt(proofs.cipher().encrypt(message)));
    }

    @Test
    void aLateStepOfAnEarlierAttemptChangesNothing() {
        SecretStore secrets = SecretStore.inMemory("old");
        secrets.advance(Step.ACCEPT, "abandoned");
        secrets.advance(Step.ACCEPT, NEXT);
        assertFalse(secrets.advance(Step.RETIRE, "abandoned"));
        assertEquals(List.of("old", "abandoned", NEXT), secrets.state().accepted());
    }

    @Test
    void aSettingThatIsUpdatedDuringARotationRetiresNothing() throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        SecretStore.load(data, "old").advance(Step.ACCEPT, NEXT);
        assertEquals(List.of(NEXT, "old"), SecretStore.load(data, NEXT).state().accepted());
    }

    @Test
    void aRetiredSecretDoesNotReturnButANewSettingApplies() throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        Path file = directory.resolve(ClusterSecret.FILE);
        rotate(SecretStore.load(data, "old"));
        assertEquals(
                """
                # Written by Waystation. Keep it private, and do not edit it. f8f53a194879b6a0
                current the-next-secret
                accepted the-next-secret
                retired cba06b5736faf67e
                """,
                Files.readString(file));
        assertEquals("cba06b5736faf67e", Files.readString(data.resolve("retired-secrets")));
        assertEquals(
                PosixFilePermissions.fromString("rw-------"), Files.getPosixFilePermissions(file));
        assertEquals(List.of(NEXT), SecretStore.load(data, "old").state().accepted());
        assertEquals(List.of("edited"), SecretStore.load(data, "edited").state().accepted());

        Files.writeString(file, Files.readString(file).replace("next", "nest"));
        assertThrows(WaystationException.class, () -> SecretStore.load(data, "old"));
        Files.delete(file);
        assertThrows(WaystationException.class, () -> SecretStore.load(data, "old"));
        assertEquals(List.of(NEXT), SecretStore.load(data, NEXT).state().accepted());
    }

    private static void rotate(SecretStore secrets) {
        Stream.of(Step.values()).forEach(step -> secrets.advance(step, NEXT));
    }
}
