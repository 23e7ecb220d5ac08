package io.waystation.management.lifecycle.topology;

import io.waystation.client.WaystationException;
import io.waystation.controller.KeyValues;
import io.waystation.controller.TopologyChange;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.Topology;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.core.operation.Execution;
import io.waystation.management.core.operation.Job;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.Status;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Deletes a draining broker group once its messages are consumed. It neither drains nor forces, so
 * it discards nothing even if a recovery has brought its operation back.
 */
record DeletionJob(ClusterTopology topology, Function<Operation, GroupLifecycle> groups)
        implements Job {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    @Override
    public Status run(Execution execution) {
        while (true) {
            execution.pause(INTERVAL);
            try {
                Status status = attempt(execution);
                if (status.state() != Operation.State.RUNNING) {
                    return status;
                }
                execution.report(status.step());
            } catch (ManagementException | WaystationException e) {
                execution.report(Text.of(e));
            }
        }
    }

    private Status attempt(Execution execution) {
        GroupDeletion deletion = deletion(execution.operation());
        TopologyAccess access = deletion.access();
        GroupName group = new GroupName(deletion.name());
        Topology current = access.state().topology();
        if (current.deletedGroups().contains(group)) {
            return Status.DONE;
        }
        if (!current.isDraining(group)) {
            return Status.cancelled(
                    Text.of("DELETION_RESUMED", "The group accepts messages again"));
        }
        Optional<Text> waitingFor = deletion.waitingFor();
        if (waitingFor.isPresent()) {
            return Status.running(waitingFor.get());
        }
        deletion.keepReaders();
        execution.confirm();
        access.context()
                .change(
                        GroupLifecycle.DELETE_BROKER_GROUP,
                        new Change(deletion.name(), "draining", "force=false"),
                        () -> access.submit(new TopologyChange.DeleteGroup(group)));
        return Status.DONE;
    }

    @Override
    public Optional<Status> observe(Operation operation, String input, KeyValues shared) {
        return Optional.of(Status.DONE)
                .filter(_ ->
                        topology.current()
                                .deletedGroups()
                                .contains(new GroupName(operation.subject())));
    }

    @Override
    public void cancel(Operation operation, String user) {
        deletion(operation)
                .access()
                .controller()
                .changeTopology(
                        user,
                        new TopologyChange.SetDraining(new GroupName(operation.subject()), false));
    }

    private GroupDeletion deletion(Operation operation) {
        return groups.apply(operation).deletion(operation.subject(), false);
    }
}
