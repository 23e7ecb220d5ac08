package io.waystation.console.move;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQDestination;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;

/** The shop's Java application, with ActiveMQ's client. Not thread-safe. */
final class Shop implements AutoCloseable {
    static final List<String> DOMESTIC_ORDERS = orders("HOME");
    static final List<String> FOREIGN_ORDERS = orders("ABROAD");
    static final String PRICES = "topic://VirtualTopic.Prices";
    static final String BILLING_PRICES = "Consumer.Billing.VirtualTopic.Prices";
    static final String WEB_PRICES = "Consumer.Web.VirtualTopic.Prices";
    static final String INVOICES = "SHOP.INVOICES";
    static final String ARCHIVE = "SHOP.ARCHIVE";
    static final String PAYMENTS = "SHOP.PAYMENTS";
    static final String FORECASTS = "SHOP.FORECASTS";
    static final String CLICKS = "SHOP.CLICKS";
    static final String REPORTS = "REPORTS";

    private static final String DUE_MS = "dueMs";
    private static final long TIMEOUT_MS = 120_000;

    private final Deliveries deliveries;
    private final Connection connection;
    private final Session session;
    private final MessageProducer producer;

    Shop(Site site, String user, Deliveries deliveries) throws JMSException {
        this.deliveries = deliveries;
        connection = site.java().createConnection(user, user + "-password");
        ((ActiveMQConnection) connection).getRedeliveryPolicy().setMaximumRedeliveries(0);
        connection.start();
        session = connection.createSession();
        producer = session.createProducer(null);
    }

    private static List<String> orders(String region) {
        return IntStream.range(0, 100).mapToObj(i -> "ORDERS." + region + ".STORE" + i).toList();
    }

    /** Sends messages to each destination. */
    void send(List<String> destinations, int count) throws JMSException {
        for (String destination : destinations) {
            for (int i = 0; i < count; i++) {
                send(destination, Duration.ZERO);
            }
        }
    }

    void send(String destination, Duration delay) throws JMSException {
        String body = UUID.randomUUID().toString();
        Message message = session.createTextMessage(body);
        if (delay.isPositive()) {
            message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, delay.toMillis());
            message.setLongProperty(DUE_MS, System.currentTimeMillis() + delay.toMillis());
        }
        deliveries.expect(
                body,
                switch (destination) {
                    case PRICES -> List.of(BILLING_PRICES, WEB_PRICES);
                    case INVOICES -> List.of(INVOICES, ARCHIVE);
                    default -> List.of(destination);
                });
        producer.send(
                ActiveMQDestination.createDestination(destination, ActiveMQDestination.QUEUE_TYPE),
                message);
    }

    /** Sends payments, and gives up on each, so that they become dead letters. */
    void failPayments(int count) throws JMSException {
        send(List.of(PAYMENTS), count);
        try (Session failing = connection.createSession(Session.SESSION_TRANSACTED)) {
            MessageConsumer payments = failing.createConsumer(failing.createQueue(PAYMENTS));
            for (int i = 0; i < count; i++) {
                Objects.requireNonNull(payments.receive(TIMEOUT_MS), "No payment arrived");
                failing.rollback();
            }
        }
    }

    /** Consumes queues until the application closes. */
    void consume(List<String> queues) throws JMSException {
        for (String queue : queues) {
            consume(queue, queue);
        }
    }

    /** Consumes a queue whose messages were sent to another. */
    void consume(String queue, String origin) throws JMSException {
        Session consuming = connection.createSession();
        consuming
                .createConsumer(consuming.createQueue(queue))
                .setMessageListener(message -> record(origin, message));
    }

    private void record(String queue, Message message) {
        try {
            if (message.propertyExists(DUE_MS)
                    && System.currentTimeMillis() < message.getLongProperty(DUE_MS)) {
                deliveries.fail("A scheduled message of " + queue + " arrived early");
            }
            deliveries.record(queue, message.getBody(String.class));
        } catch (JMSException e) {
            deliveries.fail(e.toString());
        }
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }
}
