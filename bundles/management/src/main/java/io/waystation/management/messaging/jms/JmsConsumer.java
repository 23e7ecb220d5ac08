package io.waystation.management.messaging.jms;

import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.List;

/**
 * An open consumer of a JMS destination.
 *
 * @param number identifies the consumer within its connection
 * @param user the client user; empty while access control is off
 * @param address the client's {@code host:port}; empty while it is disconnected
 * @param subscription the name of a durable or shared subscription, and otherwise empty
 * @param unacknowledged the number of messages that it holds, including prefetched ones
 * @param standby whether it receives nothing because another consumer is exclusive
 */
public record JmsConsumer(
        String connection,
        long number,
        String clientId,
        String user,
        String address,
        String subscription,
        String selector,
        long unacknowledged,
        boolean exclusive,
        boolean standby) {

    /**
     * The first 1,000 consumers of a destination, or fewer if their selectors are very long.
     *
     * @param total the number of all its consumers
     * @param producers the latest 50 producers of the last hour
     */
    public record Listing(List<JmsConsumer> consumers, int total, List<Producer> producers) {

        static Listing of(JmsFields response) {
            return new Listing(
                    response.get(JmsField.ITEMS).stream().map(JmsConsumer::of).toList(),
                    response.get(JmsField.COUNT),
                    response.get(JmsField.PRODUCERS, List.of()).stream()
                            .map(Producer::of)
                            .toList());
        }
    }

    /**
     * A client that has tried to send to the destination, last at {@code lastAtMs} in epoch
     * milliseconds.
     */
    public record Producer(String clientId, String user, String address, long lastAtMs) {
        private static Producer of(JmsFields item) {
            Attributes values = new Attributes(item);
            return new Producer(
                    item.get(JmsField.CLIENT_ID),
                    values.text("user"),
                    values.text("address"),
                    item.get(JmsField.TIMESTAMP));
        }
    }

    private static JmsConsumer of(JmsFields item) {
        Attributes values = new Attributes(item);
        return new JmsConsumer(
                item.get(JmsField.CONNECTION),
                item.get(JmsField.CONSUMER),
                item.get(JmsField.CLIENT_ID),
                values.text("user"),
                values.text("address"),
                item.get(JmsField.NAME),
                item.get(JmsField.SELECTOR),
                values.number("unacknowledged"),
                values.flag("exclusive"),
                values.flag("standby"));
    }
}
