package io.waystation.broker.jms.session;

import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** One branch of a distributed transaction. */
public final class XaBranch {
    /** The states of an XA branch. The constant names are persisted, so they must not change. */
    public enum State {
        ACTIVE,
        /**
         * Rolled back by the broker before it was prepared. The branch is kept so that the rollback
         * can be reported to the coordinator.
         */
        ROLLED_BACK,
        PREPARED,
        HEURISTIC_COMMIT,
        HEURISTIC_ROLLBACK
    }

    final Work work;
    final String xid;
    final long connection;
    final String user;
    private final long startedAtMs;
    long deadlineMs;
    State state = State.ACTIVE;

    /** The other connections of gateways that have added work. */
    final Set<Long> joined = new TreeSet<>();

    /** Whether the loss of a gateway's connection has rolled the branch back. */
    boolean mayBeReplayed;

    XaBranch(long id, String xid, long connection, String user, long startedAtMs) {
        this.work = new Work(id);
        this.xid = xid;
        this.connection = connection;
        this.user = user;
        this.startedAtMs = startedAtMs;
    }

    static XaBranch read(Row row) {
        XaBranch branch =
                new XaBranch(row.keyPart(0), row.text(), row.number(), row.text(), row.number());
        branch.deadlineMs = row.number();
        branch.state = State.valueOf(row.text());
        if (row.hasMore()) {
            branch.joined.addAll(row.numbers());
            branch.mayBeReplayed = row.flag();
        }
        return branch;
    }

    RowWriter toRow() {
        RowWriter row =
                new RowWriter()
                        .text(xid)
                        .number(connection)
                        .text(user)
                        .number(startedAtMs)
                        .number(deadlineMs)
                        .text(state.name());
        return joined.isEmpty() && !mayBeReplayed
                ? row
                : row.numbers(List.copyOf(joined)).flag(mayBeReplayed);
    }

    /** Returns the encoded Xid in hexadecimal. */
    public String xid() {
        return xid;
    }

    public State state() {
        return state;
    }

    public long startedAtMs() {
        return startedAtMs;
    }

    public int sends() {
        return work.sends.size();
    }

    public int acknowledgements() {
        return work.acknowledgements.size();
    }

    /**
     * Returns whether the branch is prepared or heuristically completed, so that only its
     * coordinator or an operator can end it.
     */
    boolean isInDoubt() {
        return state != State.ACTIVE && state != State.ROLLED_BACK;
    }
}
