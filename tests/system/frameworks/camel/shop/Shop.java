package shop;

import org.apache.camel.CamelContext;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.impl.DefaultCamelContext;

/** Sends and receives an order with Camel's component for RocketMQ. */
public final class Shop {
    public static void main(String[] addresses) throws Exception {
        String orders = "rocketmq:orders?namesrvAddr=" + addresses[0];
        CamelContext camel = new DefaultCamelContext();
        RouteBuilder.addRoutes(
                camel, routes -> routes.from(orders + "&consumerGroup=billing").to("seda:billed"));
        camel.start();

        camel.createProducerTemplate().sendBody(orders + "&producerGroup=shop", "two tickets");

        System.out.println(
                "Received: "
                        + camel.createConsumerTemplate().receiveBody("seda:billed", String.class));
        System.exit(0);
    }
}
