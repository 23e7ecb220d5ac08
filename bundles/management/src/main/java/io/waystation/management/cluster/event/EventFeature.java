package io.waystation.management.cluster.event;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.Dynamic;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.feature.Duty;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;
import io.waystation.management.monitoring.alert.AlarmBoard;
import io.waystation.management.monitoring.alert.EndedAlarms;

import java.time.InstantSource;
import java.util.List;

/** The cluster's events. */
public final class EventFeature implements ManagementFeature {
    @Override
    public List<Class<?>> endpoints() {
        return List.of(Events.class);
    }

    @Override
    public void start(NodeServices node) {
        ActionGuard guard = node.get(ActionGuard.class);
        SiteEpochRecorder recorder = new SiteEpochRecorder(node.get(AuditStore.class), guard);
        Dynamic<DisasterRecovery> recovery = node.dynamic(DisasterRecovery.class);
        Duty duty = node.get(Duty.class);
        MembershipRecorder membership =
                new MembershipRecorder(
                        node.get(LocalNode.class).id(), node.get(NodeCalls.class), guard);
        node.onStop(node.get(Controller.class).subscribe("the events", membership)::close);
        EndedAlarms ended =
                new EndedAlarms(
                        node.get(AlarmBoard.class),
                        change -> {
                            if (duty.isOnDuty()) {
                                guard.record(
                                        "(alarms)",
                                        "automatic",
                                        Event.Kind.ALARM_ENDED.name(),
                                        change,
                                        ActionGuard.DONE);
                            }
                        });
        InstantSource clock = node.get(InstantSource.class);
        node.onPoll(() -> ended.poll(clock.millis()));
        node.onPoll(new PairingRecorder(node.get(SiteConfigurations.class), duty, guard)::poll);
        node.onPoll(() -> recovery.find().filter(_ -> duty.isOnDuty()).ifPresent(recorder::poll));
    }
}
