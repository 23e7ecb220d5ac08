package io.waystation.controller.protocol;

import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupCommand.HandOver;
import io.waystation.controller.GroupCommand.Reaffirm;
import io.waystation.spi.GroupName;

import org.jspecify.annotations.Nullable;

/**
 * Resends a replica's latest command until a newer decision arrives. Confined to the node's
 * executor.
 */
final class PendingCommands {
    private final GroupName group;
    private final NodeMastership node;
    private @Nullable PendingCommand pending;

    /**
     * A command that is resent until a newer decision arrives.
     *
     * @param deadlineNs the monotonic deadline after which the command is replaced with {@link
     *     Reaffirm}, so that the master regains its lease; {@link Long#MAX_VALUE} for no deadline
     */
    record PendingCommand(GroupCommand command, long version, long deadlineNs) {}

    PendingCommands(GroupName group, NodeMastership node) {
        this.group = group;
        this.node = node;
    }

    boolean isPending(PendingCommand command) {
        return command.equals(pending);
    }

    boolean isHandingOver() {
        return pending != null && pending.command() instanceof HandOver;
    }

    void clear() {
        pending = null;
    }

    void submit(PendingCommand next) {
        pending = next;
        node.sendCommand(next.command());
    }

    void resend() {
        if (pending == null) {
            return;
        }
        boolean isExpired =
                pending.deadlineNs() != Long.MAX_VALUE
                        && node.ports().moment().monotonicNs() - pending.deadlineNs() >= 0;
        if (isExpired) {
            Reaffirm reaffirm = new Reaffirm(group, pending.version());
            pending = new PendingCommand(reaffirm, pending.version(), Long.MAX_VALUE);
        }
        node.sendCommand(pending.command());
    }
}
