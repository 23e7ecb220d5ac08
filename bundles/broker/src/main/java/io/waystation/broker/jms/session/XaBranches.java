package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.session.XaBranch.State;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The XA resource manager. A prepared branch never times out and its commit cannot fail. */
public final class XaBranches {
    private static final String OVERDUE_ALARM = "JMS_TRANSACTIONS_OVERDUE";
    private static final long DEFAULT_TIMEOUT_MS = TimeUnit.MINUTES.toMillis(5);
    private static final long TIMEOUT_MS_MAX = TimeUnit.SECONDS.toMillis(Integer.MAX_VALUE);
    private static final int XID_HEADER_BYTES = 5;
    private static final int XID_PART_BYTES_MAX = 64;

    private final Rows rows;
    private final Transactions transactions;
    private final NodeClock clock;
    private final Map<String, XaBranch> branches = new LinkedHashMap<>();

    /** The connections of each global transaction, until the first of its branches is removed. */
    private final Map<String, Set<RecentRefusals>> partners = new HashMap<>();

    XaBranches(Rows rows, Transactions transactions, NodeClock clock) {
        this.rows = rows;
        this.transactions = transactions;
        this.clock = clock;
    }

    XaBranch load(Row row) {
        XaBranch branch = XaBranch.read(row);
        branches.put(branch.xid, branch);
        return branch;
    }

    void start(ClientConnection connection, Caller caller, JmsFields request) {
        if (request.is(JmsField.JOIN)) {
            require(get(caller, request), State.ACTIVE);
            addPartner(connection, xid(request));
            return;
        }
        String xid = xid(request);
        long timeoutMs = request.get(JmsField.TIMEOUT_MS, 0L);
        if (timeoutMs < 0 || timeoutMs > TIMEOUT_MS_MAX) {
            throw JmsError.INVALID_REQUEST.exception("The transaction timeout is out of range");
        }
        if (branches.containsKey(xid)) {
            // A gateway joins in this way.
            addPartner(connection, xid);
            throw JmsError.XID_DUPLICATE.exception("XA branch " + xid + " already exists");
        }
        Limit.BRANCHES.check(branches.size() + 1L);
        XaBranch branch =
                new XaBranch(rows.nextId(), xid, connection.number, caller.user(), clock.wallMs());
        branch.deadlineMs = clock.wallMs() + (timeoutMs == 0 ? DEFAULT_TIMEOUT_MS : timeoutMs);
        branches.put(xid, branch);
        addPartner(connection, xid);
        rows.insert(Table.BRANCH.key(branch.work.id), branch.toRow());
    }

    private void addPartner(ClientConnection connection, String xid) {
        String globalId = globalIdOf(xid);
        Set<RecentRefusals> all = partners.computeIfAbsent(globalId, _ -> HashSet.newHashSet(2));
        all.add(connection.refusals);
        connection.refusals.xaPartners.put(globalId, all);
    }

    /** Returns an Xid without its branch qualifier. */
    private static String globalIdOf(String xid) {
        int headerChars = 2 * XID_HEADER_BYTES;
        return xid.substring(
                0, headerChars + 2 * HexFormat.fromHexDigits(xid, headerChars - 2, headerChars));
    }

    void end(ClientConnection connection, Caller caller, JmsFields request) {
        XaBranch branch = null;
        try {
            branch = get(caller, request);
            require(branch, State.ACTIVE);
            if (request.is(JmsField.FAILED)) {
                abort(branch);
                transactions.rollback(connection, request);
            } else {
                transactions.transfer(connection, caller, request, branch.work);
                if (connection.holder != 0
                        && connection.number != branch.connection
                        && branch.joined.add(connection.number)) {
                    save(branch);
                }
            }
        } catch (WireException e) {
            if (e.responseCode() == JmsError.BLOCKED.code()) {
                throw e;
            }
            if (branch != null && branch.state == State.ACTIVE) {
                abort(branch);
            }
            transactions.rollback(connection, request);
            throw e;
        }
    }

    void prepare(ClientConnection connection, Caller caller, JmsFields request) {
        // A gateway's client replays the branch after a reconnect.
        if (connection.holder == 0 || get(caller, request).state != State.PREPARED) {
            setState(getForCompletion(caller, request, State.ACTIVE), State.PREPARED);
        }
    }

    void commit(Caller caller, JmsFields request) {
        XaBranch branch =
                getForCompletion(
                        caller,
                        request,
                        request.is(JmsField.ONE_PHASE) ? State.ACTIVE : State.PREPARED);
        transactions.complete(branch.work, true);
        remove(branch);
    }

    void rollback(Caller caller, JmsFields request) {
        XaBranch branch = get(caller, request);
        if (branch.isInDoubt()) {
            require(branch, State.PREPARED);
        }
        transactions.complete(branch.work, false);
        remove(branch);
    }

    /** Forgets a heuristically completed branch. */
    public void forget(Caller caller, JmsFields request) {
        XaBranch branch = get(caller, request);
        if (branch.state != State.HEURISTIC_COMMIT && branch.state != State.HEURISTIC_ROLLBACK) {
            throw JmsError.ILLEGAL_STATE.exception(
                    "XA branch " + branch.xid + " was not completed heuristically");
        }
        remove(branch);
    }

    JmsFields recover(Caller caller) {
        List<JmsFields> items =
                inDoubt().stream()
                        .filter(branch -> caller.mayActFor(branch.user))
                        .map(branch ->
                                new JmsFields()
                                        .with(JmsField.XID, HexFormat.of().parseHex(branch.xid)))
                        .toList();
        return new JmsFields().with(JmsField.ITEMS, items);
    }

