package io.waystation.gateway.session;

import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.topic.TransactionCheck;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One session's connection to one master. Confined to the thread of the client's connection. */
@SuppressWarnings("FutureReturnValueIgnored")
final class MasterLink {

    private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(30);

    /** How long a failed connect is remembered, so that waiting calls do not each try again. */
    private static final long RECONNECT_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * How long a former master may still answer. After a hand-over it does, which avoids repeats.
     */
    private static final long RETIRE_MS = 250;

    private static final long MEMORY_POLL_MS = 10;

    private final Setup setup;
    private final MasterAccess access;
    private final GroupName group;
    private final String address;
    private final long createdNs = System.nanoTime();
    private final CompletableFuture<RemotingChannel> opened = new CompletableFuture<>();
    private @Nullable RemotingChannel channel;
    private Set<String> producerGroups = Set.of();
    private Set<String> consumerGroups = Set.of();
    private int reportedVersion;
    private long reportedNs;
    private boolean isPaused;

    /** What all links of a session share. */
    record Setup(NodeView node, Caller caller, Identity identity, Membership membership) {}

    MasterLink(Setup setup, GroupName group, String address) {
        this.setup = setup;
        this.group = group;
        this.address = address;
        access = new MasterAccess(setup.node, setup.caller, setup.identity);
        access.connect(address, this::serve).whenComplete(this::connected);
    }

    private void connected(RemotingChannel connection, @Nullable Throwable failure) {
        if (failure != null) {
            opened.completeExceptionally(failure);
        } else if (opened.isDone()) {
            connection.close();
        } else {
            channel = connection;
            connection.sendOneWay(access.introduce(heartbeat(List.of(), List.of())));
            sendMembership(connection, System.nanoTime());
            opened.complete(connection);
        }
    }

    String address() {
        return address;
    }

    boolean isLost() {
        return channel == null
                ? opened.isDone() && System.nanoTime() - createdNs > RECONNECT_NS
                : !channel.isOpen();
    }

    /** Sends a request once connected. The caller must release the response. */
    CompletableFuture<RemotingCommand> call(Supplier<RemotingCommand> request, long deadlineNs) {
        return opened.thenCompose(connection -> {
            long nowNs = System.nanoTime();
            if (!connection.isOpen() || deadlineNs - nowNs <= 0) {
                throw new ProtocolException(
                        Reason.UNAVAILABLE,
                        "the master of broker group " + group + " was not reached in time");
            }
            report(nowNs);
            return connection.call(request.get(), Math.ceilDiv(deadlineNs - nowNs, 1_000_000));
        });
    }

    /** Tells the master the client's groups, if they have changed or a heartbeat is due. */
    void report(long nowNs) {
        if (channel != null
                && (reportedVersion != setup.membership.version()
                        || nowNs - reportedNs > HEARTBEAT_NS)) {
            sendMembership(channel, nowNs);
        }
    }

    private void sendMembership(RemotingChannel connection, long nowNs) {
        reportedVersion = setup.membership.version();
        reportedNs = nowNs;
        Set<String> producers = setup.membership.producerGroups();
        List<ConsumerData> consumers = setup.membership.consumerGroups();
        Set<String> names =
                consumers.stream().map(ConsumerData::groupName).collect(Collectors.toSet());
        leave(connection, "producerGroup", producerGroups, producers);
        leave(connection, "consumerGroup", consumerGroups, names);
        producerGroups = producers;
        consumerGroups = names;
        // The response keeps this connection from counting as idle.
        connection
                .call(
                        heartbeat(List.copyOf(producers), List.of()),
                        TimeUnit.NANOSECONDS.toMillis(HEARTBEAT_NS))
                .thenAccept(RemotingCommand::release);
        // A master refuses a whole heartbeat if one group in it is forbidden.
        consumers.forEach(
                consumer -> connection.sendOneWay(heartbeat(List.of(), List.of(consumer))));
    }

    private void leave(
            RemotingChannel connection, String field, Set<String> before, Set<String> now) {
        for (String name : before) {
            if (!now.contains(name)) {
                connection.sendOneWay(
                        request(RequestCode.UNREGISTER_CLIENT, group)
                                .add("clientID", setup.identity.clientId())
                                .add(field, name));
            }
        }
    }

    private RemotingCommand heartbeat(List<String> producers, List<ConsumerData> consumers) {
        return request(RequestCode.HEART_BEAT, group)
                .add(RouteRequestHeader.ZONE_NAME, access.zone())
                .withBody(
                        new HeartbeatData(setup.identity.clientId(), producers, consumers)
                                .encode());
    }

    /** Creates a request that only the given broker group accepts. */
    static RemotingCommand request(int code, GroupName group) {
        return RemotingCommand.request(code, Serialization.BINARY).add("bname", group.value());
    }

    private void serve(RemotingChannel from, RemotingCommand request) {
        if (request.code() != RequestCode.CHECK_TRANSACTION_STATE) {
            from.respond(
                    request.response(
                            ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                            "this client is connected through a protocol plugin"));
            return;
        }
        // A master repeats its checks, so a client that does not read can miss this one.
        if (setup.caller.memory().hasResponseRoom()) {
            StoredMessage half = new StoredMessage().wrap(ByteBuffer.wrap(request.bodyBytes()), 0);
            String id = new TransactionId(group, request.requiredLong("commitLogOffset")).encode();
            setup.membership.check(
                    new TransactionCheck(
                            id,
                            Messages.decode(
                                    half.topic(),
                                    half,
                                    MessageProperties.toMap(half.propertiesBytes())),
                            Messages.bornHost(half),
                            half.storeTimestamp()));
        }
    }

    /**
     * Stops reading from the master while the client has too many unread responses. The master's
     * flow control then holds back further messages.
     */
    void throttle() {
        if (channel != null && !isPaused && !setup.caller.memory().hasResponseRoom()) {
            isPaused = true;
            channel.pauseReading();
            resumeLater(channel);
        }
    }

    private void resumeLater(RemotingChannel connection) {
        setup.caller
                .loop()
                .schedule(
                        () -> {
                            if (setup.caller.memory().hasResponseRoom()) {
                                isPaused = false;
                                connection.resumeReading();
                            } else if (connection.isOpen()) {
                                resumeLater(connection);
                            }
                        },
                        MEMORY_POLL_MS,
                        TimeUnit.MILLISECONDS);
    }

    void retire() {
        setup.caller
                .loop()
                .schedule(this::close, channel == null ? 0 : RETIRE_MS, TimeUnit.MILLISECONDS);
    }

    void close() {
        opened.completeExceptionally(
                new ProtocolException(
                        Reason.UNAVAILABLE, "the connection to the master was given up"));
        if (channel != null && !setup.caller.loop().isShuttingDown()) {
            // Requests that are still queued, such as a last confirmation, are written first.
            setup.caller.loop().execute(channel::close);
        }
    }
}
