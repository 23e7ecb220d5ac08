package io.waystation.broker.node;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.probe.ProbeProcessor;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.CallTable;
import io.waystation.broker.remoting.admin.BacklogProcessor;
import io.waystation.broker.remoting.admin.DeadLetterProcessor;
import io.waystation.broker.remoting.admin.MemberProcessor;
import io.waystation.broker.remoting.admin.MessageProcessor;
import io.waystation.broker.remoting.admin.OffsetResetProcessor;
import io.waystation.broker.remoting.admin.OpenTransactionsProcessor;
import io.waystation.broker.remoting.admin.PolicyProcessor;
import io.waystation.broker.remoting.admin.QueueHeadProcessor;
import io.waystation.broker.remoting.admin.ReplicationProcessor;
import io.waystation.broker.remoting.admin.RetentionProcessor;
import io.waystation.broker.remoting.admin.RuntimeProcessor;
import io.waystation.broker.remoting.admin.ScheduledProcessor;
import io.waystation.broker.remoting.admin.SettingsProcessor;
import io.waystation.broker.remoting.admin.StatisticsProcessor;
import io.waystation.broker.remoting.admin.TopicSummaryProcessor;
import io.waystation.broker.remoting.admin.UndeleteProcessor;
import io.waystation.broker.remoting.consume.AssignmentProcessor;
import io.waystation.broker.remoting.consume.LockProcessor;
import io.waystation.broker.remoting.consume.OffsetProcessor;
import io.waystation.broker.remoting.consume.PopProcessor;
import io.waystation.broker.remoting.consume.PullProcessor;
import io.waystation.broker.remoting.consume.SendBackProcessor;
import io.waystation.broker.remoting.jms.JmsProcessor;
import io.waystation.broker.remoting.produce.RecallProcessor;
import io.waystation.broker.remoting.produce.ReplyProcessor;
import io.waystation.broker.remoting.produce.SendProcessor;
import io.waystation.broker.remoting.produce.TransactionProcessor;
import io.waystation.broker.remoting.session.SessionProcessor;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.call.PreviousRelease;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestHandler;

/** Dispatches each client request to its processor. Runs on I/O threads. */
final class BrokerRequests implements RequestHandler {
    private final String group;
    private final BrokerContext context;
    private final SendProcessor sends;
    private final PullProcessor pulls;
    private final OffsetProcessor offsets;
    private final SessionProcessor sessions;
    private final LockProcessor locks;
    private final SendBackProcessor sendBacks;
    private final TransactionProcessor transactions;
    private final RecallProcessor recalls;
    private final MessageProcessor messages;
    private final SettingsProcessor settings;
    private final StatisticsProcessor statistics;
    private final PopProcessor pops;
    private final AssignmentProcessor assignments;
    private final BacklogProcessor backlogs;
    private final OffsetResetProcessor offsetResets;
    private final MemberProcessor members;
    private final ReplyProcessor replies;
    private final RuntimeProcessor runtime;
    private final ProbeProcessor probes;
    private final ReplicationProcessor replication;
    private final JmsProcessor jms;
    private final TopicSummaryProcessor summaries;
    private final CallTable calls;

    BrokerRequests(
            GroupEngine engine,
            CallTable calls,
            BrokerContext context,
            Sessions sessions,
            SessionProcessor heartbeats,
            SendProcessor sends,
            ReplyProcessor replies,
            PullProcessor pulls,
            PopProcessor pops,
            TransactionProcessor transactions,
            RecallProcessor recalls,
            RuntimeProcessor runtime,
            ProbeProcessor probes,
            ReplicationProcessor replication,
            JmsProcessor jms) {
        this.jms = jms;
        this.context = context;
        this.group = context.group();
        this.sends = sends;
        this.transactions = transactions;
        this.recalls = recalls;
        this.pulls = pulls;
        this.replication = replication;
        this.offsets = new OffsetProcessor(context, engine.offsets(), engine.starts(), sessions);
        this.sessions = heartbeats;
        this.locks = new LockProcessor(context, engine.locks(), sessions);
        this.sendBacks = new SendBackProcessor(context, engine.sends());
        this.messages = new MessageProcessor(context);
        this.settings = new SettingsProcessor(context, engine.topics(), engine.retention());
        this.backlogs = new BacklogProcessor(context, sessions);
        this.statistics = new StatisticsProcessor(context, sessions, backlogs);
        this.offsetResets =
                new OffsetResetProcessor(context, engine.resets(), engine.offsets(), sessions);
        this.members = new MemberProcessor(context, sessions);
        this.replies = replies;
        this.runtime = runtime;
        this.probes = probes;
        this.pops = pops;
        this.assignments = new AssignmentProcessor(context, engine.pops(), sessions);
        this.summaries =
                new TopicSummaryProcessor(
                        context, engine.storage(), engine.retention().policies(), backlogs);
        this.calls = calls;
        runtime.serve(calls);
        pops.serve(calls);
        summaries.serve(calls);
        serveCalls(engine, sessions);
    }

