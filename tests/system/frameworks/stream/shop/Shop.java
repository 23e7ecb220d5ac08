package shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.annotation.Bean;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Sends and receives an order with Spring Cloud Stream's binder for RocketMQ. */
@SpringBootApplication
public class Shop {
    private static final CompletableFuture<String> RECEIVED = new CompletableFuture<>();

    @Bean
    Consumer<String> bill() {
        return RECEIVED::complete;
    }

    public static void main(String[] addresses) {
        SpringApplication.run(
                        Shop.class,
                        "--spring.cloud.stream.rocketmq.binder.name-server=" + addresses[0],
                        "--spring.cloud.function.definition=bill",
                        "--spring.cloud.stream.bindings.bill-in-0.destination=orders",
                        "--spring.cloud.stream.bindings.bill-in-0.group=billing")
                .getBean(StreamBridge.class)
                .send("orders", "two tickets");
        System.out.println("Received: " + RECEIVED.join());
        System.exit(0);
    }
}
