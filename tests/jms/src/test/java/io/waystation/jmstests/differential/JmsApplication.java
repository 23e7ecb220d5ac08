package io.waystation.jmstests.differential;

import io.waystation.jmstests.differential.Step.Mode;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.message.JmsMessageSupport;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Executes a program with ActiveMQ's client or with Qpid JMS. */
final class JmsApplication extends Application {
    /** Qpid's constant for individual acknowledgement. */
    private static final int QPID_INDIVIDUAL = 101;

    private final boolean isQpid;
    private final Map<String, Client> clients = new HashMap<>();
    private final Map<String, Consumer> consumers = new HashMap<>();
    private final Map<String, Destination> temporaries = new HashMap<>();
    private final Map<String, Message> sent = new HashMap<>();
    private final Map<String, Message> received = new HashMap<>();

    private record Client(
            Connection connection,
            Session session,
            Session spare,
            MessageProducer barrier,
            Map<String, MessageProducer> producers) {
        /**
         * The clients do not wait for an acknowledgement or a close. A broker executes them before
         * it confirms a later send.
         */
        void sync() throws JMSException {
            barrier.send(spare.createMessage(), DeliveryMode.NON_PERSISTENT, 4, 0);
        }
    }

    private record Consumer(Client client, MessageConsumer messages, Map<String, Message> seen) {}

    JmsApplication(Program program, int port) {
        super(program, port);
        isQpid = program.protocol == Protocol.AMQP;
    }

    @Override
    void connect(Step.Connect step, int port) throws JMSException {
        String options =
                step.options().stream().map(option -> "&" + option).collect(Collectors.joining());
        ConnectionFactory factory =
                isQpid
                        ? new JmsConnectionFactory(
                                "amqp://127.0.0.1:"
                                        + port
                                        + "?jms.forceSyncSend=true&jms.validateSelector=false"
                                        + "&jms.requestTimeout="
                                        + WAIT_MS
                                        + options)
                        : new ActiveMQConnectionFactory(
                                "tcp://127.0.0.1:"
                                        + port
                                        + "?jms.alwaysSyncSend=true&tcpNoDelay=true"
                                        + "&jms.redeliveryPolicy.initialRedeliveryDelay=0"
                                        + "&jms.redeliveryPolicy.redeliveryDelay=0"
                                        + options);
        Connection connection = factory.createConnection(step.user(), Brokers.PASSWORD);
        try {
            connection.setClientID(clientIdOf(step.client()));
            connection.start();
            Session spare = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            clients.put(
                    step.client(),
                    new Client(
                            connection,
                            connection.createSession(
                                    step.mode() == Mode.TRANSACTED, constantOf(step.mode())),
                            spare,
                            spare.createProducer(spare.createTopic("OPEN.BARRIER")),
                            new HashMap<>()));
        } catch (JMSException e) {
            closeFailed(connection);
            throw e;
        }
    }

    private int constantOf(Mode mode) {
        return switch (mode) {
            case AUTO -> Session.AUTO_ACKNOWLEDGE;
            case DUPS_OK -> Session.DUPS_OK_ACKNOWLEDGE;
            case CLIENT -> Session.CLIENT_ACKNOWLEDGE;
            case INDIVIDUAL -> isQpid ? QPID_INDIVIDUAL : ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE;
            case TRANSACTED -> Session.SESSION_TRANSACTED;
        };
    }

    @Override
    void disconnect(String client, boolean isDropped) throws JMSException {
        Connection connection = get(clients, client).connection;
        clients.remove(client);
        if (isDropped) {
            closeFailed(connection);
        } else {
            connection.close();
        }
    }

    private static void closeFailed(Connection connection) {
        try {
            connection.close();
        } catch (JMSException _) {
            // The client has freed its threads, and reports that its socket has gone.
        }
    }

    @Override
    void flush(String client) throws JMSException {
        get(clients, client).sync();
    }

    @Override
    void closeAll() {
        clients.values().forEach(client -> closeFailed(client.connection));
    }

    @Override
    Refusal refusalOf(Exception thrown) throws Exception {
        if (!(thrown instanceof JMSException)) {
            throw thrown;
        }
        Class<?> standard = thrown.getClass();
        while (!standard.getPackageName().equals("jakarta.jms")) {
            standard = standard.getSuperclass();
        }
        return new Refusal(standard.getSimpleName(), String.valueOf(thrown.getMessage()));
    }

    @Override
    Map<String, String> next(String name) throws JMSException, TimeoutException {
        Consumer consumer = get(consumers, name);
        Message message = consumer.messages.receive(WAIT_MS);
        if (message == null) {
            throw new TimeoutException("No message");
        }
        consumer.seen.put(message.getStringProperty(LABEL), message);
        received.put(message.getStringProperty(LABEL), message);
        return fieldsOf(message);
    }

