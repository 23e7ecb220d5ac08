package io.waystation.jms;

import static io.waystation.jms.error.JmsExceptions.runUnchecked;
import static io.waystation.jms.error.JmsExceptions.unchecked;

import io.waystation.jms.context.WaystationContext;
import io.waystation.jms.context.WaystationXAContext;
import io.waystation.jms.destination.DestinationSyntax;
import io.waystation.jms.link.ConnectionUrl;
import io.waystation.jms.session.Domain;
import io.waystation.jms.session.WaystationConnection;
import io.waystation.jms.session.WaystationXAConnection;
import io.waystation.wire.Credentials;

import org.jspecify.annotations.Nullable;

import java.io.Serializable;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.jms.Connection;
import javax.jms.JMSContext;
import javax.jms.JMSException;
import javax.jms.QueueConnection;
import javax.jms.QueueConnectionFactory;
import javax.jms.TopicConnection;
import javax.jms.TopicConnectionFactory;
import javax.jms.XAConnection;
import javax.jms.XAJMSContext;
import javax.jms.XAQueueConnection;
import javax.jms.XAQueueConnectionFactory;
import javax.jms.XATopicConnection;
import javax.jms.XATopicConnectionFactory;
import javax.naming.ConfigurationException;
import javax.naming.Reference;
import javax.naming.Referenceable;
import javax.naming.StringRefAddr;

/**
 * Creates connections of every kind (plain, queue, topic and XA) to a Waystation cluster.
 *
 * <pre>{@code
 * new WaystationConnectionFactory("waystation://host:9876,host2:9876")
 * }</pre>
 *
 * <p>The URL lists name servers and may have options; see {@code docs/tasks/jms.md}. It is
 * validated when a connection is created. Bean properties override URL options. The serialized form
 * and the JNDI reference include the password. Thread-safe.
 */
