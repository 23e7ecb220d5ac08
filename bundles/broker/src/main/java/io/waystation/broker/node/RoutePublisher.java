package io.waystation.broker.node;

import io.waystation.broker.floating.BalancerProbe;
import io.waystation.broker.floating.BalancerWatch;
import io.waystation.broker.floating.FloatingEndpoint;
import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.GroupDurability;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.Term;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.wire.health.HealthCheck;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Publishes the group's address and topics to the name servers. Runs on the group's executor. */
public final class RoutePublisher {

    private final RouteRegistry registry;
    private final BrokerOptions options;
    private final String address;
    private final String externalAddress;
    private final GroupEngine engine;
    private final FloatingEndpoint floating;
    private final BalancerWatch balancer;
    private final GroupDurability durability;
    private Term term = Term.NONE;
    private boolean isMaster;
    private boolean offersTemplate;
    private boolean announcesSynchronous;
    private volatile boolean isPublished;
    private long publishedId;
    private String publishedEndpoint = "";

    RoutePublisher(
            NodeServices node,
            BrokerOptions options,
            BrokerPort port,
            HealthCheck check,
            GroupEngine engine) {
        this.engine = engine;
        this.registry = node.routes();
        this.options = options;
        this.durability = new GroupDurability(options, engine.replica(), registry);
        this.address = port.endpoint();
        this.externalAddress = port.externalEndpoint();
        this.floating =
                new FloatingEndpoint(
                        engine.alarms(),
                        engine.replica(),
                        node.environment().clock(),
                        options.bind(),
                        address,
                        port::resetConnectionsTo);
        this.balancer =
                new BalancerWatch(
                        options.group(),
                        options.node(),
                        registry,
                        engine.alarms(),
                        check::balancerChecks,
                        new BalancerProbe(options.group(), node::verifyingContext));
    }

    /**
     * Starts republishing the route whenever the floating or the published address changes.
     * Thread-safe.
     */
    void start(SerialExecutor executor) {
        floating.watch(
                executor,
                balancer,
                () -> {
                    if (isMaster && engine.replica().isMaster()) {
                        publish(BrokerOptions.Replicas.MASTER_ID, floating.refresh());
                    } else if (isPublished) {
                        publish(publishedId, publishedEndpoint);
                    }
                });
    }

    /** Returns whether this replica has a route in the name servers. Thread-safe. */
    boolean isPublished() {
        return isPublished;
    }

    /** Returns the floating address while this replica holds it, or else its own. Thread-safe. */
    String masterAddress() {
        return floating.current();
    }

    /** Releases the floating address. Thread-safe; blocks. */
    void close() {
        floating.close();
    }

    void master(Term newTerm) {
        publishMaster(newTerm, floating.refresh());
    }

    /**
     * Updates the route after this disaster-recovery site has changed between primary and mirror.
     * At a mirror site, the master's route directs clients to the primary site.
     */
    void siteChanged() {
        GroupStatus status = engine.replica().status();
        String primary = engine.site().fence().primaryAddress();
        if (engine.site().isMaster() && !primary.isEmpty()) {
            publishMaster(status.term(), primary);
        } else if (engine.site().isReadOnly() && options.replicas().isStandalone()) {
            // A member of a replicated group already has a route, as a slave.
            publishMaster(status.term(), address);
        } else if (status.role() == GroupStatus.Role.SLAVE && !options.replicas().isStandalone()) {
            slave(status.term());
        } else if (isPublished && isUnpairedCopy()) {
            // The route leads to the former primary site, which is now a separate cluster.
            withdraw();
        }
    }

    private boolean isUnpairedCopy() {
        return !engine.site().fence().isOwner() && !engine.site().fence().setup().hasPeer();
    }

    private void publishMaster(Term newTerm, String masterAddress) {
        term = newTerm;
        isMaster = true;
        List<TopicRoute> topics = new ArrayList<>();
        offersTemplate = createsTopics();
        if (offersTemplate) {
            topics.add(template());
        }
        topics.add(traceRoute());
        topics.add(systemTopic(Names.replyTopic(options.cluster())));
        engine.view().topics().forEach(topic -> topics.add(route(topic)));
        registry.publishTopics(options.group(), term, topics);
        if (!offersTemplate) {
            // An earlier master may have published it.
            registry.withdrawTopics(options.group(), term, List.of(Names.TEMPLATE_TOPIC));
        }
        publish(BrokerOptions.Replicas.MASTER_ID, masterAddress);
    }