    /** Adds the processors that serve only calls. */
    private void serveCalls(GroupEngine engine, Sessions sessions) {
        new QueueHeadProcessor(context, sessions, backlogs, engine.skips(), engine.resets())
                .serve(calls);
        new RetentionProcessor(group, engine.retention(), engine.removals()).serve(calls);
        new PolicyProcessor(engine.retention().policies(), engine.view(), sessions).serve(calls);
        new ScheduledProcessor(group, engine.scheduled()).serve(calls);
        new OpenTransactionsProcessor(group, engine.transactions()).serve(calls);
        new UndeleteProcessor(context, engine.undelete(), engine.storage()).serve(calls);
        new DeadLetterProcessor(context, engine.sends(), engine.deadLetters(), sessions)
                .serve(calls);
    }

    @Override
    public void handle(RemotingChannel channel, RemotingCommand request) {
        if (namesAnotherGroup(request)) {
            ClientCompatibility.fail(
                    channel,
                    request,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "this port belongs to broker group "
                            + group
                            + ", but the request names another; if the client uses the VIP channel,"
                            + " turn it off");
            return;
        }
        try {
            JmsOperation operation = JmsOperation.of(request.code());
            if (operation == null) {
                dispatch(channel, request);
            } else {
                jms.handle(channel, request, operation);
            }
        } catch (WireException e) {
            if (e.responseCode() == ResponseCode.INVALID_PARAMETER) {
                // Rethrow invalid input, so that the server logs it.
                throw e;
            }
            channel.respond(e.response(request));
        }
    }

    /**
     * Returns whether the request is addressed to another broker group. This can happen because the
     * VIP port of one group can be the main port of another.
     */
    private boolean namesAnotherGroup(RemotingCommand request) {
        // The broker name is in the field "n" of the compact send header, and in "bname" otherwise.
        String named = request.optionalText(request.has("n") ? "n" : "bname", "");
        return !named.isEmpty() && !named.equals(group);
    }

    private void dispatch(RemotingChannel channel, RemotingCommand request) {
        switch (request.code()) {
            case RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE ->
                    sends.send(channel, request);
            case RequestCode.SEND_REPLY_MESSAGE, RequestCode.SEND_REPLY_MESSAGE_V2 ->
                    replies.reply(channel, request);
            case RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE ->
                    pulls.pull(channel, request);
            case RequestCode.QUERY_CONSUMER_OFFSET -> offsets.query(channel, request);
            case RequestCode.UPDATE_CONSUMER_OFFSET -> offsets.update(channel, request);
            case RequestCode.GET_MAX_OFFSET -> offsets.max(channel, request);
            case RequestCode.GET_MIN_OFFSET -> offsets.min(channel, request);
            case RequestCode.SEARCH_OFFSET_BY_TIMESTAMP -> offsets.search(channel, request);
            case RequestCode.GET_EARLIEST_MSG_STORETIME -> offsets.earliestTime(channel, request);
            case RequestCode.HEART_BEAT -> sessions.heartbeat(channel, request);
            case RequestCode.UNREGISTER_CLIENT -> sessions.unregister(channel, request);
            case RequestCode.GET_CONSUMER_LIST_BY_GROUP -> listMembers(channel, request);
            case RequestCode.CHECK_CLIENT_CONFIG -> sessions.checkConfig(channel, request);
            case RequestCode.LOCK_BATCH_MQ -> locks.lock(channel, request);
            case RequestCode.UNLOCK_BATCH_MQ -> locks.unlock(channel, request);
            case RequestCode.CONSUMER_SEND_MSG_BACK -> sendBacks.sendBack(channel, request);
            case RequestCode.END_TRANSACTION -> transactions.end(channel, request);
            case RequestCode.RECALL_MESSAGE -> recalls.recall(channel, request);
            case RequestCode.VIEW_MESSAGE_BY_ID -> messages.view(channel, request);
            case RequestCode.QUERY_MESSAGE -> messages.query(channel, request);
            case RequestCode.POP_MESSAGE -> pops.pop(channel, request);
            case RequestCode.NOTIFICATION -> pops.notification(channel, request);
            case RequestCode.ACK_MESSAGE -> pops.acknowledge(channel, request);
            case RequestCode.BATCH_ACK_MESSAGE -> pops.acknowledgeBatch(channel, request);
            case RequestCode.CHANGE_MESSAGE_INVISIBLETIME -> pops.changeInvisible(channel, request);
            case WaystationRequestCode.KEEP_DELIVERIES -> pops.keep(channel, request);
            case RequestCode.QUERY_ASSIGNMENT -> assignQueues(channel, request);
            case RequestCode.SET_MESSAGE_REQUEST_MODE -> assignments.setMode(channel, request);
            case WaystationRequestCode.CALL -> calls.handle(channel, request);
            default -> dispatchConfiguration(channel, request);
        }
    }

