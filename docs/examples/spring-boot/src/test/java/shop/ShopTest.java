package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.test.TestBroker;
import io.waystation.test.WaystationTest;

import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import java.util.concurrent.TimeUnit;

@SpringBootTest(properties = "rocketmq.producer.group=shop")
@WaystationTest(topics = "orders")
class ShopTest {
    @Autowired RocketMQTemplate template;
    @Autowired Shop.Billing billing;

    @Test
    void anOrderIsBilled() throws InterruptedException {
        template.syncSend("orders", "two tickets", 30_000);

        assertEquals("invoice for two tickets", billing.invoices.poll(60, TimeUnit.SECONDS));
    }

    @Test
    void waystationsClientRunsBesideRocketMqs(TestBroker broker) throws InterruptedException {
        try (Waystation client = Waystation.connect(ClientOptions.of(broker.nameServers()))) {
            client.producer(ProducerOptions.group("kiosk")).send(Message.of("orders", "a map"));
        }

        assertEquals("invoice for a map", billing.invoices.poll(60, TimeUnit.SECONDS));
    }
}
