package io.waystation.simulation.contract;

import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.simulation.store.DiskBehaviour;
import io.waystation.simulation.store.SimulatedStores;

class SimulatedGroupStoreTest extends GroupStoreContract {
    @Override
    GroupStoreProvider provider() {
        return new SimulatedStores(DiskBehaviour.IMMEDIATE, (index, record) -> {});
    }
}
