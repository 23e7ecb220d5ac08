package shop;

import com.aliyun.openservices.ons.api.Action;
import com.aliyun.openservices.ons.api.Consumer;
import com.aliyun.openservices.ons.api.Message;
import com.aliyun.openservices.ons.api.ONSFactory;
import com.aliyun.openservices.ons.api.Producer;
import com.aliyun.openservices.ons.api.PropertyKeyConst;

import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;

/** Sends and receives an order with Aliyun's client. */
public final class Shop {
    public static void main(String[] addresses) {
        Properties properties = new Properties();
        properties.put(PropertyKeyConst.NAMESRV_ADDR, addresses[0]);
        properties.put(PropertyKeyConst.AccessKey, "shop");
        properties.put(PropertyKeyConst.SecretKey, "secret");
        properties.put(PropertyKeyConst.GROUP_ID, "GID_billing");
        Producer producer = ONSFactory.createProducer(properties);
        producer.start();
        producer.send(new Message("orders", "new", "two tickets".getBytes(StandardCharsets.UTF_8)));

        CompletableFuture<String> received = new CompletableFuture<>();
        Consumer consumer = ONSFactory.createConsumer(properties);
        consumer.subscribe(
                "orders",
                "new",
                (message, context) -> {
                    received.complete(new String(message.getBody(), StandardCharsets.UTF_8));
                    return Action.CommitMessage;
                });
        consumer.start();
        System.out.println("Received: " + received.join());
        System.exit(0);
    }
}
