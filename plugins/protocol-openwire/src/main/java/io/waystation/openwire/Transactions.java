package io.waystation.openwire;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueBranches;
import io.waystation.spi.protocol.queue.QueueConnection;

import org.apache.activemq.command.DataArrayResponse;
import org.apache.activemq.command.DataStructure;
import org.apache.activemq.command.IntegerResponse;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.command.XATransactionId;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

import javax.transaction.xa.XAResource;

/** A client's local transactions and XA branches. */
final class Transactions {
    private static final int OPEN_MAX = 4_096;

    private final QueueConnection queues;
    private final Map<TransactionId, Work> open = new HashMap<>();

    /** The work of the latest XA branches, which another connection may complete. */
    private final LinkedHashMap<TransactionId, List<Work>> ended = new LinkedHashMap<>();

    Transactions(QueueConnection queues) {
        this.queues = queues;
    }

    /** Returns the transaction of a send or acknowledgement, or null if it has none. */
    @Nullable Work workOf(@Nullable TransactionId id) {
        if (id == null) {
            return null;
        }
        Work work = open.get(id);
        if (work == null) {
            throw new ProtocolException(
                    Reason.ILLEGAL_STATE, "Transaction " + id + " has not been started");
        }
        return work;
    }

    /** Executes a command. The result is null unless the response has content. */
    CompletionStage<? extends @Nullable Response> execute(TransactionInfo info) {
        TransactionId id = info.getTransactionId();
        if (info.getType() == TransactionInfo.RECOVER) {
            return queues.branches()
                    .recover()
                    .thenApply(branches ->
                            new DataArrayResponse(
                                    branches.stream()
                                            .map(Transactions::xidOf)
                                            .toArray(DataStructure[]::new)));
        } else if (id == null) {
            throw new ProtocolException(Reason.INVALID, "The transaction id is missing");
        } else if (info.getType() == TransactionInfo.PREPARE) {
            return end(id).thenCompose(
                            _ -> afterwards(id, false, queues.branches().prepare(branchOf(id))))
                    .thenApply(_ -> new IntegerResponse(XAResource.XA_OK));
        }
        CompletionStage<Void> done =
                switch (info.getType()) {
                    case TransactionInfo.BEGIN -> begin(id);
                    case TransactionInfo.END -> end(id);
                    case TransactionInfo.COMMIT_ONE_PHASE, TransactionInfo.COMMIT_TWO_PHASE ->
                            commit(id, info.getType() == TransactionInfo.COMMIT_ONE_PHASE);
                    case TransactionInfo.ROLLBACK -> rollBack(id);
                    case TransactionInfo.FORGET -> queues.branches().forget(branchOf(id));
                    default ->
                            throw new ProtocolException(
                                    Reason.INVALID,
                                    "The transaction command " + info.getType() + " is unknown");
                };
        return done.thenApply(_ -> null);
    }

    private CompletionStage<Void> begin(TransactionId id) {
        if (!open.containsKey(id)) {
            Client.checkRoom(open, OPEN_MAX, "open transactions");
            Work work = new Work(queues.begin());
            open.put(id, work);
            if (id.isXATransaction()) {
                // The client does not wait for the start, so it learns of a failure at the end.
                queues.branches()
                        .start(branchOf(id))
                        .exceptionally(thrown -> {
                            work.transaction.fail(Errors.refusalOf(thrown));
                            return null;
                        });
            }
        }
        return Client.DONE;
    }

    /**
     * Succeeds also if the branch has been rolled back, which its prepare or commit then reports.
     * After a failed end, the client would never roll its consumers back, and its next transaction
     * would acknowledge their messages.
     */
    private CompletionStage<Void> end(TransactionId id) {
        QueueBranches.Id branch = branchOf(id);
        Work work = open.remove(id);
        if (work != null) {
            ended.computeIfAbsent(id, _ -> new ArrayList<>()).add(work);
            if (ended.size() > OPEN_MAX) {
                ended.pollFirstEntry();
            }
            work.addTo(branch);
        }
        // A client that replays a branch does not wait for the end before it prepares.
        return CompletableFuture.allOf(
                ended.getOrDefault(id, List.of()).stream()
                        .map(part -> part.added().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }

    private CompletionStage<Void> commit(TransactionId id, boolean isOnePhase) {
        if (id.isXATransaction()) {
            return end(id).thenCompose(_ ->
                    afterwards(id, true, queues.branches().commit(branchOf(id), isOnePhase)));
        }
        Work work = Objects.requireNonNull(workOf(id));
        open.remove(id);
        return work.finish().commit().whenComplete((_, thrown) -> work.complete(thrown == null));
    }

    private CompletionStage<Void> rollBack(TransactionId id) {
        Work work = open.remove(id);
        CompletionStage<Void> local = work == null ? Client.DONE : work.finish().rollBack();
        if (work != null) {
            work.complete(false);
        }
        if (!id.isXATransaction()) {
            return local;
        }
        // The client rolls its consumers back only after a success, so a branch of its own that
        // has timed out must not be unknown.
        boolean isOwn = work != null || ended.containsKey(id);
        return queues.branches()
                .rollBack(branchOf(id))
                .exceptionally(thrown -> {
                    ProtocolException refusal = Errors.refusalOf(thrown);
                    if (isOwn && refusal.reason() == Reason.BRANCH_UNKNOWN) {
                        return null;
                    }
                    throw refusal;
                })
                .thenRun(() -> complete(id, false));
    }

    /** Follows what a step has done to a branch's messages, and says why it was rolled back. */
    private CompletionStage<Void> afterwards(
            TransactionId id, boolean commits, CompletionStage<Void> step) {
        return step.handle((_, thrown) -> {
            if (thrown == null) {
                if (commits) {
                    complete(id, true);
                }
                return null;
            }
            ProtocolException refusal = Errors.refusalOf(thrown);
            if (refusal.reason() != Reason.ROLLED_BACK) {
                throw refusal;
            }
            ProtocolException cause =
                    ended.getOrDefault(id, List.of()).stream()
                            .flatMap(part -> Stream.ofNullable(part.refusal()))
                            .findFirst()
                            .orElse(refusal);
            complete(id, false);
            throw cause;
        });
    }

    private void complete(TransactionId id, boolean isCommitted) {
        List<Work> parts = ended.remove(id);
        if (parts != null) {
            parts.forEach(work -> work.complete(isCommitted));
        }
    }

    private static QueueBranches.Id branchOf(TransactionId id) {
        if (id instanceof XATransactionId xid
                && xid.getGlobalTransactionId() != null
                && xid.getBranchQualifier() != null) {
            return new QueueBranches.Id(
                    xid.getFormatId(), xid.getGlobalTransactionId(), xid.getBranchQualifier());
        }
        throw new ProtocolException(Reason.INVALID, "The command needs an XID");
    }

    private static XATransactionId xidOf(QueueBranches.Id branch) {
        XATransactionId xid = new XATransactionId();
        xid.setFormatId(branch.format());
        xid.setGlobalTransactionId(branch.globalId());
        xid.setBranchQualifier(branch.qualifier());
        return xid;
    }
}
