package io.waystation.simulation.certificate;

import static io.waystation.simulation.certificate.CertifiedNodes.SECRET;
import static io.waystation.simulation.certificate.CertifiedNodes.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;

import com.google.protobuf.ByteString;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContextBuilder;
import io.openmessaging.api.OMS;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

import javax.jms.JMSContext;
import javax.jms.JMSSecurityRuntimeException;

/** Tests how each kind of client presents its certificate. */
final class CertificateProtocolsTest extends CertifiedNodeFixture {
    @Test
    void jmsPresentsAKeyStore() throws Exception {
        String url =
                "waystation://"
                        + node.nodes.nameServer()
                        + "?connectTimeoutMs=60000&trustStore="
                        + node.trustStore;
        Path store =
                Files.write(
                        directory.resolve("shop.p12"),
                        node.company.issue("shop").pkcs12("shop", "changeit"));
        try (JMSContext context =
                new WaystationConnectionFactory(
                                url + "&keyStore=" + store + "&keyStorePassword=changeit")
                        .createContext()) {
            context.createProducer().send(context.createQueue("work"), "first");
            assertEquals(
                    "first",
                    context.createConsumer(context.createQueue("work"))
                            .receiveBody(String.class, 60_000));
            assertThrows(
                    JMSSecurityRuntimeException.class,
                    () -> context.createProducer().send(context.createQueue("denied"), "second"));
        }
        assertContains(
                "certificate is required",
                assertThrows(
                                JMSSecurityRuntimeException.class,
                                () ->
                                        new WaystationConnectionFactory(url)
                                                .createContext("shop", SECRET)
                                                .start())
                        .getMessage());
        assertContains(
                "Cannot read the client certificate",
                assertThrows(
                                JMSSecurityRuntimeException.class,
                                () ->
                                        new WaystationConnectionFactory(url + "&keyStore=" + store)
                                                .createContext()
                                                .start())
                        .getMessage());
    }

    @Test
    void theOpenMessagingDriverPresentsAKeyStore() throws Exception {
        Properties properties = new Properties();
        properties.put("trustStore", node.trustStore.toString());
        properties.put("keyStore", node.keyStore(node.company.issue("shop")).toString());
        properties.put("sendMsgTimeoutMillis", "60000");
        var producer =
                OMS.builder()
                        .driver("sofamq")
                        .endpoint(node.nodes.nameServer())
                        .build(new Properties())
                        .createProducer(properties);
        producer.start();
        try {
            assertEquals(
                    "orders",
                    producer.send(new io.openmessaging.api.Message("orders", "", new byte[] {1}))
                            .getTopic());
        } finally {
            producer.shutdown();
        }
    }

    @Test
    void aClientUsesAReplacedKeyStoreForNewConnections() throws Exception {
        Path file = node.keyStore(node.company.issueExpired("shop"));
        TlsOptions tls = node.anonymous().presenting(file, null);
        assertContains("validity", send(connect(tls), "orders"));
        Files.writeString(file, node.company.issue("shop").pem());
        assertEquals("OK", send(connect(tls), "orders"));
    }

    @Test
    void grpcNeedsACertificateAndLosesARevokedOne() throws Exception {
        TestAuthority authority = trusted("gRPC CA");
        TlsIdentity identity = authority.issue("shop");
        SslContextBuilder tls = GrpcSslContexts.forClient().trustManager(node.trustStore.toFile());
        ManagedChannel plaintext = grpc().usePlaintext().build();
        ManagedChannel anonymous = grpc().sslContext(tls.build()).build();
        ManagedChannel certified =
                grpc().sslContext(
                                tls.keyManager(
                                                identity.key(),
                                                identity.chain().toArray(X509Certificate[]::new))
                                        .build())
                        .build();
        try {
            assertContains("does not use TLS", sendGrpc(plaintext, "orders"));
            assertContains("certificate is required", sendGrpc(anonymous, "orders"));
            assertContains("OK ", sendGrpc(certified, "orders"));
            assertContains("FORBIDDEN", sendGrpc(certified, "denied"));
            upload(authority.revoke(Instant.now(), identity));
            node.nodes.await(
                    "the disconnect", () -> certified.getState(false) != ConnectivityState.READY);
            assertContains("failed the revocation", sendGrpc(certified, "orders"));
        } finally {
            plaintext.shutdownNow();
            anonymous.shutdownNow();
            certified.shutdownNow();
        }
    }

    private static NettyChannelBuilder grpc() {
        return NettyChannelBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.nodes.port(0)));
    }

    private static String sendGrpc(ManagedChannel channel, String topic) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "till");
        Message.Builder message =
                Message.newBuilder()
                        .setTopic(Resource.newBuilder().setName(topic))
                        .setBody(ByteString.copyFromUtf8("text"))
                        .setSystemProperties(
                                SystemProperties.newBuilder()
                                        .setMessageId(UUID.randomUUID().toString()));
        Status status =
                MessagingServiceGrpc.newBlockingStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .withDeadlineAfter(60, TimeUnit.SECONDS)
                        .sendMessage(SendMessageRequest.newBuilder().addMessages(message).build())
                        .getStatus();
        return status.getCode() + " " + status.getMessage();
    }
}
