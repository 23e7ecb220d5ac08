package io.waystation.quickstart;

import java.util.Properties;

import javax.jms.ConnectionFactory;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Queue;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/** Sends messages in a JMS transaction and receives them. The argument is the connection URL. */
public final class JmsExample {
    private static final int MESSAGES = 3;
    private static final long TIMEOUT_MS = 30_000;

    private JmsExample() {}

    @SuppressWarnings("BanJNDI") // The provider's JNDI context is in memory and makes no remote
    // lookups.
    public static void main(String[] arguments) throws NamingException {
        Properties jndi = new Properties();
        jndi.setProperty(
                Context.INITIAL_CONTEXT_FACTORY,
                "io.waystation.jms.WaystationInitialContextFactory");
        jndi.setProperty(Context.PROVIDER_URL, arguments[0]);
        ConnectionFactory factory =
                (ConnectionFactory) new InitialContext(jndi).lookup("ConnectionFactory");

        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue orders = context.createQueue("QUICKSTART.ORDERS");
            for (int i = 1; i <= MESSAGES; i++) {
                context.createProducer().send(orders, "Order " + i);
            }
            context.commit();
            System.out.println("   sent " + MESSAGES + " messages to queue " + orders);

            JMSConsumer consumer = context.createConsumer(orders);
            for (int i = 1; i <= MESSAGES; i++) {
                String text = consumer.receiveBody(String.class, TIMEOUT_MS);
                if (text == null) {
                    throw new IllegalStateException("Message " + i + " did not arrive");
                }
                System.out.println("   received: " + text);
            }
            context.commit();
        }
    }
}
