package io.waystation.broker.node;

import io.waystation.broker.acl.AccessGate;
import io.waystation.broker.acl.SeenClients;
import io.waystation.broker.audit.AuditFilter;
import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.probe.ProbeProcessor;
import io.waystation.broker.rate.RateLimits;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.CallTable;
import io.waystation.broker.remoting.ReaderPool;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.admin.ReplicationProcessor;
import io.waystation.broker.remoting.admin.RuntimeProcessor;
import io.waystation.broker.remoting.consume.FilterChanges;
import io.waystation.broker.remoting.consume.PopProcessor;
import io.waystation.broker.remoting.consume.PopRedelivery;
import io.waystation.broker.remoting.consume.PullProcessor;
import io.waystation.broker.remoting.forward.MasterConnector;
import io.waystation.broker.remoting.forward.RequestForwarder;
import io.waystation.broker.remoting.jms.JmsProcessor;
import io.waystation.broker.remoting.produce.RecallProcessor;
import io.waystation.broker.remoting.produce.ReplyProcessor;
import io.waystation.broker.remoting.produce.SendProcessor;
import io.waystation.broker.remoting.produce.TransactionProcessor;
import io.waystation.broker.remoting.resend.SendDeduplicator;
import io.waystation.broker.remoting.session.SessionProcessor;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.broker.remoting.session.ZoneRule;
import io.waystation.broker.stats.Traffic;
import io.waystation.broker.stats.ZoneTraffic;
import io.waystation.broker.timer.OnDemandTimer;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.internal.route.FloatingAddress;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.net.RequestHandler;

import java.util.concurrent.TimeUnit;

/**
 * The sessions, statistics and request processors with which one replica serves its clients.
 * Thread-safe.
 */
final class ClientServices implements AutoCloseable {
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeServices node;
    private final GroupEngine engine;
    private final BrokerContext context;
    private final Sessions sessions;
    private final SendDeduplicator deduplicator;
    private final RequestForwarder forwarder;
    private final Traffic traffic;
    private final SeenClients clients;
    private final OnDemandTimer expiry;
    private final PullProcessor pulls;
    private final FilterChanges filters;
    private final PopProcessor pops;
    private final PopRedelivery redelivery;
    private final TransactionProcessor transactions;
    private final RuntimeProcessor runtime;
    private final ProbeProcessor probes;

    ClientServices(
            BrokerOptions options,
            NodeServices node,
            GroupEngine engine,
            HostAddress storeHost,
            ReaderPool readers,
            SerialExecutor timers) {
        this.node = node;
        this.engine = engine;
        NodeClock clock = node.environment().clock();
        ZoneRule zones =
                new ZoneRule(
                        options.zone(),
                        node.clientZones(),
                        node.routes(),
                        engine.replica()::isMaster);
        sessions =
                new Sessions(
                        engine.view(),
                        engine.replica(),
                        engine.topics(),
                        engine.redeliveries(),
                        clock,
                        zones,
                        () -> engine.replica().isMaster() && hasMovingAddress(engine.replica()));
        traffic = new Traffic(clock, new ZoneTraffic(zones::zoneOf, engine.view()));
        clients = new SeenClients(clock);
        context =
                new BrokerContext(
                        options,
                        engine.setup(),
                        engine.settings()::rules,
                        engine.view(),
                        engine.replica(),
                        storeHost,
                        clock,
                        node.routes(),
                        readers,
                        traffic,
                        clients,
                        node.environment().features(),
                        timers,
                        new RateLimits(node.access(), clock, timers));
        runtime = new RuntimeProcessor(context, engine.alarms(), engine.retention());
        probes =
                new ProbeProcessor(
                        context, engine.master(), engine.jms().log(), node.environment());
        expiry = new OnDemandTimer(timers, EXPIRY_INTERVAL_NS, this::expireRequests);
        filters = new FilterChanges(context, sessions, engine.pops(), engine.alarms());
        pulls =
                new PullProcessor(
                        context,
                        engine.offsets(),
                        engine.starts(),
                        engine.master(),
                        sessions,
                        filters,
                        engine.alarms(),
                        expiry::start);
        pops =
                new PopProcessor(
                        context, engine.pops(), sessions, filters, engine.alarms(), expiry::start);
        redelivery = new PopRedelivery(context, engine.alarms(), engine.pops(), engine.offsets());
        transactions = new TransactionProcessor(context, engine.pending(), sessions);
        deduplicator = new SendDeduplicator(engine.view(), engine.master(), storeHost, clock);
        forwarder =
                new RequestForwarder(
                        context,
                        engine.site(),
                        new MasterConnector(node::newClient, node.relayKey()),
                        node.access());
    }

