package io.waystation.management.lifecycle.upgrade;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.cluster.UpgradeChoice;
import io.waystation.management.ManagementException;
import io.waystation.management.cluster.settings.NodeSettings;
import io.waystation.management.security.acl.AccessChoice;

import java.util.List;

/** The choice of a cluster that admits anonymous clients from a network. The methods block. */
public record AccessChoices(AccessChoice choice, NodeSettings settings) implements ChoiceSource {
    @Override
    public List<UpgradeChoice> open() {
        return choice.stored().isEmpty() && (choice.guard().isExposed() || hasExposedNode())
                ? List.of(UpgradeChoice.ACCESS_CONTROL)
                : List.of();
    }

    /** The upgrade's status must be readable while the controller has no leader. */
    private boolean hasExposedNode() {
        try {
            return !settings.read(List.of())
                    .nodesWhere("bind.address", ClientAccess::isExposed)
                    .isEmpty();
        } catch (ManagementException _) {
            return false;
        }
    }

    @Override
    public boolean isSet(String key, String value) {
        return key.equals(UpgradeChoice.ACCESS_CONTROL.key()) && value.equals(choice.stored());
    }

    @Override
    public void store(String key, String value) {
        choice.store(value.equals("on"), "", false);
    }
}
