package io.waystation.simulation.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.tls.NodeTls;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.jms.JMSContext;
import javax.jms.JMSSecurityRuntimeException;

/** Rotates keys and reads keys files through the command line, against a whole node. */
@Tag("full")
@Tag("cluster")
@Execution(ExecutionMode.CONCURRENT)
final class KeyRotationTest {
    private static final String OLD = "the-old-secret";

    private Path directory;
    private EmbeddedCluster cluster;
    private EmbeddedNode node;
    private ApiPort port;

    @BeforeEach
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
        node = cluster.nodes.getFirst();
        port = new ApiPort(node);
        port.signInAsAdministrator();
        run("topic create orders --nameserver " + cluster.nameServer());
        addUser("shop", OLD);
        cluster.admin().post("/access-control", Map.of("on", true));
        cluster.admin().post("/settings", Map.of("SOFAMQ_SIGNATURE", "on"));
        cluster.await("the setting", () -> access().acceptsSofaMqSignature());
    }

    @AfterEach
    void stop() throws IOException {
        port.close();
        cluster.close();
    }

    private void addUser(String accessKey, String secretKey) {
        cluster.admin()
                .post(
                        "/client-users",
                        Map.of(
                                "accessKey",
                                accessKey,
                                "secretKey",
                                secretKey,
                                "administrator",
                                true));
    }

    private ClientAccess access() {
        return node.service(ClientAccess.class).orElseThrow();
    }

    private String run(String command) throws IOException {
        return node.execute(command.split(" ", -1));
    }

    private Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "keys", ".yml"), text);
    }

    private String rotate(String options) throws IOException {
        return Credentials.read(file(run("client-user rotate-key shop" + options))).secretKey();
    }

    private static void assertRefused(String reason, Executable command) {
        String printed = assertThrows(NodeApi.Refused.class, command).getMessage();
        assertTrue(String.valueOf(printed).contains(reason), printed);
    }

    private static RemotingCommand maxOffset() {
        return RemotingCommand.request(RequestCode.GET_MAX_OFFSET)
                .add("queueId", 0)
                .add("topic", "orders");
    }

    private static RemotingCommand signed(RemotingCommand request, String secret) {
        new Credentials("shop", secret).sign(request);
        return request;
    }

    private static RemotingCommand signedForSofaMq(String secret) throws Exception {
        CRC32 checksum = new CRC32();
        checksum.update("shop0orders".getBytes(StandardCharsets.UTF_8));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        byte[] signature =
                mac.doFinal(Long.toHexString(checksum.getValue()).getBytes(StandardCharsets.UTF_8));
        return maxOffset()
                .add("accessKey", "shop")
                .add("signature", Base64.getEncoder().encodeToString(signature));
    }

    private JMSContext jms(String secret) {
        return new WaystationConnectionFactory("waystation://" + cluster.nameServer())
                .createContext("shop", secret);
    }

    private static void send(JMSContext context) {
        context.createProducer().send(context.createQueue("queue"), "body");
    }

    /** Checks a key with RocketMQ's and SOFAMQ's signatures, at a name server and with JMS. */
    private void assertAccepted(boolean isAccepted, String secret) throws Exception {
        int code = isAccepted ? ResponseCode.SUCCESS : ResponseCode.NO_PERMISSION;
        String address =
                cluster.admin().get("/broker-groups/g1").at("/replicas/0/address").asText();
        try (RawClient broker = new RawClient(address, 20_000);
                LocalNameServer guarded = new LocalNameServer(NodeTls.disabled(), access());
                RawClient nameServer = new RawClient(guarded.endpoint(), 20_000)) {
            assertEquals(code, broker.codeOf(signed(maxOffset(), secret)));
            assertEquals(code, broker.codeOf(signedForSofaMq(secret)));
            RemotingCommand change =
                    RemotingCommand.request(RequestCode.DELETE_TOPIC_IN_NAMESRV)
                            .add("topic", "unused");
            assertEquals(code, nameServer.codeOf(signed(change, secret)));
        }
        Runnable send =
                () -> {
                    try (JMSContext context = jms(secret)) {
                        send(context);
                    }
                };
        if (isAccepted) {
            send.run();
        } else {
            assertThrows(JMSSecurityRuntimeException.class, send::run);
        }
    }

    @Test
    void bothKeysAreValidForEverySignatureUntilThePreviousOneIsRetired() throws Exception {
        String next = rotate("");
        assertAccepted(true, next);
        assertAccepted(false, "another-secret");
        JsonNode unused = cluster.admin().get("/client-users/shop/previous-key");
        assertEquals(0, unused.path("lastUsedMs").asLong(), unused::toString);
        assertEquals(0, unused.path("unknownNodes").size(), unused::toString);

        assertAccepted(true, OLD);
        String listed = run("client-user rotations");
        assertTrue(listed.matches("(?s).*shop +never +20\\S+ +127.0.0.1.*"), listed);
        assertTrue(run("client-user retire-key shop --dry-run").contains("127.0.0.1"));
        assertRefused("is still valid", () -> rotate(""));
        assertRefused("0 to 3650 days", () -> rotate(" --replace --valid-hours -1"));

        run("client-user retire-key shop");
        assertAccepted(false, OLD);
        assertAccepted(true, next);
        assertRefused("no previous secret key", () -> run("client-user retire-key shop"));
        String audit = cluster.admin().get("/audit").toString();
        assertTrue(audit.contains("ROTATE_CLIENT_KEY") && audit.contains("RETIRE_CLIENT_KEY"));
        assertFalse(audit.contains(next) || audit.contains(OLD));
    }

    @Test
    void aConnectedClientIsNotInterruptedUntilItsKeyExpires() throws Exception {
        try (JMSContext running = jms(OLD)) {
            send(running);
            rotate(" --valid-hours 1");
            send(running);

            String next =
                    cluster.admin()
                            .post(
                                    "/client-users/shop/rotate-key",
                                    Map.of("previousValidSeconds", 1, "replace", true))
                            .path("secretKey")
                            .asText();
            cluster.await("the expiry", () -> cluster.admin().get("/key-rotations").isEmpty());
            assertThrows(JMSSecurityRuntimeException.class, () -> send(running));
            assertThrows(JMSSecurityRuntimeException.class, running::close);
            assertAccepted(true, next);
        }
    }

    @Test
    void keysFilesAreYamlAndAKeyStoredWithQuotesStillWorks() throws Exception {
        String send = "send orders body --nameserver " + cluster.nameServer() + " --keys ";
        for (Map.Entry<String, String> secret :
                Map.of("\"12345678\"", "12345678", "'p@ss #word1'", "p@ss #word1").entrySet()) {
            String user = "user" + secret.getValue().length();
            Path keys = file("accessKey: " + user + "\nsecretKey: " + secret.getKey());
            String printed = run("client-user create " + user + " --administrator --keys " + keys);
            assertEquals(
                    secret.getValue(),
                    Objects.requireNonNull(access().rules().users().get(user)).secretKey());
            run(send + keys);
            assertEquals(
                    "Client user " + user + " has the secret key from " + keys + ".\n", printed);
        }

        addUser("earlier", "\"12345678\"");
        run(send + file("accessKey: earlier\nsecretKey: \"12345678\""));
        run(send + file("accessKey: earlier\nsecretKey: '\"12345678\"'"));

        // If both values were quoted, the earlier release stored the escapes.
        addUser("escaped", "pass\\\\word");
        run(send + file("accessKey: \"escaped\"\nsecretKey: \"pass\\\\word\""));
        addUser("doubled", "pass''word");
        run(send + file("accessKey: 'doubled'\nsecretKey: 'pass''word'"));
        addUser("invalid", "pass\\word");
        run(send + file("accessKey: \"invalid\"\nsecretKey: \"pass\\word\""));

        Path two =
                file(
                        "- accessKey: a\n  secretKey: 12345678\n- accessKey: shop\n  secretKey: "
                                + OLD);
        assertRefused("must have one account", () -> run(send + two));
        assertRefused("must have one account", () -> run("client-user create b --keys " + two));
    }
}
