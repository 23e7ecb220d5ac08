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

import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;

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
 * One group's calls between its members, in both directions, over one channel between nodes. A call
 * ends once: with its response, with the connection, or with its time. Thread-safe; never blocks.
 */
public final class GroupChannel implements ChannelListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GroupChannel.class);

    /** Calls that may wait for a response, of all members together. */
    private static final int CALLS_MAX = 4096;

    /** So late can it be noticed that a call has had its time. */
    private static final long SWEEP_MS = 50;

    private final Executor workers;
    private final VoteGate gate;
    private final Requests requests;
    private final ScheduledExecutorService sweeper;
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private final TrimmedRequests trimmed = new TrimmedRequests();

    /**
     * Nodes that have accepted entries or a heartbeat since they connected. A node that returns as
     * another member refuses both, and SOFAJRaft keeps its old index until something is written.
     */
    private final Set<NodeId> following = ConcurrentHashMap.newKeySet();

    private volatile @Nullable ReplicatorGroup replicators;
    private volatile Watch watch = Watch.NOBODY;
    private volatile boolean isClosed;

    /** Null for what comes before it is open. */
    private volatile @Nullable NodeChannel channel;

    /** Hears of connections to other members, on a worker. */
    public interface Watch {
        /** Before somebody watches. */
        Watch NOBODY =
                new Watch() {
                    @Override
                    public void found(NodeId peer) {
                        // Nobody watches.
                    }

                    @Override
                    public void lost(NodeId peer) {
                        // Nobody watches.
                    }
                };

        void found(NodeId peer);

        void lost(NodeId peer);
    }

    private record Call(
            NodeId to,
            @Nullable RequestVoteRequest preVote,
            InvokeCallback callback,
            long beganNs,
            long timeoutMs) {
        boolean isLate() {
            return System.nanoTime() - beganNs >= TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        }

        String lateness() {
            return "Node " + to + " did not respond in " + timeoutMs + " ms";
        }
    }

    /**
     * @param workers bounded; for what must not run on the transport's threads
     * @param owner null for a member that catches up from snapshots
     */
    public GroupChannel(
            NodeTransport transport,
            String name,
            Executor workers,
            @Nullable LogOwner owner,
            VoteGate gate) {
        this.workers = workers;
        this.requests = new Requests(workers, owner, gate);
        this.gate = gate;
        this.sweeper =
                Executors.newSingleThreadScheduledExecutor(
                        task -> {
                            Thread thread = new Thread(task, name + "-timeouts");
                            thread.setDaemon(true);
                            return thread;
                        });
        // Not a timer for each call: it would wake its thread for each, in vain.
        Future<?> unused =
                sweeper.scheduleWithFixedDelay(
                        this::endLateCalls, SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
        this.channel = transport.open(name, this);
    }

    public boolean isConnected(NodeId node) {
        NodeChannel open = channel;
        return open != null && open.isConnected(node);
    }

    private boolean send(NodeId to, Envelope envelope) {
        NodeChannel open = channel;
        return open != null && open.send(to, envelope.encode());
    }

    /** Those by which a leader feeds the others; told of each connection. */
    void serve(ReplicatorGroup served) {
        replicators = served;
    }

    public void watch(Watch watching) {
        watch = watching;
    }

    /** Leaders of this member are as patient as that, whatever an election was. */
    public void setPace(int heartbeatMs, int electionTimeoutMs) {
        ReplicatorGroup feeding = replicators;
        if (feeding != null) {
            feeding.resetHeartbeatInterval(heartbeatMs);
            feeding.resetElectionTimeoutInterval(electionTimeoutMs);
        }
    }

    /**
     * The index up to which a member has the log, as the leader knows; 0 while it cannot be
     * reached, has not followed since it connected, or this member does not lead.
     */
    public long heldBy(PeerId follower) {
        ReplicatorGroup feeding = replicators;
        NodeId node = PeerIds.node(follower);
        ThreadId replicator =
                feeding != null && isConnected(node) && following.contains(node)
                        ? feeding.getReplicator(follower)
                        : null;
        // 0 before the follower has agreed where its log and the leader's are the same.
        long next = replicator == null ? 0 : Replicator.getNextIndex(replicator);
        return Math.max(0, next - 1);
    }

    /** As leader, begins to feed a member that could not be reached before. */
    public void feed(PeerId follower) {
        ReplicatorGroup feeding = replicators;
        if (feeding != null) {
            feeding.checkReplicator(follower, true);
        }
    }

    /**
     * Calls another member.
     *
     * @throws RemotingException when the request was not sent; the callback is not called then
     */
    void call(NodeId to, Message request, InvokeCallback callback, long timeoutMs)
            throws RemotingException {
        if (calls.size() >= CALLS_MAX) {
            throw new RemotingException(CALLS_MAX + " requests are already in flight");
        }
        if (request instanceof AppendEntriesRequest) {
            gate.leading();
        }
        RequestVoteRequest preVote =
                request instanceof RequestVoteRequest vote && vote.getPreVote() ? vote : null;
        long number = lastNumber.incrementAndGet();
        calls.put(number, new Call(to, preVote, callback, System.nanoTime(), timeoutMs));
        Message sent = trimmed.replace(number, request, calls::containsKey);
        boolean isLost = isClosed || (sent != null && !send(to, new Envelope(false, number, sent)));
        if (isLost && calls.remove(number) != null) {
            throw new RemotingException(
                    "Node " + to + " is disconnected or its send buffer is full");
        }
    }

    private void endLateCalls() {
        try {
            calls.forEach(
                    (number, call) -> {
                        if (call.isLate()) {
                            end(number, null, new InvokeTimeoutException(call.lateness()));
                        }
                    });
        } catch (RuntimeException e) {
            log.error("Failed to time out pending requests", e);
        }
    }

    private void end(long number, @Nullable Message response, @Nullable Exception failure) {
        Call call = calls.remove(number);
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
            long number = envelope.number();
            if (envelope.isResponse()) {
                if (envelope.message() instanceof AppendEntriesResponse append
                        && append.getSuccess()) {
                    following.add(from);
                }
                end(number, envelope.message(), null);
            } else {
                requests.handle(
                        from, envelope.message(), response -> respond(from, number, response));
            }
        } catch (WaystationException notUnderstood) {
            log.warn("Node {} sends {}", from, notUnderstood.getMessage());
        }
    }

    /** A response that is not taken is missed by its caller, in time. */
    private void respond(NodeId to, long number, Message response) {
        send(to, new Envelope(true, number, response));
    }

    @Override
    public void connected(NodeId peer) {
        tell(() -> watch.found(peer));
    }

    private void tell(Runnable news) {
        try {
            workers.execute(news);
        } catch (RejectedExecutionException overloaded) {
            // Leaders and followers look for each other by themselves, too.
            log.debug("Failed to report a connection change: {}", overloaded.toString());
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        following.remove(peer);
        requests.disconnected(peer);
        tell(() -> watch.lost(peer));
        calls.forEach(
                (number, call) -> {
                    if (call.to().equals(peer)) {
                        String why = "No connection to node " + peer;
                        end(number, null, new RemotingException(why));
                    }
                });
    }

    /** Calls that wait end with a failure. */
    @Override
    public void close() {
        isClosed = true;
        NodeChannel open = channel;
        if (open != null) {
            open.close();
        }
        requests.close();
        calls.keySet().forEach(number -> end(number, null, new RemotingException("closed")));
        sweeper.shutdownNow();
    }
}
