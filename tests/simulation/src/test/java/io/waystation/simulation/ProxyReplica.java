package io.waystation.simulation;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicaListener;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;

import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** A replica that delegates every call. Subclasses override individual methods to inject bugs. */
class ProxyReplica implements Replica {
    protected final Replica real;
    protected final ReplicaContext context;

    ProxyReplica(Replica real, ReplicaContext context) {
        this.real = real;
        this.context = context;
    }

    /** Returns a strategy that wraps each replica in a proxy. */
    static ReplicationStrategy strategy(
            ReplicationStrategy real, BiFunction<Replica, ReplicaContext, Replica> proxy) {
        return new ReplicationStrategy() {
            @Override
            public String name() {
                return real.name();
            }

            @Override
            public Replica open(ReplicaContext context) {
                return proxy.apply(real.open(context), context);
            }
        };
    }

    /**
     * Returns a replication strategy that wraps the broker's listener with the given function
     * before it passes the listener to each replica.
     */
    static ReplicationStrategy withListener(
            ReplicationStrategy real, UnaryOperator<ReplicaListener> listener) {
        return withContext(
                real,
                context -> with(context, context.ports(), listener.apply(context.listener())));
    }

    /** Returns a strategy whose replicas reach the controller through a proxy. */
    static ReplicationStrategy withMastership(
            ReplicationStrategy real, BiFunction<Mastership, ReplicaContext, Mastership> proxy) {
        return withContext(
                real,
                context -> {
                    ReplicaPorts ports = context.ports();
                    return with(
                            context,
                            new ReplicaPorts(
                                    ports.options(),
                                    ports.transport(),
                                    proxy.apply(ports.mastership(), context),
                                    ports.quarantine()),
                            context.listener());
                });
    }

    private static ReplicationStrategy withContext(
            ReplicationStrategy real, UnaryOperator<ReplicaContext> decorator) {
        return new ReplicationStrategy() {
            @Override
            public String name() {
                return real.name();
            }

            @Override
            public Replica open(ReplicaContext context) {
                return real.open(decorator.apply(context));
            }
        };
    }

    private static ReplicaContext with(
            ReplicaContext context, ReplicaPorts ports, ReplicaListener listener) {
        return new ReplicaContext(
                context.group(),
                context.node(),
                context.members(),
                context.environment(),
                context.executor(),
                context.log(),
                context.forcesToDevice(),
                ports,
                listener);
    }

    @Override
    public void start() {
        real.start();
    }

    @Override
    public void propose(Term term, BatchRecord record) {
        real.propose(term, record);
    }

    @Override
    public void receive(NodeId from, ByteBuffer message) {
        real.receive(from, message);
    }

    @Override
    public void disconnected(NodeId peer) {
        real.disconnected(peer);
    }

    @Override
    public void close() {
        real.close();
    }
}
