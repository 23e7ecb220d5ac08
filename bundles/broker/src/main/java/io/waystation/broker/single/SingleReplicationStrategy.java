package io.waystation.broker.single;

import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/**
 * The strategy for a group with one replica. The replica becomes master immediately, and a record
 * is committed as soon as it is durable. Every start begins a new term.
 */
@Component(service = ReplicationStrategy.class)
public final class SingleReplicationStrategy implements ReplicationStrategy {

    @Activate
    public SingleReplicationStrategy() {}

    @Override
    public String name() {
        return "single";
    }

    @Override
    public Replica open(ReplicaContext context) {
        return new SingleReplica(context);
    }
}
