package io.waystation.replication.masterslave;

import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/**
 * The {@code sync} strategy, which acknowledges a record once it is durable on every in-sync
 * replica. Thread-safe.
 */
@Component(service = ReplicationStrategy.class)
public final class SyncStrategy implements ReplicationStrategy {

    @Activate
    public SyncStrategy() {}

    @Override
    public String name() {
        return AckMode.ALL_IN_SYNC.strategy();
    }

    @Override
    public boolean canActAs(String strategy) {
        return AckMode.of(strategy).isPresent();
    }

    @Override
    public Replica open(ReplicaContext context) {
        return new MasterSlaveReplica(context, AckMode.ALL_IN_SYNC);
    }
}