    /** A consumer asks any broker of its route, so both sides of a migration must respond alike. */
    private void listMembers(RemotingChannel channel, RemotingCommand request) {
        context.routes()
                .overlay()
                .members(request.requiredText("consumerGroup"))
                .ifPresentOrElse(
                        body -> channel.respondLater(request, body),
                        () -> sessions.consumerIds(channel, request));
    }

    private void assignQueues(RemotingChannel channel, RemotingCommand request) {
        context.routes()
                .overlay()
                .assignment(request.bodyBytes())
                .ifPresentOrElse(
                        body -> channel.respondLater(request, body),
                        () -> assignments.query(channel, request));
    }

    /**
     * Dispatches the administrative requests that manage topics, consumer groups, offsets and
     * broker settings.
     */
    private void dispatchConfiguration(RemotingChannel channel, RemotingCommand request) {
        switch (request.code()) {
            case RequestCode.UPDATE_AND_CREATE_TOPIC -> settings.putTopic(channel, request);
            case RequestCode.UPDATE_AND_CREATE_TOPIC_LIST -> settings.putTopics(channel, request);
            case RequestCode.DELETE_TOPIC_IN_BROKER -> settings.deleteTopic(channel, request);
            case RequestCode.GET_TOPIC_CONFIG -> settings.topic(channel, request);
            case RequestCode.GET_ALL_TOPIC_CONFIG -> settings.topics(channel, request);
            case RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER ->
                    settings.systemTopics(channel, request);
            case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP ->
                    settings.putGroup(channel, request);
            case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST ->
                    settings.putGroups(channel, request);
            case RequestCode.DELETE_SUBSCRIPTIONGROUP -> settings.deleteGroup(channel, request);
            case RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG -> settings.group(channel, request);
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG -> settings.groups(channel, request);
            case RequestCode.GET_BROKER_CONFIG -> runtime.config(channel, request);
            case RequestCode.UPDATE_BROKER_CONFIG -> runtime.refuseConfig(channel, request);
            case RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE, RequestCode.CLEAN_UNUSED_TOPIC ->
                    // Respond with success and do nothing, because the store never leaves expired
                    // queues or unused topics behind.
                    channel.respond(request.response(ResponseCode.SUCCESS));
            case RequestCode.DELETE_EXPIRED_COMMITLOG -> runtime.trim(channel, request);
            case RequestCode.INVOKE_BROKER_TO_RESET_OFFSET -> offsetResets.reset(channel, request);
            case RequestCode.CLONE_GROUP_OFFSET -> offsetResets.copy(channel, request);
            default -> dispatchQuery(channel, request);
        }
    }

    /** Dispatches the administrative requests for status, statistics and diagnostics. */
    private void dispatchQuery(RemotingChannel channel, RemotingCommand request) {
        switch (request.code()) {
            case RequestCode.GET_BROKER_RUNTIME_INFO -> runtime.runtime(channel, request);
            case WaystationRequestCode.PROBE -> probes.probe(channel, request);
            case WaystationRequestCode.COUNT_UNIMPORTED ->
                    summaries.countUnimported(channel, request);
            case RequestCode.GET_BROKER_HA_STATUS -> replication.status(channel, request);
            case RequestCode.VIEW_BROKER_STATS_DATA -> runtime.traffic(channel, request);
            case RequestCode.QUERY_CONSUME_QUEUE -> messages.entries(channel, request);
            case RequestCode.GET_TOPIC_STATS_INFO -> statistics.topic(channel, request);
            case RequestCode.GET_CONSUMER_CONNECTION_LIST -> statistics.consumers(channel, request);
            case RequestCode.GET_PRODUCER_CONNECTION_LIST -> statistics.producers(channel, request);
            case RequestCode.GET_ALL_PRODUCER_INFO -> statistics.allProducers(channel, request);
            case RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER ->
                    statistics.subscription(channel, request);
            case RequestCode.QUERY_TOPIC_CONSUME_BY_WHO ->
                    statistics.consumersOfTopic(channel, request);
            case RequestCode.QUERY_TOPICS_BY_CONSUMER ->
                    statistics.topicsOfConsumer(channel, request);
            case WaystationRequestCode.GET_BACKLOG -> backlogs.ofReader(channel, request);
            case RequestCode.GET_CONSUME_STATS -> backlogs.ofGroup(channel, request);
            case RequestCode.GET_BROKER_CONSUME_STATS -> backlogs.ofBroker(channel, request);
            case RequestCode.QUERY_CONSUME_TIME_SPAN -> backlogs.timeSpan(channel, request);
            case RequestCode.GET_CONSUMER_RUNNING_INFO -> members.runningInfo(channel, request);
            case RequestCode.CONSUME_MESSAGE_DIRECTLY -> members.consumeDirectly(channel, request);
            case RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS ->
                    members.status(channel, request);
            default -> channel.respond(unsupported(request));
        }
    }

    private static RemotingCommand unsupported(RemotingCommand request) {
        return PreviousRelease.isRetired(request.code())
                ? request.response(ResponseCode.SERVICE_NOT_AVAILABLE, PreviousRelease.REFUSAL)
                : request.response(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        " request type " + request.code() + " not supported");
    }
}
