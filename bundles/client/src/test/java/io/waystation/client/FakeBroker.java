package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.CheckClientConfig;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.LockBatchResponse;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.NameList;
import io.waystation.wire.header.ConsumerOffsetQueryHeader;
import io.waystation.wire.header.ConsumerOffsetUpdateHeader;
import io.waystation.wire.header.PullRequestHeader;
import io.waystation.wire.header.PullResponseHeader;
import io.waystation.wire.header.QueueRequestHeader;
import io.waystation.wire.header.SendBackRequestHeader;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.MessageWriter;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;
import io.waystation.wire.net.RequestRouter;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * A broker that serves the wire protocol, stores messages in memory and injects the failures that a
 * test selects.
 */
final class FakeBroker implements AutoCloseable {

    /** The way in which the broker handles a send. */
    enum SendBehavior {
        STORE,
        /**
         * Neither stores the message nor responds, until the test calls {@link
         * #closeHungConnections}.
         */
        HANG,
        /** Stores the message and closes the connection without responding. */
        STORE_AND_CUT,
        /**
         * Stores the message and reports an unknown outcome, like a master that steps down before
         * the commit.
         */
        STORE_AND_DOUBT,
        BUSY,
        /** Refuses the send like a broker that is no longer the master. */
        NOT_MASTER,
        /** Refuses the send as if the topic were no longer writable. */
        FORBIDDEN,
        ILLEGAL
    }

    record Stored(MessageQueue queue, long offset, String body, Map<String, String> properties) {}

    final String name;
    final RemotingServer server;
    final List<Stored> stored = new CopyOnWriteArrayList<>();
    final AtomicInteger sendRequests = new AtomicInteger();
    final AtomicInteger emptyPulls = new AtomicInteger();
    final AtomicInteger pulledMessages = new AtomicInteger();
    final AtomicInteger commitsToRefuse = new AtomicInteger();
    final List<SendBackRequestHeader> sentBack = new CopyOnWriteArrayList<>();
    final Map<String, Long> offsets = new ConcurrentHashMap<>();
    final Set<RemotingChannel> connected = ConcurrentHashMap.newKeySet();
    final Set<String> members = ConcurrentHashMap.newKeySet();
    final Map<String, String> locks = new ConcurrentHashMap<>();
    volatile Function<SendRequestHeader, SendBehavior> sendBehavior = header -> SendBehavior.STORE;
    volatile boolean acceptsSendBack = true;
    volatile boolean grantsLocks = true;
    volatile boolean answersProbes = true;
    final AtomicInteger probes = new AtomicInteger();
    private final Set<RemotingChannel> hanging = ConcurrentHashMap.newKeySet();
    final FakePops pops = new FakePops(this);
    final FakeTransactions transactions = new FakeTransactions(this);
    final HostAddress host;
    private final Map<MessageQueue, List<byte[]>> queues = new TreeMap<>(TopicRoute.ORDER);

