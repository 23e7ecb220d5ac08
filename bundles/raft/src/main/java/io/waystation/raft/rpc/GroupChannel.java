package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.Message;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Carries one group's RPCs in both directions over a single transport channel. Each call completes
 * exactly once: with a response, a disconnect or a timeout. Thread-safe; never blocks.
 */
public final class GroupChannel implements ChannelListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GroupChannel.class);

    /** The maximum number of in-flight calls to all members together. */
    private static final int CALLS_MAX = 4096;

    /** The interval between timeout checks, and thus the maximum delay in detecting a timeout. */
    private static final long SWEEP_MS = 50;

    private final Executor workers;
    private final VoteGate gate;
    private final SilenceAllowance allowance;
    private final RequestDispatcher requests;
    private final ScheduledExecutorService sweeper;
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final AtomicLong lastRequestId = new AtomicLong();
    private final TrimmedRequests trimmed = new TrimmedRequests();

    /**
     * The nodes that have accepted entries or a heartbeat since they connected. Only these nodes
     * have valid match indexes. A node that rejoins as a different member rejects entries and
     * heartbeats, but SOFAJRaft keeps its old match index until the next write.
     */
    private final Set<NodeId> following = ConcurrentHashMap.newKeySet();

    private volatile @Nullable ReplicatorGroup replicators;
    private volatile ConnectionListener connectionListener = ConnectionListener.NONE;
    private volatile boolean isClosed;

    /**
     * The transport channel. It is null for callbacks that arrive before the constructor has
     * returned.
     */
    private volatile @Nullable NodeChannel channel;

    /** Receives connection events for other members, on a worker thread. */
    public interface ConnectionListener {
        /** A listener that ignores all events, used until one is registered. */
        ConnectionListener NONE =
                new ConnectionListener() {
                    @Override
                    public void onConnected(NodeId peer) {
                        // The event is ignored.
                    }

                    @Override
                    public void onDisconnected(NodeId peer) {
                        // The event is ignored.
                    }
                };

        void onConnected(NodeId peer);

        void onDisconnected(NodeId peer);
    }

    private record Call(
            NodeId to,
            @Nullable RequestVoteRequest preVote,
            InvokeCallback callback,
            long startedNs,
            long timeoutMs) {
        boolean isExpired(int allowanceMs) {
            return System.nanoTime() - startedNs
                    >= TimeUnit.MILLISECONDS.toNanos(timeoutMs + allowanceMs);
        }

        String timeoutMessage() {
            return "Node " + to + " did not respond in " + timeoutMs + " ms";
        }
    }

    /**
     * Opens the channel.
     *
     * @param workers a bounded executor for work that must not run on the transport's threads
     * @param owner the log's owner, or null for a member that catches up from snapshots
     */
    public GroupChannel(
            NodeTransport transport,
            String name,
            Executor workers,
            @Nullable LogOwner owner,
            VoteGate gate) {
        this.workers = workers;
        this.requests = new RequestDispatcher(name, workers, owner, gate);
        this.gate = gate;
        // Only a broker group's log has an owner. The controller keeps its short timeouts: its
        // elections move no master, and a failed slave blocks writes until it has a leader.
        this.allowance =
                new SilenceAllowance(
                        () ->
                                owner == null
                                        ? 0
                                        : transport.failureDetectionMs()
                                                - NodeTransport.DEFAULT_FAILURE_DETECTION_MS,
                        System::nanoTime);
        this.sweeper =
                Executors.newSingleThreadScheduledExecutor(task -> {
                    Thread thread = new Thread(task, name + "-timeouts");
                    thread.setDaemon(true);
                    return thread;
                });
        // One periodic sweep is cheaper than a timer per call, which would wake its thread for
        // every call.
        Future<?> _ =
                sweeper.scheduleWithFixedDelay(
                        this::expireCalls, SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
        // A log with an owner holds a broker's messages. The others hold state with secrets.
        this.channel =
                owner == null ? transport.openConfidential(name, this) : transport.open(name, this);
    }

    public boolean isConnected(NodeId node) {
        NodeChannel open = channel;
        return open != null && open.isConnected(node);
    }

    private boolean send(NodeId to, Envelope envelope) {
        NodeChannel open = channel;
        return open != null && open.send(to, envelope.encode());
    }

    /**
     * Registers the replicators with which this member, as leader, sends entries to its followers.
     */
    void setReplicators(ReplicatorGroup replicatorGroup) {
        replicators = replicatorGroup;
    }

    public void setConnectionListener(ConnectionListener listener) {
        connectionListener = listener;
    }

    /**
     * Sets the heartbeat interval and election timeout of the replicators. Otherwise, a timeout
     * that was shortened for an election would remain in effect after this member becomes the
     * leader.
     */
    public void setReplicatorTimeouts(int heartbeatMs, int electionTimeoutMs) {
        ReplicatorGroup replicatorGroup = replicators;
        if (replicatorGroup != null) {
            replicatorGroup.resetHeartbeatInterval(heartbeatMs);
            replicatorGroup.resetElectionTimeoutInterval(electionTimeoutMs);
        }
    }

    /**
     * Returns the highest index that is known to be replicated on a follower. Returns 0 if the
     * follower is unreachable or has accepted no request since it connected, or if this member is
     * not the leader.
     */
    public long matchIndex(PeerId follower) {
        ReplicatorGroup replicatorGroup = replicators;
        NodeId node = PeerIds.node(follower);
        ThreadId replicator =
                replicatorGroup != null && isConnected(node) && following.contains(node)
                        ? replicatorGroup.getReplicator(follower)
                        : null;
        // The next index is 0 until the follower has confirmed where its log matches the leader's.
        long next = replicator == null ? 0 : Replicator.getNextIndex(replicator);
        return Math.max(0, next - 1);
    }

    /** Starts replicating to a member that was unreachable, if this member is the leader. */
    public void startReplication(PeerId follower) {
        ReplicatorGroup replicatorGroup = replicators;
        if (replicatorGroup != null) {
            replicatorGroup.checkReplicator(follower, true);
        }
    }

    /**
     * Sends a request to another member.
     *
     * @throws RemotingException if the request was not sent, in which case the callback is not
     *     called
     */
    void call(NodeId to, Message request, InvokeCallback callback, long timeoutMs)
            throws RemotingException {
        if (calls.size() >= CALLS_MAX) {
            throw new RemotingException(CALLS_MAX + " requests are already in flight");
        }
        if (request instanceof AppendEntriesRequest) {
            gate.onLeading();
        }
        RequestVoteRequest preVote =
                request instanceof RequestVoteRequest vote && vote.getPreVote() ? vote : null;
        long requestId = lastRequestId.incrementAndGet();
        calls.put(requestId, new Call(to, preVote, callback, System.nanoTime(), timeoutMs));
        Message sent = trimmed.replace(requestId, request, calls::containsKey);
        boolean isLost =
                isClosed || (sent != null && !send(to, new Envelope(false, requestId, sent)));
        if (isLost && calls.remove(requestId) != null) {
            throw new RemotingException(
                    "Node " + to + " is disconnected or its send buffer is full");
        }
    }

    /** Returns the time to add to a timeout for a silent peer. */
    int allowanceMs() {
        return allowance.ms();
    }

    private void expireCalls() {
        allowance.tick();
        try {
            calls.forEach((requestId, call) -> {
                if (call.isExpired(allowanceMs())) {
                    complete(requestId, null, new InvokeTimeoutException(call.timeoutMessage()));
                }
            });
        } catch (RuntimeException e) {
            log.error("Failed to time out pending requests", e);
        }
    }

    private void complete(long requestId, @Nullable Message response, @Nullable Exception failure) {
        Call call = calls.remove(requestId);
        if (call == null) {
            return;
        }
        Executor executor = call.callback().executor();
        RequestVoteRequest preVote = call.preVote();
        Runnable complete =
                () ->
                        call.callback()
                                .complete(
                                        preVote == null || response == null
                                                ? response
                                                : gate.screenResponse(call.to(), preVote, response),
                                        failure);
        try {
            (executor == null ? workers : executor).execute(complete);
        } catch (RejectedExecutionException closing) {
            log.debug("Failed to complete a request to {}: {}", call.to(), closing);
        }
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        try {
            Envelope envelope = Envelope.decode(message);
            long requestId = envelope.requestId();
            if (envelope.isResponse()) {
                if (envelope.message() instanceof AppendEntriesResponse append
                        && append.getSuccess()) {
                    following.add(from);
                }
                complete(requestId, envelope.message(), null);
            } else {
                requests.handle(
                        from, envelope.message(), response -> respond(from, requestId, response));
            }
        } catch (WaystationException malformed) {
            log.warn("Node {} sends {}", from, malformed.getMessage());
        }
    }

    /** Sends a response. If the transport rejects it, the caller's request times out. */
    private void respond(NodeId to, long requestId, Message response) {
        send(to, new Envelope(true, requestId, response));
    }

    @Override
    public void connected(NodeId peer) {
        notifyListener(() -> connectionListener.onConnected(peer));
    }

    private void notifyListener(Runnable event) {
        try {
            workers.execute(event);
        } catch (RejectedExecutionException overloaded) {
            // Dropping the event is safe, because heartbeats and election timeouts also detect a
            // lost or restored connection.
            log.debug("Failed to report a connection change: {}", overloaded.toString());
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        following.remove(peer);
        requests.disconnected(peer);
        notifyListener(() -> connectionListener.onDisconnected(peer));
        calls.forEach((requestId, call) -> {
            if (call.to().equals(peer)) {
                String reason = "No connection to node " + peer;
                complete(requestId, null, new RemotingException(reason));
            }
        });
    }

    /** Closes the channel and fails all in-flight calls. */
    @Override
    public void close() {
        isClosed = true;
        NodeChannel open = channel;
        if (open != null) {
            open.close();
        }
        requests.close();
        calls.keySet()
                .forEach(requestId -> complete(requestId, null, new RemotingException("closed")));
        sweeper.shutdownNow();
    }
}
