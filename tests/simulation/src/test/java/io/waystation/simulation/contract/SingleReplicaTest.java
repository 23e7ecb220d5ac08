package io.waystation.simulation.contract;

import io.waystation.broker.single.SingleReplicationStrategy;

class SingleReplicaTest extends StandaloneReplicaContract {
    SingleReplicaTest() {
        super(new SingleReplicationStrategy());
    }
}
