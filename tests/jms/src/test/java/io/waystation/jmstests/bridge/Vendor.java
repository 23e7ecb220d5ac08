package io.waystation.jmstests.bridge;

import io.waystation.jmstests.JakartaBridge;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.jms.client.ActiveMQJMSConnectionFactory;
import org.apache.activemq.artemis.spi.core.security.ActiveMQSecurityManager;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.Message;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

import javax.jms.ConnectionFactory;

/** Another vendor's broker, with persistence and access control, and its client. */
public enum Vendor {
    /** ActiveMQ Classic, whose client uses {@code jakarta.jms}. */
    ACTIVEMQ("activemq-client|hawtbuf|slf4j-api|jakarta.jms-api-3") {
        @Override
        void serve(String url) throws Exception {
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
                                    if (message.getDestination()
                                            .getPhysicalName()
                                            .equals(READ_ONLY)) {
                                        throw new SecurityException(
                                                "The user may not send to " + READ_ONLY);
                                    }
                                    super.send(producer, message);
                                }
                            };
            BrokerService broker = new BrokerService();
            broker.setUseJmx(false);
            broker.setPlugins(new BrokerPlugin[] {rights});
            broker.addConnector(url);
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
        void serve(String url) throws Exception {
            ActiveMQSecurityManager rights =
                    new ActiveMQSecurityManager() {
                        @Override
                        public boolean validateUser(String user, String password) {
                            return USER.equals(user) && PASSWORD.equals(password);
                        }

                        @Override
                        public boolean validateUserAndRole(
                                String user, String password, Set<Role> roles, CheckType check) {
                            // Only the read-only queue has a role.
                            return validateUser(user, password)
                                    && (check != CheckType.SEND
                                            || roles == null
                                            || roles.isEmpty());
                        }
                    };
            var configuration =
                    new ConfigurationImpl()
                            .setJMXManagementEnabled(false)
                            .setMaxDiskUsage(-1)
                            .setJournalType(JournalType.NIO)
                            .setJournalBufferTimeout_NIO(150_000)
                            .putSecurityRoles(
                                    READ_ONLY,
                                    Set.of(
                                            new Role(
                                                    "readers", false, true, true, true, true, true,
                                                    true, true, true, true, true, true)))
                            .addAcceptorConfiguration("tcp", url);
            ActiveMQServers.newActiveMQServer(configuration, null, rights).start();
        }

        @Override
        ConnectionFactory factory(String url) {
            return new ActiveMQJMSConnectionFactory(url + "?deserializationAllowList=*");
        }
    };

    static final String USER = "legacy";
    static final String PASSWORD = "old broker 7";

    /** A queue to which the user may not send. */
    static final String READ_ONLY = "READ.ONLY";

    private final String jarNames;

    Vendor(String jarNames) {
        this.jarNames = jarNames;
    }

    abstract void serve(String url) throws Exception;

    abstract ConnectionFactory factory(String url);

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
