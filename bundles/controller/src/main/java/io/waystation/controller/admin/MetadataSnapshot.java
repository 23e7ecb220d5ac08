package io.waystation.controller.admin;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.KeyValues;
import io.waystation.internal.topology.Topology;

/**
 * The controller's state as reported in one response of the leader. Immutable.
 *
 * @param version increases with each change, so the higher of two versions from one {@link
 *     MetadataSource} is newer. It also increases when the controller has lost data and its
 *     revisions decrease. It is local to the source: do not store it or send it to another node
 * @param state the whole state. Only the topology, the configuration and the key-value store are
 *     checked for staleness, so the group masters that it lists may be out of date
 */
public record MetadataSnapshot(long version, ControllerState state) {

    /** Returns the recovery epoch, which rises with each {@code cluster recover}. */
    public long epoch() {
        return state.voters().recovery();
    }

    public Topology topology() {
        return state.topology();
    }

    public Configuration configuration() {
        return state.configuration();
    }

    public KeyValues keyValues() {
        return state.keyValues();
    }
}
