package io.waystation.jmstests;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.drill.QueuePlugins;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQJMSConnectionFactory;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.plugin.StatisticsBrokerPlugin;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Assumptions;

import java.util.Optional;

import javax.jms.ConnectionFactory;
import javax.jms.XAConnectionFactory;

/**
 * Another JMS provider, embedded in the test's JVM without persistence. {@code -Dprovider=activemq}
 * or {@code -Dprovider=artemis} runs tests against it instead of Waystation, which validates what
 * they expect. Thread-safe.
 */
@SuppressWarnings("ImmutableEnumChecker") // Each constant starts its broker once.
public enum Peer {
    /**
     * ActiveMQ Classic with the scheduler and statistics. Virtual topics are enabled by default.
     */
    ACTIVEMQ {
        @Override
        void start() throws Exception {
            BrokerService broker = new BrokerService();
            broker.setBrokerName("peer");
            broker.setPersistent(false);
            broker.setUseJmx(false);
            broker.setSchedulerSupport(true);
            broker.setPlugins(new BrokerPlugin[] {new StatisticsBrokerPlugin()});
            broker.setDataDirectory("target/activemq");
            var connector = broker.addConnector("tcp://127.0.0.1:0");
            broker.start();
            port = connector.getConnectUri().getPort();
        }

        @Override
        ConnectionFactory connect(String options) {
            String url = url("tcp", "openwire", options);
            return (ConnectionFactory) JakartaBridge.convert(new ActiveMQConnectionFactory(url));
        }

        @Override
        XAConnectionFactory connectXa() {
            return (XAConnectionFactory)
                    JakartaBridge.convert(
                            new ActiveMQXAConnectionFactory(url("tcp", "openwire", "")));
        }
    },

    ARTEMIS {
        @Override
        void start() throws Exception {
            port = FreePorts.allocate(1);
            var configuration =
                    new ConfigurationImpl()
                            .setSecurityEnabled(false)
                            .setJMXManagementEnabled(false)
                            .setMessageExpiryScanPeriod(100)
                            .addAcceptorConfiguration("vm", "vm://0")
                            .addAcceptorConfiguration(
                                    "amqp", "tcp://127.0.0.1:" + port + "?protocols=AMQP")
                            .addAddressSetting(
                                    "*.*." + DIVERTED + ".#",
                                    new AddressSettings()
                                            .setMaxDeliveryAttempts(2)
                                            .setDeadLetterAddress(SimpleString.of("DLQ"))
                                            .setExpiryAddress(SimpleString.of("EXPIRED")));
            ActiveMQServers.newActiveMQServer(configuration, false).start();
        }

        @Override
        ConnectionFactory connect(String options) {
            return new ActiveMQJMSConnectionFactory("vm://0" + prefixed("?", options));
        }

        @Override
        XAConnectionFactory connectXa() {
            return new ActiveMQJMSConnectionFactory("vm://0");
        }
    },

    /** Qpid JMS, on the AMQP port of Artemis. */
    QPID {
        @Override
        void start() throws Exception {
            port = ARTEMIS.port();
        }

        @Override
        ConnectionFactory connect(String options) {
            return (ConnectionFactory)
                    JakartaBridge.convert(new JmsConnectionFactory(url("amqp", "amqp", options)));
        }

        @Override
        XAConnectionFactory connectXa() {
            return Assumptions.abort("Qpid JMS has no XA");
        }
    };

    /**
     * With {@code -Dplugins=true}, the client of ActiveMQ or Qpid connects to Waystation's plugins
     * instead.
     */
    public static final boolean USES_PLUGINS = Boolean.getBoolean("plugins");

    /**
     * The third segment of some destination names. For them, Artemis moves a message to the queue
     * {@code DLQ} after two deliveries, and to {@code EXPIRED} when it expires, provided that the
     * queue exists.
     */
    public static final String DIVERTED = "DIVERTED";

    int port;
    private boolean isStarted;

    /** Returns the peer that {@code -Dprovider} names, or nothing for Waystation. */
    public static Optional<Peer> selected() {
        String name = System.getProperty("provider", "waystation");
        return switch (name) {
            case "waystation" -> Optional.empty();
            case "activemq" -> Optional.of(ACTIVEMQ);
            case "artemis" -> Optional.of(ARTEMIS);
            case "qpid" -> Optional.of(QPID);
            default ->
                    throw new IllegalArgumentException(
                            "-Dprovider must be waystation, activemq, artemis or qpid, not "
                                    + name);
        };
    }

    public boolean isSelected() {
        return selected().equals(Optional.of(this));
    }

    /**
     * Starts the broker on first use, and returns a factory for it.
     *
     * @param options URL options in the peer's own syntax, joined by {@code &}; may be empty
     */
    public ConnectionFactory factory(String options) throws Exception {
        startOnce();
        return connect(options);
    }

    /** Starts the broker on first use, and returns an XA factory with its default options. */
    public XAConnectionFactory xaFactory() throws Exception {
        startOnce();
        return connectXa();
    }

    /** Starts the broker on first use, and returns its port for OpenWire or AMQP. */
    public int port() throws Exception {
        startOnce();
        return port;
    }

    String url(String scheme, String protocol, String options) {
        return scheme
                + "://127.0.0.1:"
                + (USES_PLUGINS ? QueuePlugins.shared().port(protocol) : port)
                + prefixed("?", options);
    }

    private synchronized void startOnce() throws Exception {
        if (!isStarted && !USES_PLUGINS) {
            start();
            isStarted = true;
        }
    }

    abstract void start() throws Exception;

    abstract ConnectionFactory connect(String options);

    abstract XAConnectionFactory connectXa();

    private static String prefixed(String separator, String options) {
        return options.isEmpty() ? "" : separator + options;
    }
}
