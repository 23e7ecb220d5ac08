package io.waystation.management.lifecycle.topology;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.launcherapi.HomeSettings;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.List;
import java.util.Map;

/**
 * Reports the values that the launcher keeps in force because this node's settings file would
 * weaken security, and passes an operator's confirmation on to it. Thread-safe.
 */
@Component(service = NodeAlarmSource.class, immediate = true)
public final class HeldSettings implements NodeAlarmSource {
    /** The kind of the alarm. Its subject is the node. */
    public static final String ALARM = "SECURITY_CHANGE_HELD";

    static final NodeCall<String, Held> READ =
            new NodeCall<>("topology.heldSettings", String.class, Held.class).readOnly();
    static final NodeCall<String, Held> CONFIRM =
            new NodeCall<>("topology.confirmSettings", String.class, Held.class);

    /** The held values by key. None is a secret. */
    record Held(Map<String, String> values) {}

    private final HomeSettings file;
    private final String node;

    @Activate
    public HeldSettings(
            @Reference HomeSettings file,
            @Reference NodeCalls calls,
            @Reference NodeTransport transport) {
        this.file = file;
        node = transport.self().value();
        calls.serve(READ, _ -> new Held(file.held()));
        calls.serve(CONFIRM, _ -> new Held(file.confirm()));
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        Map<String, String> values = file.held();
        if (values.isEmpty()) {
            return List.of();
        }
        String message =
                "The settings file of node %s would weaken security, so %s stays in force. If that is intended, use Confirm settings under Cluster > Nodes, or 'waystation node confirm-settings %s'. Otherwise correct the file and restart the node."
                        .formatted(node, values, node);
        return List.of(new ReplicaAlarm(ALARM, node, values.size(), message));
    }
}