    FakeBroker(String name, IoThreads threads) {
        this.name = name;
        RequestRouter router =
                new RequestRouter()
                        .on(RequestCode.SEND_MESSAGE_V2, this::send)
                        .on(RequestCode.SEND_BATCH_MESSAGE, this::send)
                        .on(RequestCode.PULL_MESSAGE, this::pull)
                        .on(RequestCode.HEART_BEAT, this::heartbeat)
                        .on(RequestCode.CHECK_CLIENT_CONFIG, this::probe)
                        .on(RequestCode.UNREGISTER_CLIENT, this::unregister)
                        .on(RequestCode.GET_CONSUMER_LIST_BY_GROUP, this::memberList)
                        .on(RequestCode.QUERY_CONSUMER_OFFSET, this::committed)
                        .on(RequestCode.UPDATE_CONSUMER_OFFSET, this::commit)
                        .on(RequestCode.GET_MIN_OFFSET, (channel, in) -> offset(channel, in, 0))
                        .on(RequestCode.GET_MAX_OFFSET, this::maxOffset)
                        .on(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, this::maxOffset)
                        .on(RequestCode.LOCK_BATCH_MQ, this::lock)
                        .on(RequestCode.UNLOCK_BATCH_MQ, this::unlock)
                        .on(RequestCode.CONSUMER_SEND_MSG_BACK, this::sendBack);
        pops.serve(router);
        router.on(RequestCode.END_TRANSACTION, transactions::end);
        try {
            server =
                    RemotingServer.start(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            threads,
                            router,
                            new RemotingOptions());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        host = HostAddress.of(server.address());
    }

    String address() {
        return "127.0.0.1:" + server.address().getPort();
    }

    private void probe(RemotingChannel channel, RemotingCommand request) {
        var _ = CheckClientConfig.decode(request.bodyBytes());
        if (answersProbes) {
            channel.respond(request.response(ResponseCode.SUCCESS));
        }
        probes.incrementAndGet();
    }

    private void send(RemotingChannel channel, RemotingCommand request) {
        SendRequestHeader header = SendRequestHeader.decode(request);
        SendBehavior chosen = sendBehavior.apply(header);
        if (chosen == SendBehavior.HANG) {
            hanging.add(channel);
        }
        sendRequests.incrementAndGet();
        switch (chosen) {
            case STORE ->
                    channel.respond(
                            FakeTransactions.isHalf(header)
                                    ? transactions.half(channel, request, header)
                                    : store(request, header));
            case HANG -> {}
            case STORE_AND_CUT -> {
                store(request, header);
                channel.close();
            }
            case STORE_AND_DOUBT -> {
                store(request, header);
                channel.respond(request.response(ResponseCode.SYSTEM_ERROR, "perhaps"));
            }
            case BUSY -> channel.respond(request.response(ResponseCode.SYSTEM_BUSY, "busy"));
            case NOT_MASTER ->
                    channel.respond(request.response(ResponseCode.SERVICE_NOT_AVAILABLE, "slave"));
            case FORBIDDEN -> channel.respond(request.response(ResponseCode.NO_PERMISSION, "no"));
            case ILLEGAL -> channel.respond(request.response(ResponseCode.MESSAGE_ILLEGAL, "bad"));
        }
    }

    /** Closes the connections on which a send hangs. */
    void closeHungConnections() {
        hanging.forEach(RemotingChannel::close);
        hanging.clear();
    }

    private synchronized RemotingCommand store(RemotingCommand request, SendRequestHeader header) {
        MessageQueue queue = new MessageQueue(header.topic(), name, header.queueId());
        long first = queue(queue).size();
        List<String> ids = new ArrayList<>();
        ByteBuffer body = ByteBuffer.wrap(request.bodyBytes());
        if (header.batch()) {
            BatchBody batch = new BatchBody(body);
            while (batch.next()) {
                ids.add(store(queue, batch.body(), batch.properties()));
            }
        } else {
            ids.add(store(queue, body, header.properties()));
        }
        String joined = String.join(",", ids);
        return SendResponseHeader.write(request.response(0), joined, header.queueId(), first, null);
    }

    /** Stores a message directly in a queue. */
    synchronized void put(MessageQueue queue, String body, Map<String, String> properties) {
        store(
                queue,
                ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)),
                MessageProperties.ofMap(properties));
    }

    /** Stores a raw body with the system flags that a producer would have set. */
    synchronized void put(MessageQueue queue, byte[] body, int sysFlag) {
        store(queue, ByteBuffer.wrap(body), MessageProperties.ofMap(Map.of()), sysFlag);
    }

    private String store(MessageQueue queue, ByteBuffer body, ByteBuffer properties) {
        return store(queue, body, properties, 0);
    }

    private String store(MessageQueue queue, ByteBuffer body, ByteBuffer properties, int sysFlag) {
        byte[] text = new byte[body.remaining()];
        body.duplicate().get(text);
        List<byte[]> log = queue(queue);
        Stored message =
                new Stored(
                        queue,
                        log.size(),
                        new String(text, StandardCharsets.UTF_8),
                        MessageProperties.toMap(properties));
        stored.add(message);
        MessageWriter writer =
                new MessageWriter()
                        .topic(queue.topic())
                        .queueId(queue.queueId())
                        .sysFlag(sysFlag)
                        .offsets(log.size(), stored.size())
                        .born(1, host)
                        .stored(2, host)
                        .body(body)
                        .properties(properties);
        byte[] bytes = new byte[writer.size()];
        writer.write(ByteBuffer.wrap(bytes));
        log.add(bytes);
        return OffsetMessageId.encode(host, stored.size());
    }

    /** Replaces a queue's messages, as if its topic had been deleted and recreated. */
    synchronized void recreate(MessageQueue queue, List<String> bodies) {
        queue(queue).clear();
        bodies.forEach(body -> put(queue, body, Map.of()));
    }

    synchronized List<byte[]> messages(MessageQueue queue) {
        return List.copyOf(queue(queue));
    }

    private List<byte[]> queue(MessageQueue queue) {
        return queues.computeIfAbsent(queue, absent -> new ArrayList<>());
    }

    private void pull(RemotingChannel channel, RemotingCommand request) {
        PullRequestHeader header = PullRequestHeader.decode(request);
        channel.respond(pullResponse(request, header));
    }

    private synchronized RemotingCommand pullResponse(
            RemotingCommand request, PullRequestHeader header) {
        List<byte[]> log = queue(new MessageQueue(header.topic(), name, header.queueId()));
        int from = (int) header.queueOffset();
        int to = Math.min(log.size(), from + header.maxMsgNums());
        emptyPulls.addAndGet(from < to ? 0 : 1);
        int code =
                from < to
                        ? ResponseCode.SUCCESS
                        : from > to ? ResponseCode.PULL_OFFSET_MOVED : ResponseCode.PULL_NOT_FOUND;
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (int i = from; i < to; i++) {
            body.writeBytes(log.get(i));
            pulledMessages.incrementAndGet();
        }
        return PullResponseHeader.write(
                request.response(code).withBody(body.toByteArray()), 0, to, 0, log.size());
    }

    private void maxOffset(RemotingChannel channel, RemotingCommand request) {
        QueueRequestHeader header = QueueRequestHeader.decode(request);
        synchronized (this) {
            int size = queue(new MessageQueue(header.topic(), name, header.queueId())).size();
            offset(channel, request, size);
        }
    }

    private void offset(RemotingChannel channel, RemotingCommand request, long offset) {
        channel.respond(request.response(0).add("offset", offset));
    }

    private void committed(RemotingChannel channel, RemotingCommand request) {
        ConsumerOffsetQueryHeader header = ConsumerOffsetQueryHeader.decode(request);
        Long offset = offsets.get(key(header.consumerGroup(), header.topic(), header.queueId()));
        if (offset == null) {
            channel.respond(request.response(ResponseCode.QUERY_NOT_FOUND));
        } else {
            offset(channel, request, offset);
        }
    }

    private void commit(RemotingChannel channel, RemotingCommand request) {
        if (commitsToRefuse.getAndDecrement() > 0) {
            channel.respond(request.response(ResponseCode.SERVICE_NOT_AVAILABLE, "slave"));
            return;
        }
        ConsumerOffsetUpdateHeader header = ConsumerOffsetUpdateHeader.decode(request);
        offsets.put(
                key(header.consumerGroup(), header.topic(), header.queueId()),
                header.commitOffset());
        channel.respond(request.response(0));
    }

    static String key(String group, String topic, int queueId) {
        return group + "/" + topic + "/" + queueId;
    }

    private void heartbeat(RemotingChannel channel, RemotingCommand request) {
        HeartbeatData data = HeartbeatData.decode(request.bodyBytes());
        connected.add(channel);
        data.consumers().forEach(group -> members.add(group.groupName() + "=" + data.clientId()));
        channel.respond(request.response(0));
    }

    private void unregister(RemotingChannel channel, RemotingCommand request) {
        members.remove(
                request.optionalText("consumerGroup") + "=" + request.requiredText("clientID"));
        channel.respond(request.response(0));
    }

    private void memberList(RemotingChannel channel, RemotingCommand request) {
        String prefix = request.requiredText("consumerGroup") + "=";
        List<String> ids =
                members.stream()
                        .filter(member -> member.startsWith(prefix))
                        .map(member -> member.substring(prefix.length()))
                        .toList();
        channel.respond(
                ids.isEmpty()
                        ? request.response(ResponseCode.SYSTEM_ERROR, "nobody")
                        : request.response(0).withBody(NameList.consumers(ids)));
    }

    private void lock(RemotingChannel channel, RemotingCommand request) {
        LockBatchRequest lockRequest = LockBatchRequest.decode(request.bodyBytes());
        Set<MessageQueue> granted = new LinkedHashSet<>();
        for (MessageQueue queue : lockRequest.queues()) {
            String owner =
                    grantsLocks
                            ? locks.computeIfAbsent(queue.toString(), q -> lockRequest.clientId())
                            : "";
            if (lockRequest.clientId().equals(owner)) {
                granted.add(queue);
            }
        }
        channel.respond(request.response(0).withBody(new LockBatchResponse(granted).encode()));
    }

    private void unlock(RemotingChannel channel, RemotingCommand request) {
        LockBatchRequest lockRequest = LockBatchRequest.decode(request.bodyBytes());
        lockRequest
                .queues()
                .forEach(queue -> locks.remove(queue.toString(), lockRequest.clientId()));
        channel.respond(request.response(0));
    }

    private void sendBack(RemotingChannel channel, RemotingCommand request) {
        sentBack.add(SendBackRequestHeader.decode(request));
        if (!acceptsSendBack) {
            throw new WireException(ResponseCode.SYSTEM_ERROR, "not taken back");
        }
        channel.respond(request.response(0));
    }

    @Override
    public void close() {
        server.close();
    }
}
