package io.waystation.jmstests.provider;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.jmstests.JmsFixture;
import io.waystation.system.drill.TestCluster;
import io.waystation.wire.Credentials;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;

import javax.jms.Connection;
import javax.jms.ConnectionFactory;
import javax.jms.DeliveryMode;
import javax.jms.JMSSecurityException;
import javax.jms.JMSSecurityRuntimeException;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Queue;
import javax.jms.Session;

/**
 * Tests JMS access control, in which the user name and password are a client user's access key and
 * secret key.
 */
@Tag("full")
@Tag("jms")
class AccessControlTest extends JmsFixture {
    @Test
    void connectionsHaveThePermissionsOfTheirClientUser(@TempDir Path directory) throws Exception {
        TestCluster cluster = closeLater(TestCluster.standalone(WARM, Map.of()).start());
        cluster.setUpAdministrator();
        Path keyFile = directory.resolve("keys");
        Files.writeString(
                keyFile,
                cluster.commandAsAdministrator(
                        "client-user", "create", "shop", "--topic", "ORDERS*=PUB|SUB"));
        Credentials keys = Credentials.read(keyFile);
        cluster.commandAsAdministrator("client-user", "access-control", "on");
        ConnectionFactory secured = new WaystationConnectionFactory(cluster.url());
        assertThrows(
                JMSSecurityException.class,
                () -> {
                    // Connect repeatedly until a connection is rejected, because the brokers enable
                    // access control shortly after the command returns.
                    while (!Thread.interrupted()) {
                        secured.createConnection().close();
                    }
                });
        assertThrows(
                JMSSecurityRuntimeException.class,
                () -> secured.createContext(keys.accessKey(), "wrong"));

        Connection asShop =
                connect(
                        new WaystationConnectionFactory(
                                cluster.url(), keys.accessKey(), keys.secretKey()));
        Session shop = asShop.createSession();
        assertEachThrows(
                JMSSecurityException.class,
                () -> sendIn(shop, queue, "a"),
                () -> shop.createConsumer(queue));
        Queue orders = shop.createQueue("ORDERS.IN");
        sendIn(shop, orders, "a");
        MessageConsumer consumer = shop.createConsumer(orders);
        expect(consumer, "a");

        cluster.commandAsAdministrator("client-user", "change", "shop", "--topic", "ORDERS*=PUB");
        assertThrows(
                JMSSecurityException.class,
                () -> {
                    while (!Thread.interrupted()) {
                        consumer.receiveNoWait();
                    }
                });
        assertThrows(JMSSecurityException.class, consumer::receive);

        // Without a session that has received, non-persistent sends soon stop waiting.
        shop.close();
        Session sender = asShop.createSession();
        MessageProducer producer = sender.createProducer(orders);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        CountDownLatch sent = new CountDownLatch(1_000);
        Future<?> flood =
                inBackground(() ->
                        assertThrows(
                                JMSSecurityException.class,
                                () -> {
                                    try (producer) {
                                        while (!Thread.interrupted()) {
                                            producer.send(sender.createMessage());
                                            sent.countDown();
                                        }
                                    }
                                }));
        sent.await();
        cluster.commandAsAdministrator("client-user", "change", "shop", "--topic", "ORDERS*=SUB");
        flood.get();
    }
}
