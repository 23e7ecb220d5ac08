package io.waystation.replication.masterslave;

import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/**
 * The {@code async} strategy, which acknowledges a record once it is durable on the master. A
 * failover can lose acknowledged records that were not yet committed. Thread-safe.
 */
@Component(service = ReplicationStrategy.class)
public final class AsyncStrategy implements ReplicationStrategy {

    @Activate
    public AsyncStrategy() {}

    @Override
    public String name() {
        return AckMode.MASTER_ONLY.strategy();
    }

    @Override
    public boolean canActAs(String strategy) {
        return AckMode.of(strategy).isPresent();
    }

    @Override
    public Replica open(ReplicaContext context) {
        return new MasterSlaveReplica(context, AckMode.MASTER_ONLY);
    }
}
