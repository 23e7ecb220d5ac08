package io.waystation.simulation.contract;

import io.waystation.replication.masterslave.SyncStrategy;

class StandaloneSyncReplicaTest extends StandaloneReplicaContract {
    StandaloneSyncReplicaTest() {
        super(new SyncStrategy());
    }
}