    /**
     * Updates the route when mastership ends. A member of a replicated group stays available for
     * reads as a slave; a standalone replica withdraws its route.
     */
    void notMaster() {
        if (engine.site().isMaster()) {
            // This node is still the master within its site, and has only stopped accepting writes.
            // Keep the route until the next primary site is known.
            return;
        }
        isMaster = false;
        if (options.replicas().isStandalone()) {
            withdraw();
        } else {
            publishSlave();
        }
    }

    /**
     * Publishes this replica as a slave in a term. Clients may read from it while there is no
     * master.
     */
    void slave(Term newTerm) {
        term = newTerm;
        isMaster = false;
        publishSlave();
    }

    /** Withdraws this replica's route. */
    void withdraw() {
        isMaster = false;
        isPublished = false;
        registry.withdraw(options.group(), options.node(), term);
    }

    private void publishSlave() {
        if (engine.site().fence().isOwner()) {
            publish(options.replicas().slaveId(), address);
        } else {
            withdraw();
        }
    }

    private void publish(long brokerId, String brokerAddress) {
        isPublished = true;
        publishedId = brokerId;
        publishedEndpoint = brokerAddress;
        registry.publish(
                new BrokerRoute(
                        options.cluster(),
                        options.group(),
                        options.node(),
                        brokerAddress.equals(address)
                                ? options.zone()
                                : engine.site().fence().primaryZone(),
                        brokerId,
                        brokerAddress,
                        term),
                brokerAddress.equals(engine.site().fence().primaryAddress())
                        ? engine.site().fence().primaryExternalAddress()
                        : externalAddress,
                floating.published());
    }

    /** Returns whether automatically created topics belong in this group. */
    boolean createsTopics() {
        return engine.settings().rules().topics().createsTopics() && !durability.isWeaker();
    }

    /**
     * Updates the routes that depend on the replicas and strategies of this and the other groups.
     */
    void refreshDurability() {
        if (isMaster && offersTemplate != createsTopics()) {
            rulesChanged();
        }
        if (isMaster && announcesSynchronous != durability.isSynchronous()) {
            registry.publishTopics(options.group(), term, List.of(traceRoute()));
        }
    }

    private TopicRoute traceRoute() {
        announcesSynchronous = durability.isSynchronous();
        TopicSettings stored = engine.view().topic(Names.TRACE_TOPIC);
        return stored == null ? durability.announce(systemTopic(Names.TRACE_TOPIC)) : route(stored);
    }

    /** Updates the template topic after the rules for creating topics have changed. */
    void rulesChanged() {
        if (!isMaster) {
            return;
        }
        offersTemplate = createsTopics();
        if (offersTemplate) {
            registry.publishTopics(options.group(), term, List.of(template()));
        } else {
            registry.withdrawTopics(options.group(), term, List.of(Names.TEMPLATE_TOPIC));
        }
    }

    void topics(Collection<TopicSettings> changed, Collection<TopicSettings> deleted) {
        if (!isMaster) {
            return;
        }
        if (!deleted.isEmpty()) {
            registry.withdrawTopics(
                    options.group(), term, deleted.stream().map(TopicSettings::name).toList());
        }
        if (!changed.isEmpty()) {
            registry.publishTopics(
                    options.group(), term, changed.stream().map(this::route).toList());
        }
    }

    /**
     * Returns the route of the template topic, from which producers take the settings of a topic
     * that does not exist yet.
     */
    private TopicRoute template() {
        int queues = engine.settings().rules().topics().queues();
        return new TopicRoute(
                Names.TEMPLATE_TOPIC,
                queues,
                queues,
                TopicSettings.READ | TopicSettings.WRITE | TopicSettings.INHERIT,
                0);
    }

    /**
     * Returns a single-queue route for a system topic that clients use without creating it first.
     */
    private static TopicRoute systemTopic(String topic) {
        return new TopicRoute(topic, 1, 1, TopicSettings.READ | TopicSettings.WRITE, 0);
    }

    private TopicRoute route(TopicSettings topic) {
        int flags =
                topic.permissions()
                        & ~(TopicSettings.MESSAGE_TYPE | TopicSettings.DUPLICATE_WINDOW);
        return durability.announce(
                new TopicRoute(
                        topic.name(),
                        topic.readQueues(),
                        topic.writeQueues(),
                        topic.duplicateWindowSeconds() > 0
                                ? flags | TopicRoute.DUPLICATE_WINDOW
                                : flags,
                        topic.systemFlag()));
    }
}
