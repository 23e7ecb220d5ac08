package shop;

import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.stereotype.Service;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** An application that knows only RocketMQ's starter. */
@SpringBootApplication
public class Shop {
    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @Service
    @RocketMQMessageListener(topic = "orders", consumerGroup = "billing")
    static class Billing implements RocketMQListener<String> {
        final BlockingQueue<String> invoices = new LinkedBlockingQueue<>();

        @Override
        public void onMessage(String order) {
            invoices.add("invoice for " + order);
        }
    }
}
