package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.ResetOffsetBody;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestRouter;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tracks this client's producer and consumer groups, and reports them to brokers in heartbeats. A
 * heartbeat is sent as the first request on each new connection, periodically, and whenever the
 * groups change. Thread-safe; no method blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Membership {

    /** The callbacks of a consumer group member. Called on I/O threads. */
    interface Member {

        ConsumerData describe();

        /** Called when members have joined or left the group, or a topic's route has changed. */
        void triggerRebalance();

        /** Called when an operator has reset the group's offsets. */
        void offsetsReset(ResetOffsetBody offsets);
    }

    private final ClientCore core;
    private final Set<String> producerGroups = ConcurrentHashMap.newKeySet();
    private final Map<String, Member> members = new ConcurrentHashMap<>();

    /** The transaction check handlers, by producer group. */
    private final Map<String, TransactionChecks> checks = new ConcurrentHashMap<>();

    Membership(ClientCore core) {
        this.core = core;
    }

    /** Returns the handlers for requests that brokers send to this client. */
    RequestRouter requests() {
        return new RequestRouter()
                .on(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, this::membersChanged)
                .on(RequestCode.RESET_CONSUMER_CLIENT_OFFSET, this::offsetsReset)
                .on(RequestCode.CHECK_TRANSACTION_STATE, this::transactionChecked);
    }

    private void membersChanged(RemotingChannel channel, RemotingCommand request) {
        Member member = members.get(request.requiredText("consumerGroup"));
        if (member != null) {
            member.triggerRebalance();
        }
    }

    /** Triggers a rebalance of all consumers after a route change. */
    void triggerRebalance() {
        members.values().forEach(Member::triggerRebalance);
    }

    private void offsetsReset(RemotingChannel channel, RemotingCommand request) {
        Member member = members.get(request.requiredText("group"));
        if (member != null) {
            member.offsetsReset(ResetOffsetBody.decode(request.bodyBytes()));
        }
    }

    private void transactionChecked(RemotingChannel channel, RemotingCommand request) {
        StoredMessage message = new StoredMessage().wrap(ByteBuffer.wrap(request.bodyBytes()), 0);
        String group = message.property(PropertyName.PRODUCER_GROUP);
        TransactionChecks handler = group == null ? null : checks.get(group);
        if (handler != null) {
            handler.onCheck(channel, request, message);
        }
    }

    /**
     * Registers the handler for a producer group's transaction checks. Heartbeats are then sent to
     * all masters, because any of them may hold an unresolved transaction of the group, even one
     * that this client has never sent to.
     *
     * @throws IllegalStateException if the group already has a handler in this client
     */
    void registerChecks(String group, TransactionChecks handler) {
        if (checks.putIfAbsent(group, handler) != null) {
            throw new IllegalStateException(
                    "this client has a transactional producer in the group " + group + " already");
        }
    }

    void unregisterChecks(String group) {
        checks.remove(group);
    }

    void joinAsProducer(String group) {
        producerGroups.add(group);
    }

    /**
     * Joins a consumer group.
     *
     * @throws IllegalStateException if this client is already a member of the group
     */
    void join(String group, Member member) {
        if (members.putIfAbsent(group, member) != null) {
            throw new IllegalStateException("this client is in the group " + group + " already");
        }
    }

    void leaveAsProducer(String group) {
        producerGroups.remove(group);
        unregister("producerGroup", group);
    }

    /**
     * Leaves a consumer group, so that the other members take over this client's queues
     * immediately.
     */
    void leave(String group) {
        members.remove(group);
        unregister("consumerGroup", group);
    }

    private void unregister(String field, String group) {
        for (String address : core.routes().brokerAddresses(true)) {
            core.brokers()
                    .sendOneWay(
                            address,
                            request(RequestCode.UNREGISTER_CLIENT)
                                    .add("clientID", core.options().clientId())
                                    .add(field, group));
        }
    }

    /** Sends the initial heartbeat on a newly opened broker connection. */
    void sendInitialHeartbeat(RemotingChannel channel) {
        if (!hasNoGroups()) {
            channel.call(
                            heartbeatRequest()
                                    .addIfPresent(
                                            RouteRequestHeader.ZONE_NAME, core.options().zone()),
                            core.options().callTimeoutMs())
                    .thenAccept(RemotingCommand::release);
        }
    }

    /**
     * Sends a heartbeat to all brokers in the cached routes, and also to all masters if there is a
     * transactional producer. The future completes when every request has succeeded or failed, with
     * the refusal of a broker if there was one, such as a missing permission.
     */
    CompletableFuture<Optional<WaystationException>> heartbeat() {
        if (checks.isEmpty()) {
            return heartbeat(Collections.emptySet());
        }
        return core.nameServers()
                .cluster()
                .handle((cluster, failure) ->
                        failure == null ? cluster.masters() : Collections.<String>emptySet())
                .thenCompose(this::heartbeat);
    }

    private CompletableFuture<Optional<WaystationException>> heartbeat(Set<String> masters) {
        AtomicReference<WaystationException> refusal = new AtomicReference<>();
        List<CompletableFuture<?>> requests = new ArrayList<>();
        if (!hasNoGroups()) {
            Set<String> addresses = core.routes().brokerAddresses(!members.isEmpty());
            addresses.addAll(masters);
            for (String address : addresses) {
                CompletableFuture<Boolean> sent =
                        core.brokers()
                                .invokeForSuccess(
                                        address,
                                        heartbeatRequest(),
                                        core.options().callTimeoutMs(),
                                        response -> true);
                requests.add(
                        sent.exceptionally(thrown -> {
                            WaystationException failure = Failures.of(thrown);
                            if (failure.failure() == Failure.REFUSED) {
                                refusal.set(failure);
                            }
                            return false;
                        }));
            }
        }
        return CompletableFuture.allOf(requests.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> Optional.ofNullable(refusal.get()));
    }

    private boolean hasNoGroups() {
        return producerGroups.isEmpty() && members.isEmpty();
    }

    private RemotingCommand heartbeatRequest() {
        List<ConsumerData> consumers = new ArrayList<>();
        members.values().forEach(member -> consumers.add(member.describe()));
        return request(RequestCode.HEART_BEAT)
                .addIfPresent(
                        WaystationRequestCode.CLIENT_VERSION_FIELD,
                        Membership.class.getPackage().getImplementationVersion())
                .withBody(
                        new HeartbeatData(
                                        core.options().clientId(),
                                        new ArrayList<>(producerGroups),
                                        consumers)
                                .encode());
    }

    private static RemotingCommand request(int code) {
        return RemotingCommand.request(code, Serialization.BINARY);
    }
}