    @Override
    Outcome execute(Step step) throws JMSException {
        switch (step) {
            case Step.Send send -> send(send);
            case Step.Subscribe subscribe -> subscribe(subscribe);
            case Step.Close(String name) -> {
                get(consumers, name).messages.close();
                get(consumers, name).client.sync();
            }
            case Step.Acknowledge(String name, String label) ->
                    get(get(consumers, name).seen, label).acknowledge();
            case Step.Reject(String name, String label) -> {
                get(get(consumers, name).seen, label)
                        .setIntProperty(
                                JmsMessageSupport.JMS_AMQP_ACK_TYPE, JmsMessageSupport.REJECTED);
                return execute(new Step.Acknowledge(name, label));
            }
            case Step.Unsubscribe(String client, String name) ->
                    get(clients, client).session.unsubscribe(name);
            case Step.Commit(String client) -> {
                get(clients, client).session.commit();
                // It may have completed the close of a consumer.
                get(clients, client).sync();
            }
            case Step.Rollback(String client) -> {
                get(clients, client).session.rollback();
                // It may have completed the close of a consumer.
                get(clients, client).sync();
            }
            case Step.Recover(String client) -> get(clients, client).session.recover();
            case Step.Browse browse -> {
                return browse(browse);
            }
            default -> throw new IllegalArgumentException(step.toString());
        }
        return Outcome.OK;
    }

    private void subscribe(Step.Subscribe step) throws JMSException {
        Client client = get(clients, step.client());
        Map<String, String> options = new TreeMap<>(step.options());
        String selector = options.remove("selector");
        String durable = options.remove("durable");
        boolean noLocal = options.remove("noLocal") != null;
        String query =
                options.entrySet().stream()
                        .map(option -> "consumer." + option)
                        .collect(Collectors.joining("&"));
        Destination source =
                destinationOf(client, step.address() + (query.isEmpty() ? "" : "?" + query));
        MessageConsumer consumer =
                durable == null
                        ? client.session.createConsumer(source, selector, noLocal)
                        : client.session.createDurableSubscriber(
                                (Topic) source, durable, selector, noLocal);
        consumers.put(step.consumer(), new Consumer(client, consumer, new HashMap<>()));
    }

    private Outcome browse(Step.Browse step) throws JMSException {
        Client client = get(clients, step.client());
        for (Client each : clients.values()) {
            each.sync();
        }
        List<Map<String, String>> messages = new ArrayList<>();
        try (QueueBrowser browser =
                client.spare.createBrowser(
                        (Queue) destinationOf(client, step.address()), step.selector())) {
            Enumeration<?> all = browser.getEnumeration();
            while (all.hasMoreElements()) {
                if (all.nextElement() instanceof Message message) {
                    messages.add(Map.of(LABEL, message.getStringProperty(LABEL)));
                }
            }
        }
        return Outcome.of(messages);
    }