    /** Returns the prepared and the heuristically completed branches. */
    public List<XaBranch> inDoubt() {
        return branches.values().stream().filter(XaBranch::isInDoubt).toList();
    }

    /**
     * Commits or rolls back a prepared branch at an operator's request, and records the heuristic
     * outcome.
     */
    public void completeHeuristically(JmsFields request, boolean isCommitted) {
        XaBranch branch = get(Caller.UNRESTRICTED, request);
        require(branch, State.PREPARED);
        transactions.complete(branch.work, isCommitted);
        setState(branch, isCommitted ? State.HEURISTIC_COMMIT : State.HEURISTIC_ROLLBACK);
    }

    /**
     * Rolls back the unprepared branches that a lost connection started, and those that it joined
     * through a gateway, whose client would replay its sends.
     */
    void abortAll(ClientConnection connection) {
        for (XaBranch branch : branches.values()) {
            if (isActiveOn(branch, connection)) {
                branch.mayBeReplayed = connection.holder != 0;
                abort(branch);
            }
        }
    }

    /** Returns whether {@link #abortAll} would roll back a branch. */
    boolean hasActive(ClientConnection connection) {
        return branches.values().stream().anyMatch(branch -> isActiveOn(branch, connection));
    }

    private static boolean isActiveOn(XaBranch branch, ClientConnection connection) {
        return branch.state == State.ACTIVE
                && (branch.connection == connection.number
                        || branch.joined.contains(connection.number));
    }

    void reportLimits(ReplicaAlarms alarms) {
        Limit.BRANCHES.report(branches.size(), alarms);
        long beforeMs = clock.wallMs() - DEFAULT_TIMEOUT_MS;
        long overdue =
                branches.values().stream()
                        .filter(branch ->
                                branch.state == State.PREPARED && branch.deadlineMs < beforeMs)
                        .count();
        if (overdue == 0) {
            alarms.clear(OVERDUE_ALARM, "");
        } else {
            String message =
                    overdue
                            + " prepared XA branches wait for their transaction manager. See"
                            + " 'waystation jms transactions'.";
            alarms.raise(new ReplicaAlarm(OVERDUE_ALARM, "", overdue, message));
        }
    }

    void expire() {
        long nowMs = clock.wallMs();
        for (XaBranch branch : List.copyOf(branches.values())) {
            if (branch.state == State.ACTIVE && branch.deadlineMs <= nowMs) {
                abort(branch);
            } else if (branch.state == State.ROLLED_BACK && branch.deadlineMs <= nowMs) {
                remove(branch);
            }
        }
    }

    private void abort(XaBranch branch) {
        transactions.complete(branch.work, false);
        branch.deadlineMs = clock.wallMs() + DEFAULT_TIMEOUT_MS;
        setState(branch, State.ROLLED_BACK);
        rows.checkpoint();
    }

    private void setState(XaBranch branch, State state) {
        branch.state = state;
        save(branch);
    }

    private void save(XaBranch branch) {
        rows.put(Table.BRANCH.key(branch.work.id), branch.toRow());
    }

    private void remove(XaBranch branch) {
        branches.remove(branch.xid);
        String globalId = globalIdOf(branch.xid);
        partners.getOrDefault(globalId, Set.of()).forEach(each -> each.xaPartners.remove(globalId));
        partners.remove(globalId);
        rows.delete(Table.BRANCH.key(branch.work.id));
    }

    private XaBranch getForCompletion(Caller caller, JmsFields request, State expected) {
        XaBranch branch = get(caller, request);
        // A gateway's client that misses the error replays its own part of the work, which must not
        // start the branch again. Such a branch stays until it expires.
        if (branch.state == State.ROLLED_BACK && !branch.mayBeReplayed) {
            // Remove the branch now: a coordinator that receives the rolled-back error does not
            // call rollback.
            remove(branch);
        }
        require(branch, expected);
        return branch;
    }

    private XaBranch get(Caller caller, JmsFields request) {
        String xid = xid(request);
        XaBranch branch = branches.get(xid);
        if (branch == null) {
            throw JmsError.XID_UNKNOWN.exception("XA branch " + xid + " does not exist");
        }
        if (!caller.mayActFor(branch.user)) {
            throw JmsError.SECURITY.exception(
                    "XA branch " + xid + " belongs to another client user");
        }
        return branch;
    }

    private static void require(XaBranch branch, State expected) {
        if (branch.state != expected) {
            JmsError error =
                    switch (branch.state) {
                        case ACTIVE, PREPARED -> JmsError.ILLEGAL_STATE;
                        case ROLLED_BACK -> JmsError.ROLLED_BACK;
                        case HEURISTIC_COMMIT -> JmsError.HEURISTIC_COMMIT;
                        case HEURISTIC_ROLLBACK -> JmsError.HEURISTIC_ROLLBACK;
                    };
            throw error.exception(
                    "XA branch %s is in state %s, not %s"
                            .formatted(branch.xid, branch.state, expected));
        }
    }

    private static String xid(JmsFields request) {
        byte[] xid = request.get(JmsField.XID);
        int global = xid.length < XID_HEADER_BYTES ? -1 : xid[XID_HEADER_BYTES - 1];
        int qualifier = xid.length - XID_HEADER_BYTES - global;
        if (Math.min(global, qualifier) < 0 || Math.max(global, qualifier) > XID_PART_BYTES_MAX) {
            throw JmsError.INVALID_REQUEST.exception("The Xid is malformed");
        }
        return HexFormat.of().formatHex(xid);
    }
}
