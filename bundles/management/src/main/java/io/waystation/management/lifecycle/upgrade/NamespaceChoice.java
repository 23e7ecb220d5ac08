package io.waystation.management.lifecycle.upgrade;

import io.waystation.internal.cluster.UpgradeChoice;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;

import java.util.List;
import java.util.Map;

/** Whether the namespaces of gRPC clients become separate. */
record NamespaceChoice(KeyValueCache shared) implements ChoiceSource {
    private static final Setting SETTING = Setting.GRPC_NAMESPACES;

    @Override
    public List<UpgradeChoice> open() {
        return SETTING.in(shared.current()).isEmpty()
                ? List.of(UpgradeChoice.ofGrpcNamespaces())
                : List.of();
    }

    @Override
    public boolean isSet(String key, String value) {
        return key.equals(SETTING.name()) && value.equals(SETTING.in(shared.current()));
    }

    @Override
    public void store(String key, String value) {
        shared.change(_ -> Map.of(SETTING.key(), value));
    }
}