    private void send(Step.Send step) throws JMSException {
        Client client = get(clients, step.client());
        Map<String, Object> fields = step.fields();
        Message message = create(client.session, step);
        message.setStringProperty(LABEL, step.label());
        message.setStringProperty(SENDER, userOf(step.client()));
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            if (!HEADERS.contains(field.getKey())) {
                message.setObjectProperty(field.getKey(), field.getValue());
            }
        }
        message.setJMSType((String) fields.get("type"));
        message.setJMSCorrelationID((String) fields.get("correlation-id"));
        if (fields.get("reply-to") instanceof String address) {
            message.setJMSReplyTo(destinationOf(client, address));
        }
        int ttlMs = (Integer) fields.getOrDefault("ttl", 0);
        MessageProducer producer = client.producers.get(step.address());
        if (producer == null) {
            producer = client.session.createProducer(destinationOf(client, step.address()));
            client.producers.put(step.address(), producer);
        }
        if (isQpid) {
            producer.setDeliveryDelay((Long) fields.getOrDefault("delay", 0L));
        }
        producer.send(
                message,
                (Boolean) get(fields, "persistent")
                        ? DeliveryMode.PERSISTENT
                        : DeliveryMode.NON_PERSISTENT,
                (Integer) fields.getOrDefault("priority", Message.DEFAULT_PRIORITY),
                ttlMs);
        sent.put(step.label(), message);
        if (ttlMs == EXPIRED) {
            // A broker may count the time to live from the arrival.
            long expiredMs = System.currentTimeMillis() + EXPIRED;
            await().until(() -> System.currentTimeMillis() > expiredMs);
        }
    }

    private static Message create(Session session, Step.Send step) throws JMSException {
        String text = textOf(step);
        return switch (step.body()) {
            case TEXT, EMPTY, LARGE -> session.createTextMessage(text);
            case NONE -> session.createMessage();
            case OBJECT -> session.createObjectMessage(text);
            case BYTES -> {
                BytesMessage bytes = session.createBytesMessage();
                bytes.writeBytes(text.getBytes(StandardCharsets.UTF_16LE));
                yield bytes;
            }
            case MAP -> {
                MapMessage map = session.createMapMessage();
                map.setString("text", text);
                map.setShort("number", (short) 7);
                yield map;
            }
            case STREAM -> {
                StreamMessage stream = session.createStreamMessage();
                stream.writeString(text);
                stream.writeFloat(2.5f);
                yield stream;
            }
        };
    }

    private Destination destinationOf(Client client, String address) throws JMSException {
        if (address.startsWith("reply:")) {
            return get(received, address.substring("reply:".length())).getJMSReplyTo();
        } else if (address.startsWith("/temp-")) {
            if (!temporaries.containsKey(address)) {
                temporaries.put(
                        address,
                        address.startsWith("/temp-queue/")
                                ? client.spare.createTemporaryQueue()
                                : client.spare.createTemporaryTopic());
            }
            return get(temporaries, address);
        }
        String kind = address.substring(0, "/queue/".length());
        String name = address.replace(kind, "").replaceAll("/(queue|topic)/", "$1://");
        return kind.equals("/queue/")
                ? client.session.createQueue(name)
                : client.session.createTopic(name);
    }

    private Map<String, String> fieldsOf(Message message) throws JMSException {
        Map<String, String> fields = new TreeMap<>();
        for (Object name : Collections.list((Enumeration<?>) message.getPropertyNames())) {
            fields.put((String) name, typed(message.getObjectProperty((String) name)));
        }
        Message original = get(sent, message.getStringProperty(LABEL));
        fields.put("message-id", asSent(original.getJMSMessageID(), message.getJMSMessageID()));
        fields.put("timestamp", asSent(original.getJMSTimestamp(), message.getJMSTimestamp()));
        fields.put("expires", asSent(original.getJMSExpiration(), message.getJMSExpiration()));
        if (message.getObjectProperty("originalExpiration") instanceof Long expirationMs) {
            fields.put("originalExpiration", asSent(original.getJMSExpiration(), expirationMs));
        }
        fields.put("destination", addressOf(message.getJMSDestination()));
        fields.put("reply-to", addressOf(message.getJMSReplyTo()));
        fields.put("type", Objects.toString(message.getJMSType()));
        fields.put("correlation-id", Objects.toString(message.getJMSCorrelationID()));
        fields.put("priority", Integer.toString(message.getJMSPriority()));
        fields.put(
                "persistent",
                Boolean.toString(message.getJMSDeliveryMode() == DeliveryMode.PERSISTENT));
        fields.put(REDELIVERED, Boolean.toString(message.getJMSRedelivered()));
        fields.put(COUNT, Integer.toString(message.getIntProperty(COUNT)));
        fields.put("JMSXUserID", Objects.toString(message.getStringProperty("JMSXUserID")));
        fields.put("body", shorten(bodyOf(message)));
        if (message instanceof ActiveMQMessage own) {
            fields.put(
                    "original-destination", addressOf((Destination) own.getOriginalDestination()));
            fields.put("first-of-group", Boolean.toString(own.isJMSXGroupFirstForConsumer()));
        }
        fields.values().removeIf("null"::equals);
        return fields;
    }

    private static String asSent(Object original, Object value) {
        return original.equals(value) ? "as sent" : value.equals(0L) ? "0" : "changed";
    }

    private static String typed(@Nullable Object value) {
        return value == null || value instanceof String
                ? String.valueOf(value)
                : value.getClass().getSimpleName() + " " + value;
    }

    private String addressOf(@Nullable Destination destination) throws JMSException {
        return switch (destination) {
            case null -> "null";
            case TemporaryQueue _, TemporaryTopic _ ->
                    temporaries.entrySet().stream()
                            .filter(entry -> entry.getValue().equals(destination))
                            .map(Map.Entry::getKey)
                            .findFirst()
                            .orElse("another temporary destination");
            case Queue queue -> "/queue/" + queue.getQueueName();
            default -> "/topic/" + ((Topic) destination).getTopicName();
        };
    }

    private static String bodyOf(Message message) throws JMSException {
        return switch (message) {
            case TextMessage text -> "text " + text.getText();
            case ObjectMessage object -> "object " + object.getObject();
            case MapMessage map ->
                    "map " + typed(map.getObject("text")) + ", " + typed(map.getObject("number"));
            case StreamMessage stream -> {
                stream.reset();
                yield "stream " + typed(stream.readObject()) + ", " + typed(stream.readObject());
            }
            case BytesMessage bytes -> {
                bytes.reset();
                byte[] content = new byte[(int) bytes.getBodyLength()];
                bytes.readBytes(content);
                yield "bytes " + HexFormat.of().formatHex(content);
            }
            default -> "none";
        };
    }
}