    /**
     * Creates the request handler for the group's port. Each request passes through the audit
     * filter, access control, the {@link DrainFilter}, the forwarder and the {@link SiteFilter}, in
     * that order.
     */
    RequestHandler handler(JmsProcessor jms) {
        CallTable calls = new CallTable(context);
        BrokerRequests requests =
                new BrokerRequests(
                        engine,
                        calls,
                        context,
                        sessions,
                        new SessionProcessor(sessions, filters::announced),
                        new SendProcessor(
                                context,
                                new SendProcessor.Parts(
                                        engine.site(),
                                        engine.sends(),
                                        engine.pending(),
                                        engine.master(),
                                        engine.alarms()),
                                sessions,
                                deduplicator,
                                forwarder),
                        new ReplyProcessor(context, sessions, forwarder),
                        pulls,
                        pops,
                        transactions,
                        new RecallProcessor(context, engine.pending(), forwarder.otherGroups()),
                        runtime,
                        probes,
                        new ReplicationProcessor(context, engine.master(), context.timers()),
                        jms);
        RequestHandler handler = new SiteFilter(engine.site().fence(), calls, requests);
        handler = forwarder.before(handler);
        DrainFilter drain = new DrainFilter(context, engine.jms().log(), handler);
        calls.serve(ReplicaCalls.DRAIN_STATUS, (_, responder) -> drain.reportStatus(responder));
        handler =
                new AccessGate(
                        node.access(),
                        clients,
                        (request, response) -> Refusals.counted(context, request, response),
                        drain);
        return new AuditFilter(context.group(), node.access(), calls, handler);
    }

    BrokerContext context() {
        return context;
    }

    Sessions sessions() {
        return sessions;
    }

    RuntimeProcessor runtime() {
        return runtime;
    }

    Traffic traffic() {
        return traffic;
    }

    RequestForwarder forwarder() {
        return forwarder;
    }

    PullProcessor pulls() {
        return pulls;
    }

    PopRedelivery redelivery() {
        return redelivery;
    }

    TransactionProcessor transactions() {
        return transactions;
    }

    /** Called when this site's role changes. */
    void siteChanged() {
        deduplicator.siteChanged(engine.site().fence().isOwner());
    }

    /**
     * Prepares for clients that reconnect from the previous master. Called when this replica is
     * elected.
     */
    void elected() {
        sessions.elected();
        deduplicator.elected(engine.site().fence().isOwner());
        traffic.acknowledgements().elected();
    }

    /**
     * Applies changes of the zones, and checks for further changes frequently while there are
     * consumers. Must be called periodically on the timers' executor.
     */
    void refreshZones() {
        sessions.refreshZones();
        if (sessions.hasConsumers()) {
            expiry.start();
        }
    }

    /**
     * Completes the long polls that have timed out or can now be served. Returns whether any
     * remain, or consumers are connected.
     */
    private boolean expireRequests() {
        sessions.refreshZones();
        if (forwarder.forwardsReads()) {
            pulls.release(RequestForwarder::hasStaleRoute);
        }
        sessions.restartLostPulls();
        pulls.expire();
        pops.expire();
        return pulls.isHolding() || pops.isHolding() || sessions.hasConsumers();
    }

    /**
     * Removes idle client sessions and samples the traffic counters. Must be called every {@link
     * Traffic#TICK_S} seconds.
     */
    void expireSessions() {
        sessions.expire();
        traffic.tick();
        clients.expire();
    }

    void reportLimits(ReplicaAlarms alarms) {
        sessions.reportLimits(alarms);
        pulls.reportLimits();
    }

    @Override
    public void close() {
        context.rateLimits().close();
        probes.close();
        pulls.close();
        pops.close();
        forwarder.close();
    }

    private static boolean hasMovingAddress(ReplicaView replica) {
        return !PublishedAddress.of(replica.options()).equals(PublishedAddress.NONE)
                || FloatingAddress.of(replica.options()).isPresent();
    }
}
