package io.waystation.management.core.audit;

import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.management.ManagementException;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;

/**
 * Replicates audit logs between nodes. Each node offers the last record number of its own log, and
 * a peer that is behind reads the missing records from it. No request carries a record, so both
 * calls work without a cluster secret. Thread-safe.
 */
public final class AuditExchange implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditExchange.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final NodeCall<Position, String> OFFER =
            new NodeCall<>("audit.offer", Position.class, String.class, TIMEOUT).readOnly();

    /** The request is the last record that the caller has. */
    static final NodeCall<Position, Page> READ =
            new NodeCall<>("audit.read", Position.class, Page.class, TIMEOUT).readOnly();

    /**
     * Maximum number of audit records per page. In the worst case (maximum-length fields, three
     * bytes per character) such a page takes 9 MiB.
     */
    private static final int PAGE = 100;

    /** Further offers are dropped, which is safe because each node repeats its offer. */
    private static final int OFFERS_MAX = 64;

    record Position(String log, long number) {}

    /** Consecutive records, and the {@link ResultCodes} of each. */
    record Page(List<AuditRecord> records, List<String> codes) {}

    private final NodeCalls calls;
    private final AuditStore store;
    private final BackgroundExecutor copier =
            new BackgroundExecutor(
                    "audit-copies",
                    OFFERS_MAX,
                    (_, e) -> LOG.error("Failed to copy an audit log", e));

    public AuditExchange(NodeCalls calls, AuditStore store) {
        this.calls = calls;
        this.store = store;
        calls.serve(READ, this::read);
        calls.serve(
                OFFER,
                offered -> {
                    copier.execute(() -> copy(offered));
                    return "";
                });
    }

    /** Offers this node's log without waiting for the nodes. Must be called periodically. */
    public void offer(List<String> nodes) {
        if (!nodes.isEmpty()) {
            Position own = last(store.own());
            Thread.startVirtualThread(() -> calls.callAll(nodes, OFFER, own));
        }
    }

    private Position last(String log) {
        return new Position(log, store.last(log).map(AuditRecord::number).orElse(0L));
    }

    private Page read(Position copied) {
        List<AuditRecord> records = store.ownFrom(copied.number + 1, PAGE);
        return new Page(records, records.stream().map(store.codes()::of).toList());
    }

    /** Copies one page. The next waits its turn, so that a long log does not delay the others. */
    private void copy(Position offered) {
        Position copied = last(offered.log);
        if (copied.number >= offered.number) {
            return;
        }
        // Only its writer is asked for a log, whose name starts with the writer's.
        String node = offered.log.split("#", 2)[0];
        try {
            Page page = calls.call(node, READ, copied);
            if (!page.records.stream().allMatch(record -> record.log().equals(offered.log))) {
                LOG.warn(
                        "Node {} sent records that are not of its audit log {}", node, offered.log);
            } else if (!page.records.isEmpty()) {
                save(page);
                copier.execute(() -> copy(offered));
            }
        } catch (ManagementException e) {
            LOG.warn("Failed to copy the audit log of node {}: {}", node, e.getMessage());
        }
    }

    private void save(Page page) {
        store.copy(page.records);
        for (int i = 0; i < page.records.size(); i++) {
            store.codes().put(page.records.get(i), page.codes.get(i));
        }
    }

    /** Stops serving, and discards the offers that are still queued. */
    @Override
    public void close() {
        calls.stopServing(OFFER);
        calls.stopServing(READ);
        if (!copier.abort(TIMEOUT)) {
            LOG.warn("An audit log is still being copied at shutdown");
        }
    }
}
