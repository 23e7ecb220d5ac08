package io.waystation.jmstests.bridge;

import io.waystation.jmstests.JakartaBridge;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQJMSConnectionFactory;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.security.ActiveMQSecurityManager;
import org.apache.activemq.artemis.spi.core.security.ActiveMQSecurityManager2;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import javax.jms.ConnectionFactory;

/** Another vendor's broker, with persistence and access control, and its client. */
public enum Vendor {
    /** ActiveMQ Classic, whose client uses {@code jakarta.jms}. */
    ACTIVEMQ("activemq-client|hawtbuf|slf4j-api|jakarta.jms-api-3") {
        @Override
        void serve(String url, String tlsAddress) throws Exception {
            BrokerPlugin rights =
                    next ->
                            new BrokerFilter(next) {
                                @Override
                                public void addConnection(
                                        ConnectionContext context, ConnectionInfo info)
                                        throws Exception {
                                    if (!USER.equals(info.getUserName())
                                            || !PASSWORD.equals(info.getPassword())) {
                                        throw new SecurityException(
                                                "The user name or password is invalid");
                                    }
                                    super.addConnection(context, info);
                                }

                                @Override
                                public void send(ProducerBrokerExchange producer, Message message)
                                        throws Exception {
                                    require(
                                            message.getDestination().getPhysicalName(),
                                            CheckType.SEND);
                                    super.send(producer, message);
                                }

                                @Override
                                public Subscription addConsumer(
                                        ConnectionContext context, ConsumerInfo info)
                                        throws Exception {
                                    require(
                                            info.getDestination().getPhysicalName(),
                                            CheckType.CONSUME);
                                    return super.addConsumer(context, info);
                                }
                            };
            BrokerService broker = new BrokerService();
            broker.setUseJmx(false);
            broker.setPlugins(new BrokerPlugin[] {rights});
            broker.addConnector(url);
            broker.addConnector("ssl://" + tlsAddress);
            broker.start();
        }

        @Override
        ConnectionFactory factory(String url) {
            ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(url);
            factory.setTrustAllPackages(true);
            return (ConnectionFactory) JakartaBridge.convert(factory);
        }
    },

    /** Artemis, with its client for {@code javax.jms}. */
    ARTEMIS(
            "artemis-(jms-client|core-client|commons|selector)|netty-(?!.*native-[ek])|commons-(beanutils|logging|collections)|slf4j-api|javax.jms-api") {
        @Override
        void serve(String url, String tlsAddress) throws Exception {
            ActiveMQSecurityManager rights =
                    new ActiveMQSecurityManager2() {
                        @Override
                        public boolean validateUser(String user, String password) {
                            return USER.equals(user) && PASSWORD.equals(password);
                        }

                        @Override
                        public boolean validateUserAndRole(
                                String user, String password, Set<Role> roles, CheckType check) {
                            return false;
                        }

                        @Override
                        public boolean validateUser(
                                String user, String password, X509Certificate[] certificates) {
                            return validateUser(user, password);
                        }

                        @Override
                        public boolean validateUserAndRole(
                                String user,
                                String password,
                                Set<Role> roles,
                                CheckType check,
                                String address,
                                RemotingConnection connection) {
                            return validateUser(user, password) && permits(address, check);
                        }
                    };
            var configuration =
                    new ConfigurationImpl()
                            .setJMXManagementEnabled(false)
                            .setMaxDiskUsage(-1)
                            .setJournalType(JournalType.NIO)
                            .setJournalBufferTimeout_NIO(150_000)
                            .setAuthorizationCacheSize(0)
                            .addAddressSetting(
                                    FAILING_TOPIC,
                                    new AddressSettings()
                                            .setMaxDeliveryAttempts(1)
                                            .setDeadLetterAddress(SimpleString.of(DEAD_LETTERS)))
                            .addAcceptorConfiguration("tcp", url)
                            .addAcceptorConfiguration(
                                    "tls",
                                    "tcp://%s?sslEnabled=true&keyStorePath=%s&keyStorePassword=%s"
                                            .formatted(tlsAddress, KEY_STORE, STORE_PASSWORD));
            ActiveMQServers.newActiveMQServer(configuration, null, rights).start();
        }

        @Override
        ConnectionFactory factory(String url) {
            return new ActiveMQJMSConnectionFactory(url + "?deserializationAllowList=*");
        }
    };

    static final String USER = "legacy";
    static final String PASSWORD = "old broker 7";

    /** Artemis moves a message of this topic to {@link #DEAD_LETTERS} after one rollback. */
    static final String FAILING_TOPIC = "artemis-failing";

    static final String DEAD_LETTERS = "artemis-dlq";

    static final String KEY_STORE = "broker.p12";
    static final String STORE_PASSWORD = "store-secret";

    private final String jarNames;

    Vendor(String jarNames) {
        this.jarNames = jarNames;
    }

    abstract void serve(String url, String tlsAddress) throws Exception;

    abstract ConnectionFactory factory(String url);

    /** Returns the settings of a remote broker that trusts the uploaded {@link #KEY_STORE}. */
    Map<String, Object> tlsSettings(String address) {
        String store = "{" + KEY_STORE + "}";
        return switch (this) {
            case ACTIVEMQ ->
                    Map.of(
                            "url",
                            "ssl://" + address,
                            "properties",
                            Map.of("trustStore", store, "trustStorePassword", STORE_PASSWORD));
            case ARTEMIS ->
                    Map.of(
                            "url",
                            "tcp://%s?sslEnabled=true&trustStorePath=%s&trustStorePassword=%s"
                                    .formatted(address, store, STORE_PASSWORD));
        };
    }

    /** Returns the file, in the broker's directory, whose existence denies an operation. */
    static Path denial(String queue, CheckType operation) {
        return Path.of("deny-" + operation + "-" + queue);
    }

    private static boolean permits(String queue, CheckType operation) {
        return !Files.exists(denial(queue.replaceFirst("::.*", ""), operation));
    }

    private static void require(String queue, CheckType operation) {
        if (!permits(queue, operation)) {
            throw new SecurityException("The user may not " + operation + " on " + queue);
        }
    }

    /** Returns the jars that an administrator uploads. */
    public List<Path> clientJars() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(jar -> jar.getFileName().toString().matches("(" + jarNames + ").*\\.jar"))
                .toList();
    }

    /** Returns its name as a remote broker. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
