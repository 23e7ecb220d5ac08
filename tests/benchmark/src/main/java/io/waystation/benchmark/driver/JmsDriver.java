package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Driver;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.Workload;
import io.waystation.jms.WaystationConnectionFactory;

import javax.jms.ConnectionFactory;

/** The JMS client of Waystation or Artemis. Each mode has its own queue. */
public sealed class JmsDriver implements Driver permits OpenWireDriver, AmqpDriver {
    private static final String ARTEMIS_FACTORY =
            "org.apache.activemq.artemis.jms.client.ActiveMQJMSConnectionFactory";

    /** By default Artemis confirms no asynchronous sends, and allows only 64 KiB in flight. */
    private static final String ARTEMIS_ASYNC =
            "confirmationWindowSize=10485760&producerWindowSize=-1";

    private final Target target;

    public JmsDriver(Target target) {
        this.target = target;
    }

    @Override
    public void probe() throws ReflectiveOperationException {
        JmsQueue queue = queue(Mode.SYNC_1, "PROBE");
        queue.fill(1);
        queue.empty(1, Long.MAX_VALUE);
    }

    @Override
    public Workload workload(Mode mode) throws ReflectiveOperationException {
        JmsQueue queue = queue(mode, mode.name());
        Target.JmsOptions options = target.jms();
        return switch (mode) {
            case RECEIVE_1 -> JmsDrainLoad.transacted(queue, 1);
            case RECEIVE_10 -> JmsDrainLoad.transacted(queue, 10);
            case RECEIVE_100 -> JmsDrainLoad.transacted(queue, 100);
            case DUPS_OK -> JmsDrainLoad.dupsOk(queue, options.connections());
            case DUPS_OK_SINGLY -> JmsDrainLoad.sentSingly(queue);
            case SUBSCRIBERS -> new JmsSubscribersLoad(factory(mode), options.bodies());
            case AUTO_1 -> JmsDrainLoad.automatic(queue, 1, 1);
            case AUTO_8 -> JmsDrainLoad.automatic(queue, 8, options.connections());
            case AUTO_RECEIVE -> JmsDrainLoad.receiving(queue);
            case CLIENT_ACK -> JmsDrainLoad.acknowledgingEach(queue);
            case SELECTORS -> JmsDrainLoad.selecting(queue);
            case FORWARDERS -> JmsDrainLoad.forwarding(queue, queue(mode, "FORWARDED"));
            case TOPIC_20 -> JmsDrainLoad.publishing(queue, options.queues().apply("TOPIC"));
            case NON_PERSISTENT -> new JmsNonPersistentLoad(queue);
            case LISTENERS -> JmsRoundTripLoad.toListeners(queue, options.listeners());
            case REPLY -> JmsRoundTripLoad.replies(queue, options.depth());
            case REQUEST_REPLY -> JmsRoundTripLoad.requests(queue);
            default -> new JmsSendLoad(queue, mode);
        };
    }

    private JmsQueue queue(Mode mode, String name) throws ReflectiveOperationException {
        return new JmsQueue(
                factory(mode),
                target.jms().queues().apply(name),
                target.jms().bodies(),
                target.jms().hasTransactions());
    }

    ConnectionFactory factory(Mode mode) throws ReflectiveOperationException {
        if (target.address().startsWith("tcp:")) {
            String url = url("tcp://");
            boolean isAsync = mode == Mode.PIPELINED || mode == Mode.PIPELINED_4096;
            return load(
                    ARTEMIS_FACTORY,
                    isAsync ? url + (url.contains("?") ? "&" : "?") + ARTEMIS_ASYNC : url);
        }
        String options =
                "?"
                        + target.jms().url()
                        + (target.authority() == null ? "" : "&trustStore=" + target.authority());
        WaystationConnectionFactory factory =
                new WaystationConnectionFactory(
                        "waystation://" + target.address().replace(';', ',') + options);
        if (target.hasAccessControl()) {
            factory.setUser(Target.USER);
            factory.setPassword(Target.SECRET);
        }
        return factory;
    }

    /** Returns the URL of another product's client, with the options of the command line. */
    final String url(String scheme) {
        return scheme
                + target.address().replace("tcp://", "")
                + (target.jms().url().isEmpty() ? "" : "?" + target.jms().url());
    }

    static ConnectionFactory load(String type, String url) throws ReflectiveOperationException {
        // Clients find their transports through this loader.
        Thread.currentThread().setContextClassLoader(JmsDriver.class.getClassLoader());
        return Class.forName(type)
                .asSubclass(ConnectionFactory.class)
                .getConstructor(String.class)
                .newInstance(url);
    }

    @Override
    public void close() {
        // The workloads own the connections.
    }
}
