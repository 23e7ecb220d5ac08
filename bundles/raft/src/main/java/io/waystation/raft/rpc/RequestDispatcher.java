package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Dispatches requests from other members to SOFAJRaft's processors. Thread-safe; never blocks.
 *
 * <p>It uses neither SOFAJRaft's executors for AppendEntries requests nor its {@code onClosed}. The
 * library waits up to 15 s for such an executor to end, and meanwhile holds a lock that both the
 * queued requests and the transport's thread would need. See docs/design/replication.md#sofajraft.
 */
final class RequestDispatcher {
    private static final int QUEUED_APPENDS_MAX = 4096;

    private final Executor workers;

    /** Runs the AppendEntries requests in the order of their arrival. */
    private final ExecutorService appendThread;

    private final @Nullable LogOwner owner;
    private final VoteGate gate;
    private final AppendEntriesRequestProcessor appends;
    private final Map<String, RpcProcessor<?>> processors;
    private final CommitPacer commits = new CommitPacer(System::nanoTime);
    private final Map<NodeId, PeerConnection> connections = new ConcurrentHashMap<>();

    /**
     * Creates a dispatcher.
     *
     * @param owner the log's owner, or null for a member that catches up from snapshots
     */
    RequestDispatcher(String group, Executor workers, @Nullable LogOwner owner, VoteGate gate) {
        this.appendThread =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(QUEUED_APPENDS_MAX),
                        Thread.ofPlatform().daemon().name(group + "-appends").factory());
        this.gate = gate;
        this.workers = workers;
        this.owner = owner;
        this.appends = new AppendEntriesRequestProcessor(workers);
        this.processors =
                Stream.<RpcProcessor<?>>of(
                                appends,
                                new RequestVoteRequestProcessor(workers),
                                owner == null
                                        ? new InstallSnapshotRequestProcessor(workers)
                                        : new RebuildRequiredProcessor(
                                                workers, owner::rebuildRequired),
                                new GetFileRequestProcessor(workers),
                                new TimeoutNowRequestProcessor(workers),
                                new ReadIndexRequestProcessor(workers),
                                new PingRequestProcessor(workers))
                        .collect(Collectors.toMap(RpcProcessor::interest, Function.identity()));
    }

    void handle(NodeId from, Message request, Consumer<Message> respond) {
        RpcProcessor<?> processor = processors.get(request.getClass().getName());
        if (processor == null) {
            respond.accept(refusal(RaftError.EINVAL, "no request"));
            return;
        }
        Connection connection = connections.computeIfAbsent(from, node -> new PeerConnection());
        // The sender has failed the calls of a lost connection, and reuses their ids if it
        // restarts.
        Consumer<Message> respondIfConnected =
                response -> {
                    if (connection.equals(connections.get(from))) {
                        respond.accept(response);
                    }
                };
        Exchange exchange = new Exchange(from, connection, respondIfConnected);
        Executor executor = request instanceof AppendEntriesRequest ? appendThread : workers;
        try {
            executor.execute(() -> {
                if (isAdmitted(from, request, respondIfConnected)) {
                    handle(processor, exchange, paced(request));
                }
            });
        } catch (RejectedExecutionException overloaded) {
            respond.accept(refusal(RaftError.EBUSY, "too many requests"));
        }
    }

    private boolean isAdmitted(NodeId from, Message request, Consumer<Message> respond) {
        if (request instanceof AppendEntriesRequest append) {
            gate.onLeaderRequest(append);
            return owner == null || owner.admits(from, append);
        }
        Message refusal =
                request instanceof RequestVoteRequest vote ? gate.screenRequest(from, vote) : null;
        if (refusal != null) {
            respond.accept(refusal);
        }
        return refusal == null;
    }

    /** Paces the commits of a message log. A state machine's commands are rare, and urgent. */
    private Message paced(Message request) {
        return owner != null && request instanceof AppendEntriesRequest append
                ? commits.pace(append)
                : request;
    }

    @SuppressWarnings("unchecked") // The cast is safe, because the processor was selected by the
    // request's class.
    private static <T> void handle(RpcProcessor<T> processor, RpcContext context, Message request) {
        processor.handleRequest(context, (T) request);
    }

    private static ErrorResponse refusal(RaftError error, String reason) {
        return ErrorResponse.newBuilder()
                .setErrorCode(error.getNumber())
                .setErrorMsg(reason)
                .build();
    }

    void disconnected(NodeId peer) {
        connections.remove(peer);
    }

    void close() {
        connections.clear();
        appendThread.shutdown();
        appends.destroy();
    }

    private record Exchange(NodeId from, Connection connection, Consumer<Message> respond)
            implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            respond.accept((Message) response);
        }

        @Override
        public Connection getConnection() {
            return connection;
        }

        @Override
        public String getRemoteAddress() {
            return from.value();
        }
    }
}
