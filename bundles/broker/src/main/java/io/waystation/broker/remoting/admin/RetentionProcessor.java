package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.retention.RetentionControl;
import io.waystation.broker.remoting.CallTable;
import io.waystation.internal.call.None;
import io.waystation.internal.call.RetentionCalls;
import io.waystation.internal.call.RetentionCalls.Limits;
import io.waystation.internal.call.RetentionCalls.Loss;
import io.waystation.internal.call.RetentionCalls.Removals;
import io.waystation.internal.call.RetentionReport;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Serves the {@link RetentionCalls}. Thread-safe. */
public record RetentionProcessor(String group, RetentionControl control, RemovalLog removals) {
    private static final List<String> LIMITS =
            List.of(
                    GroupOptions.RETENTION_HOURS,
                    GroupOptions.RETENTION_BYTES,
                    "broker.retention.hours",
                    "broker.retention.bytes",
                    "broker.retention.diskPercent");

    public void serve(CallTable calls) {
        calls.serve(RetentionCalls.STATUS, (_, reply) -> control.status(reply));
        calls.serve(
                RetentionCalls.RELEASE,
                (release, reply) ->
                        control.release(release.position(), release.user(), thenStatus(reply)));
        calls.serve(RetentionCalls.RESUME, (_, reply) -> control.resume(thenStatus(reply)));
        calls.serve(RetentionCalls.CONFIRM, (_, reply) -> control.confirm(thenStatus(reply)));
        calls.serve(RetentionCalls.PREVIEW_LIMITS, this::previewLimits);
        calls.serve(
                RetentionCalls.REMOVALS,
                (name, reply) -> removals.list(name.topic(), reply.from(this::listed)));
    }

    private Completion thenStatus(Reply<RetentionReport> reply) {
        return reply.<None>after(_ -> control.status(reply)).with(None.NONE);
    }

    /** Checks the values here, because the group's executor must not fail on them. */
    private void previewLimits(Limits request, Reply<Loss> reply) {
        Map<String, String> limits = new HashMap<>(request.changes());
        limits.keySet().retainAll(LIMITS);
        Map<String, String> set = new HashMap<>(limits);
        set.values().removeIf(String::isEmpty);
        try {
            DataRules _ = DataRules.of(set);
        } catch (RuntimeException e) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "the limits are invalid");
        }
        control.previewLimits(
                limits, reply.from(unread -> new Loss(unread.messages(), unread.describe())));
    }

    private Removals listed(RemovalLog.Listing listing) {
        return new Removals(
                listing.removals().stream().map(this::describe).toList(), listing.omitted());
    }

    private RetentionCalls.Removal describe(Removal removal) {
        return new RetentionCalls.Removal(
                group,
                removal.key().cause().name(),
                removal.key().origin(),
                removal.messages(),
                removal.unread(),
                removal.firstMs(),
                removal.lastMs());
    }
}