public class WaystationConnectionFactory
        implements QueueConnectionFactory,
                TopicConnectionFactory,
                XAQueueConnectionFactory,
                XATopicConnectionFactory,
                Referenceable,
                Serializable {

    /** The URL of a node with default settings on this machine. */
    public static final String DEFAULT_URL = "waystation://127.0.0.1:9876";

    /**
     * The session mode in which {@link javax.jms.Message#acknowledge} acknowledges only that
     * message. It has ActiveMQ's value; Artemis's value, 101, is accepted too.
     */
    public static final int INDIVIDUAL_ACKNOWLEDGE = WaystationConnection.INDIVIDUAL_ACKNOWLEDGE;

    private static final long serialVersionUID = 1L;

    private volatile @Nullable String url;
    private volatile @Nullable String user;
    private volatile @Nullable String password;
    private volatile @Nullable String clientID;
    private volatile @Nullable Boolean vendorSyntax;
    private transient @Nullable AtomicBoolean hasWarnedOfSyntax;

    /** Creates a factory for {@link #DEFAULT_URL}. */
    public WaystationConnectionFactory() {
        this(DEFAULT_URL);
    }

    public WaystationConnectionFactory(@Nullable String url) {
        this(url, null, null);
    }

    /** Creates a factory whose connections authenticate with a user's access key and secret key. */
    public WaystationConnectionFactory(
            @Nullable String url, @Nullable String user, @Nullable String password) {
        this.url = url;
        this.user = user;
        this.password = password;
    }

    public @Nullable String getUrl() {
        return url;
    }

    public void setUrl(String url) {
        this.url = url;
    }

    public @Nullable String getUser() {
        return user;
    }

    public void setUser(@Nullable String user) {
        this.user = user;
    }

    public @Nullable String getPassword() {
        return password;
    }

    public void setPassword(@Nullable String password) {
        this.password = password;
    }

    public @Nullable String getClientID() {
        return clientID;
    }

    /**
     * Sets the client ID of new connections. Only one connection at a time can use a given client
     * ID.
     */
    public void setClientID(@Nullable String clientID) {
        this.clientID = clientID;
    }

    /** Returns the value of the bean property, which is false if only the URL has the option. */
    public boolean isVendorSyntax() {
        return Boolean.TRUE.equals(vendorSyntax);
    }

    /**
     * Sets whether new connections understand the destination names of ActiveMQ, Artemis and IBM
     * MQ; see {@code docs/tasks/jms.md#vendor-syntax}.
     */
    public void setVendorSyntax(boolean vendorSyntax) {
        this.vendorSyntax = vendorSyntax;
    }

    /** Sets {@link #setVendorSyntax} from a JNDI setting, unless that is absent. */
    void configureVendorSyntax(@Nullable String text) throws ConfigurationException {
        if (text == null) {
            return;
        }
        if (!text.matches("(?i)true|false")) {
            throw new ConfigurationException(DestinationSyntax.OPTION + " must be true or false");
        }
        setVendorSyntax(Boolean.parseBoolean(text));
    }

    private synchronized DestinationSyntax syntax(ConnectionUrl parsed) {
        if (hasWarnedOfSyntax == null) {
            hasWarnedOfSyntax = new AtomicBoolean();
        }
        Boolean property = vendorSyntax;
        return new DestinationSyntax(
                property == null ? parsed.usesVendorSyntax() : property, hasWarnedOfSyntax);
    }

    @Override
    public Connection createConnection() throws JMSException {
        return createConnection(user, password);
    }

    @Override
    public Connection createConnection(@Nullable String name, @Nullable String secret)
            throws JMSException {
        return connect(Domain.ANY, name, secret);
    }

    @Override
    public QueueConnection createQueueConnection() throws JMSException {
        return createQueueConnection(user, password);
    }

    @Override
    public QueueConnection createQueueConnection(@Nullable String name, @Nullable String secret)
            throws JMSException {
        return connect(Domain.QUEUE, name, secret);
    }

    @Override
    public TopicConnection createTopicConnection() throws JMSException {
        return createTopicConnection(user, password);
    }

    @Override
    public TopicConnection createTopicConnection(@Nullable String name, @Nullable String secret)
            throws JMSException {
        return connect(Domain.TOPIC, name, secret);
    }

    @Override
    public XAConnection createXAConnection() throws JMSException {
        return createXAConnection(user, password);
    }

    @Override
    public XAConnection createXAConnection(@Nullable String name, @Nullable String secret)
            throws JMSException {
        return connectXa(Domain.ANY, name, secret);
    }

    @Override
    public XAQueueConnection createXAQueueConnection() throws JMSException {
        return createXAQueueConnection(user, password);
    }

    @Override
    public XAQueueConnection createXAQueueConnection(@Nullable String name, @Nullable String secret)
            throws JMSException {
        return connectXa(Domain.QUEUE, name, secret);
    }

    @Override
    public XATopicConnection createXATopicConnection() throws JMSException {
        return createXATopicConnection(user, password);
    }

    @Override
    public XATopicConnection createXATopicConnection(@Nullable String name, @Nullable String secret)
            throws JMSException {
        return connectXa(Domain.TOPIC, name, secret);
    }

    @Override
    public JMSContext createContext() {
        return createContext(user, password);
    }

    @Override
    public JMSContext createContext(int sessionMode) {
        return createContext(user, password, sessionMode);
    }

    @Override
    public JMSContext createContext(@Nullable String name, @Nullable String secret) {
        return createContext(name, secret, JMSContext.AUTO_ACKNOWLEDGE);
    }

    @Override
    public JMSContext createContext(
            @Nullable String name, @Nullable String secret, int sessionMode) {
        runUnchecked(() -> WaystationConnection.checkSessionMode(sessionMode));
        return WaystationContext.create(
                unchecked(() -> connect(Domain.ANY, name, secret)), sessionMode);
    }

    @Override
    public XAJMSContext createXAContext() {
        return createXAContext(user, password);
    }

    @Override
    public XAJMSContext createXAContext(@Nullable String name, @Nullable String secret) {
        return WaystationXAContext.create(unchecked(() -> connectXa(Domain.ANY, name, secret)));
    }

    private WaystationConnection connect(
            Domain domain, @Nullable String name, @Nullable String secret) throws JMSException {
        return open(WaystationConnection::new, domain, name, secret);
    }

    private WaystationXAConnection connectXa(
            Domain domain, @Nullable String name, @Nullable String secret) throws JMSException {
        return open(WaystationXAConnection::new, domain, name, secret);
    }

    private interface ConnectionConstructor<C> {
        C create(
                ConnectionUrl url,
                Optional<Credentials> credentials,
                DestinationSyntax syntax,
                Domain domain)
                throws JMSException;
    }

    /** Connects to the cluster and claims the client ID, if one is configured. */
    private <C extends Connection> C open(
            ConnectionConstructor<C> constructor,
            Domain domain,
            @Nullable String name,
            @Nullable String secret)
            throws JMSException {
        ConnectionUrl parsed = ConnectionUrl.parse(url);
        Optional<Credentials> credentials =
                name == null || name.isEmpty()
                        ? parsed.credentials(user, password)
                        : parsed.credentials(name, secret);
        String id = clientID == null ? parsed.clientId() : clientID;
        C connection = constructor.create(parsed, credentials, syntax(parsed), domain);
        if (id != null && !id.isEmpty()) {
            try {
                connection.setClientID(id);
            } catch (JMSException e) {
                connection.close();
                throw e;
            }
        }
        return connection;
    }

    @Override
    public Reference getReference() {
        Reference reference =
                new Reference(
                        WaystationConnectionFactory.class.getName(),
                        WaystationObjectFactory.class.getName(),
                        null);
        addIfSet(reference, "url", url);
        addIfSet(reference, "user", user);
        addIfSet(reference, "password", password);
        addIfSet(reference, "clientID", clientID);
        addIfSet(reference, DestinationSyntax.OPTION, vendorSyntax);
        return reference;
    }

    private static void addIfSet(Reference reference, String key, @Nullable Object value) {
        if (value != null) {
            reference.add(new StringRefAddr(key, value.toString()));
        }
    }
}
