package io.waystation.management.security.syslog;

import io.waystation.controller.KeyValues;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;

import java.util.List;

/** The forwarding of audit records to a syslog receiver. */
public final class SyslogFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(AuditForwarding.class);
    }

    @Override
    public boolean hasBackgroundWork(KeyValues documents) {
        return SyslogForwarder.isConfigured(documents);
    }

    @Override
    public void start(NodeServices node) {

        SyslogForwarder forwarder =
                node.add(
                        new SyslogForwarder(
                                node.get(NodeTransport.class),
                                node.get(NodeCalls.class),
                                node.get(AuditStore.class),
                                node.get(KeyValueCache.class)::current,
                                node.get(LocalNode.class).managementData(),
                                node.get(LocalNode.class).clusterName()));
        node.onPoll(forwarder::poll);
        node.onStop(forwarder::close);
        node.alarms(forwarder);
    }
}
