package io.waystation.jmstests.bridge;

import io.waystation.jmstests.JakartaBridge;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.broker.region.virtual.FilteredDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.broker.scheduler.SchedulerBroker;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.util.LongSequenceGenerator;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import javax.jms.ConnectionFactory;

/** An embedded ActiveMQ Classic with a scheduler, which refuses what a test tells it to. */
final class ClassicBroker implements AutoCloseable {
    /** Holds {@code read NAME}, {@code write NAME}, {@code commit} and {@code REMOVE}. */
    final Set<String> denied = ConcurrentHashMap.newKeySet();

    final AtomicInteger refusedCommits = new AtomicInteger();
    final BrokerService service = new BrokerService();
    final String url;

    ClassicBroker(String url, Path directory, Consumer<BrokerService> setUp) throws Exception {
        this.url = url;
        KahaDBPersistenceAdapter store = new KahaDBPersistenceAdapter();
        store.setDirectory(directory.resolve("store").toFile());
        store.setJournalDiskSyncStrategy("never");
        store.setEnableIndexDiskSyncs(false);
        service.setDataDirectoryFile(directory.toFile());
        service.setPersistenceAdapter(store);
        service.setSchedulerSupport(true);
        service.setUseJmx(false);
        service.setUseShutdownHook(false);
        service.setPlugins(new BrokerPlugin[] {Refusals::new});
        service.addConnector(url);
        setUp.accept(service);
        service.start();
    }

    /** Adds a composite queue that copies, and keeps the default virtual topics. */
    static Consumer<BrokerService> copying(String from, String to) throws Exception {
        return copying(from, to, "TRUE");
    }

    static Consumer<BrokerService> copying(String from, String to, String selector)
            throws Exception {
        FilteredDestination target = new FilteredDestination();
        target.setQueue(to);
        target.setSelector(selector);
        CompositeQueue composite = new CompositeQueue();
        composite.setName(from);
        composite.setForwardOnly(false);
        composite.setForwardTo(List.of(target));
        VirtualTopic topics = new VirtualTopic();
        topics.setName("VirtualTopic.>");
        return routing(composite, topics);
    }

    static Consumer<BrokerService> routing(VirtualDestination... destinations) {
        VirtualDestinationInterceptor routes = new VirtualDestinationInterceptor();
        routes.setVirtualDestinations(destinations);
        return service -> service.setDestinationInterceptors(new DestinationInterceptor[] {routes});
    }

    /** Returns a factory whose consumers reject a message at its first rollback. */
    ConnectionFactory factory() {
        ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(url);
        factory.getRedeliveryPolicy().setMaximumRedeliveries(0);
        factory.setAlwaysSyncSend(true);
        return (ConnectionFactory) JakartaBridge.convert(factory);
    }

    void createQueue(String name) throws Exception {
        service.getDestination(new ActiveMQQueue(name));
    }

    /** Does what a new process does. A producer that has failed over keeps the rest of a job id. */
    static void restartJobNumbers() throws ReflectiveOperationException {
        Field numbers = SchedulerBroker.class.getDeclaredField("longGenerator");
        numbers.setAccessible(true);
        ((LongSequenceGenerator) numbers.get(null)).setLastSequenceId(0);
    }

    long depth(String queue) throws Exception {
        return service.getDestination(new ActiveMQQueue(queue)).browse().length;
    }

    private void require(String operation) {
        if (denied.contains(operation)) {
            throw new SecurityException("The user may not " + operation);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            service.stop();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private final class Refusals extends BrokerFilter {
        Refusals(Broker next) {
            super(next);
        }

        @Override
        public void send(ProducerBrokerExchange producer, Message message) throws Exception {
            require("write " + message.getDestination().getPhysicalName());
            require(String.valueOf(message.getProperty("AMQ_SCHEDULER_ACTION")));
            super.send(producer, message);
        }

        @Override
        public Subscription addConsumer(ConnectionContext context, ConsumerInfo info)
                throws Exception {
            require("read " + info.getDestination().getPhysicalName());
            return super.addConsumer(context, info);
        }

        @Override
        public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
                throws Exception {
            if (denied.contains("commit")) {
                refusedCommits.incrementAndGet();
                require("commit");
            }
            super.commitTransaction(context, id, onePhase);
        }
    }
}
