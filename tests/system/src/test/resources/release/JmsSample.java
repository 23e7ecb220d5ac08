import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Message;
import javax.jms.XAJMSContext;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * A JMS application that stores state under one release and verifies it under another. Arguments:
 * {@code write} or {@code verify}, the connection URL, and a prefix for all names.
 */
public final class JmsSample {
    private static final int TIMEOUT_MS = 120_000;
    private static final int PRIORITY = 7;

    private final io.waystation.jms.WaystationConnectionFactory factory;
    private final String name;

    private JmsSample(String url, String name) {
        this.factory = new io.waystation.jms.WaystationConnectionFactory(url);
        this.name = name;
    }

    public static void main(String[] arguments) throws Exception {
        JmsSample sample = new JmsSample(arguments[1], arguments[2]);
        if (arguments[0].equals("write")) {
            sample.write();
        } else {
            sample.verify();
        }
    }

    private void write() throws Exception {
        try (JMSContext jms = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            subscribe(jms).close();
            jms.createProducer().send(jms.createTopic(name + "PRICES"), "price");
            jms.createProducer().send(jms.createQueue(name + "KEPT"), "kept");
            for (String text : new String[] {"consumed", "in-doubt", "订单"}) {
                jms.createProducer()
                        .setPriority(PRIORITY)
                        .setProperty("region", "süd")
                        .send(jms.createQueue(name + "WORK"), text);
            }
            jms.commit();
            expect("consumed", text(jms.createConsumer(jms.createQueue(name + "WORK"))));
            jms.commit();
        }
        try (XAJMSContext jms = factory.createXAContext()) {
            XAResource xa = jms.getXAResource();
            Xid decided = new Branch(name + "decided");
            xa.start(decided, XAResource.TMNOFLAGS);
            expect("in-doubt", text(jms.createConsumer(jms.createQueue(name + "WORK"))));
            jms.createProducer().send(jms.createQueue(name + "RESULTS"), "prepared");
            xa.end(decided, XAResource.TMSUCCESS);
            xa.prepare(decided);

            Xid undecided = new Branch(name + "undecided");
            xa.start(undecided, XAResource.TMNOFLAGS);
            jms.createProducer().send(jms.createQueue(name + "RESULTS"), "never committed");
            xa.end(undecided, XAResource.TMSUCCESS);
            xa.prepare(undecided);
        }
    }

    private void verify() throws Exception {
        try (JMSContext jms = factory.createContext();
                XAJMSContext recovery = factory.createXAContext()) {
            expect("price", text(subscribe(jms)));
            JMSConsumer work = jms.createConsumer(jms.createQueue(name + "WORK"));
            Message order = work.receive(TIMEOUT_MS);
            expect("订单", order.getBody(String.class));
            expect("süd", order.getStringProperty("region"));
            expect(PRIORITY, order.getJMSPriority());
            JMSConsumer results = jms.createConsumer(jms.createQueue(name + "RESULTS"));
            expect(null, results.receiveNoWait());

            XAResource xa = recovery.getXAResource();
            xa.commit(prepared(xa, "decided"), false);
            expect("prepared", text(results));
            expect(null, results.receiveNoWait());
            expect(null, work.receiveNoWait());
            prepared(xa, "undecided");
        }
    }

    private JMSConsumer subscribe(JMSContext jms) {
        return jms.createSharedDurableConsumer(jms.createTopic(name + "PRICES"), name + "desk");
    }

    private Xid prepared(XAResource xa, String branch) throws Exception {
        byte[] id = new Branch(name + branch).getGlobalTransactionId();
        return Stream.of(xa.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                .filter(xid -> Arrays.equals(id, xid.getGlobalTransactionId()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("Branch " + branch + " is not prepared"));
    }

    private static String text(JMSConsumer consumer) {
        return consumer.receiveBody(String.class, TIMEOUT_MS);
    }

    private static void expect(Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new AssertionError("Expected " + expected + ", but got " + actual);
        }
    }

    private record Branch(String id) implements Xid {
        @Override
        public int getFormatId() {
            return 1;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return id.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }
}
