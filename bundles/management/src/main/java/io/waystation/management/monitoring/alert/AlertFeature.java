package io.waystation.management.monitoring.alert;

import io.waystation.controller.KeyValues;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.feature.Duty;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;

import java.time.InstantSource;
import java.util.List;

/** Alarms, their notifications, and the settings that all consoles share. */
public final class AlertFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(
                Alarms.class,
                AlarmActions.class,
                ClusterSettings.class,
                AlertsApi.class,
                TeamWebHooks.class);
    }

    @Override
    public boolean hasBackgroundWork(KeyValues documents) {
        return AlarmReceiver.isAnyIn(documents);
    }

    @Override
    public void start(NodeServices node) {

        KeyValueCache store = node.get(KeyValueCache.class);
        Duty duty = node.get(Duty.class);
        AlarmBoard board = node.add(new AlarmBoard());
        HandlingStore handling = node.add(new HandlingStore(store, node.get(InstantSource.class)));
        node.onPoll(() -> handling.forgetEnded(board, duty.isOnDuty()));
        Installation installation =
                node.add(
                        new Installation(
                                node.get(LocalNode.class),
                                store,
                                node.get(SiteConfigurations.class)));
        Notifiers notifiers =
                node.add(
                        new Notifiers(
                                installation,
                                node.get(NodeTransport.class),
                                node.get(NodeCalls.class),
                                store,
                                node.get(LocalNode.class).managementData(),
                                duty::isOnDuty,
                                handling));
        node.onStop(notifiers::close);
        node.alarms(notifiers);
        node.onPoll(
                () -> Certificates.recordExpiry(store, node.get(NodeTls.class).admin().status()));
    }
}
