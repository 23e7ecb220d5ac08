package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.pending.OpenTransactions;
import io.waystation.broker.group.pending.ScheduledMessages;
import io.waystation.broker.group.retention.RetentionControl;
import io.waystation.broker.group.retention.RetentionStatus;
import io.waystation.broker.group.retention.Unread;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.net.RemotingChannel;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Handles {@link WaystationRequestCode#CONTROL_RETENTION}. Thread-safe. */
public final class RetentionProcessor {
    private static final int ORIGIN_CHARS_MAX = 256;

    private static final List<String> LIMITS =
            List.of(
                    GroupOptions.RETENTION_HOURS,
                    GroupOptions.RETENTION_BYTES,
                    "broker.retention.hours",
                    "broker.retention.bytes",
                    "broker.retention.diskPercent");

    private final RetentionControl control;
    private final RemovalProcessor removals;
    private final PolicyProcessor policies;
    private final ScheduledProcessor scheduled;
    private final OpenTransactionsProcessor transactions;
    private final TopicSummaryProcessor summaries;

    public RetentionProcessor(
            RetentionControl control,
            ScheduledMessages scheduled,
            OpenTransactions transactions,
            RemovalLog removals,
            GroupView view,
            Sessions sessions,
            TopicSummaryProcessor summaries) {
        this.summaries = summaries;
        this.control = control;
        policies = new PolicyProcessor(control.policies(), view, sessions);
        this.scheduled = new ScheduledProcessor(scheduled);
        this.transactions = new OpenTransactionsProcessor(transactions);
        this.removals = new RemovalProcessor(removals);
    }

    public void handle(RemotingChannel channel, RemotingCommand request) {
        Response response = new Response(control, channel, request);
        switch (request.requiredText("action")) {
            case "status" -> control.status(response);
            case "release" ->
                    control.release(request.requiredLong("position"), origin(request), response);
            case "resume" -> control.resume(response);
            case "confirm" -> control.confirm(response);
            case "previewLimits" ->
                    control.previewLimits(limits(request), new Preview(channel, request));
            case "policies" -> policies.list(channel, request);

            case "previewPolicy", "previewPolicies" -> policies.preview(channel, request);
            case "setPolicy", "setPolicies" -> policies.set(channel, request);
            case "previewPurge" -> policies.previewPurge(channel, request);
            case "purge" -> policies.purge(channel, request);
            case "listScheduled" -> scheduled.step(channel, request, false);
            case "discardScheduled" -> scheduled.step(channel, request, true);
            case "transactions" -> transactions.step(channel, request);
            case "removals" -> removals.list(channel, request);
            case "summaries" -> summaries.summarizeAll(channel, request);
            case "summary" -> summaries.summarize(channel, request);
            default ->
                    throw new WireException(
                            ResponseCode.INVALID_PARAMETER,
                            "the action must be status, release, resume, confirm, policies,"
                                    + " previewPolicy, previewPolicies, setPolicy, setPolicies,"
                                    + " previewLimits, previewPurge, purge, listScheduled,"
                                    + " discardScheduled, transactions, removals or summary");
        }
    }

    /** Checks the values here, because the group's executor must not fail on them. */
    private static Map<String, String> limits(RemotingCommand request) {
        Map<String, String> limits = new HashMap<>();
        LIMITS.stream()
                .filter(request::has)
                .forEach(key -> limits.put(key, request.optionalText(key, "")));
        Map<String, String> set = new HashMap<>(limits);
        set.values().removeIf(String::isEmpty);
        try {
            DataRules _ = DataRules.of(set);
        } catch (RuntimeException e) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "the limits are invalid");
        }
        return limits;
    }

    /** Returns the user on whose behalf a request is made; empty if it names none. */
    static String origin(RemotingCommand request) {
        return checkOrigin(request.optionalText("origin", ""));
    }

    static String checkOrigin(String origin) {
        if (origin.length() > ORIGIN_CHARS_MAX
                || origin.chars().anyMatch(Character::isISOControl)) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the origin must be one line of at most " + ORIGIN_CHARS_MAX + " characters");
        }
        return origin;
    }

    private record Preview(RemotingChannel channel, RemotingCommand request)
            implements Reply<Unread> {
        @Override
        public void done(Unread unread) {
            Map<String, String> table =
                    Map.of(
                            "unread",
                            Long.toString(unread.messages()),
                            "backlogs",
                            unread.describe());
            channel.respond(
                    request.response(ResponseCode.SUCCESS).withBody(TextTable.encode(table)));
        }

        @Override
        public void refused(Refusal refusal) {
            channel.respond(Refusals.response(request, refusal));
        }
    }

    /** Responds with the retention status once the requested retention action has committed. */
    private record Response(
            RetentionControl control, RemotingChannel channel, RemotingCommand request)
            implements Completion, Reply<RetentionStatus> {
        @Override
        public void committed() {
            control.status(this);
        }

        @Override
        public void done(RetentionStatus status) {
            Map<String, String> table = new LinkedHashMap<>();
            table.put("diskPercent", Integer.toString(status.diskPercent()));
            table.put("pauseLeftMs", Long.toString(status.pauseLeftMs()));
            table.put("unreadDeleted", Long.toString(status.unreadDeleted()));
            table.put("releasePosition", Long.toString(status.releasePosition()));
            table.put("releaseBytes", Long.toString(status.releaseBytes()));
            table.put("releaseUnread", Long.toString(status.onRelease().messages()));
            table.put("releaseBacklogs", status.onRelease().describe());
            table.put("resumeUnread", Long.toString(status.onResume().messages()));
            table.put("resumeBacklogs", status.onResume().describe());
            table.put("confirmUnread", Long.toString(status.onConfirm().messages()));
            table.put("confirmBacklogs", status.onConfirm().describe());
            table.putAll(status.limits().asMap());
            table.replace(GroupOptions.RETENTION_HOURS, "", "0");
            table.put(
                    "consumedHours",
                    Long.toString(TimeUnit.MILLISECONDS.toHours(status.limits().consumedAgeMs())));
            table.put("diskPercentMax", Integer.toString(status.limits().diskPercentMax()));
            table.put("reclaimPendingBytes", Long.toString(status.reclaim().pendingBytes()));
            table.put("reclaimedBytes", Long.toString(status.reclaim().freedBytes()));
            channel.respond(
                    request.response(ResponseCode.SUCCESS).withBody(TextTable.encode(table)));
        }

        @Override
        public void refused(Refusal refusal) {
            channel.respond(Refusals.response(request, refusal));
        }
    }
}
