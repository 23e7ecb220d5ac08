package io.waystation.management.messaging.retention;

import io.waystation.client.GroupTopics;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.TransactionCalls;
import io.waystation.internal.call.TransactionCalls.End;
import io.waystation.internal.call.TransactionCalls.OpenTransaction;
import io.waystation.internal.call.TransactionCalls.Page;
import io.waystation.internal.call.TransactionCalls.Selection;
import io.waystation.internal.call.TransactionCalls.State;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ClientErrors;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.Messages;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists, commits and discards the transactional messages that have no outcome, on behalf of one
 * operator. Thread-safe.
 */
public final class OpenTransactions {
    public static final Action SEE_TRANSACTIONS = Action.of("SEE_TRANSACTIONS", Role.VIEWER);
    public static final Action COMMIT_TRANSACTIONS =
            Action.of("COMMIT_TRANSACTIONS", Role.OPERATOR);
    public static final Action DISCARD_TRANSACTIONS =
            Action.of("DISCARD_TRANSACTIONS", Role.OPERATOR);

    private static final int LISTING_STEPS_MAX = 200;
    private static final List<Set<State>> ANY_STATE =
            List.of(Set.of(State.SET_ASIDE), Set.of(State.OPEN, State.OVERDUE));
    private static final List<Set<State>> ALARMED =
            List.of(Set.of(State.SET_ASIDE), Set.of(State.OVERDUE));
    private static final Pattern ID = Pattern.compile("(.+):(\\d{1,18})");

    private final ActionContext context;
    private final Cluster cluster;

    /**
     * The oldest transactions of each broker group that has responded.
     *
     * @param hasMore whether those broker groups may have further ones
     */
    public record TransactionList(List<OpenTransaction> transactions, boolean hasMore) {}

    /** The number of transactions that one request has ended. */
    public record EndedTransactions(long transactions) {}

    public OpenTransactions(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /**
     * Lists transactions.
     *
     * @param producerGroup empty for all
     */
    @Endpoint(
            route = "GET /transactions",
            action = "SEE_TRANSACTIONS",
            summary = "Lists the oldest transactional messages that have no outcome")
    public TransactionList list(@Default("") String producerGroup) {
        return context.read(SEE_TRANSACTIONS, () -> read(producerGroup));
    }

    private TransactionList read(String producerGroup) {
        List<TransactionList> parts =
                cluster.awaitKnown(group -> read(group, producerGroup)).values().stream()
                        .flatMap(List::stream)
                        .toList();
        Predicate<Resource> seesKeys = context.permitted(Messages.SEE_MESSAGES);
        return new TransactionList(
                parts.stream()
                        .flatMap(part -> part.transactions.stream())
                        .map(each ->
                                seesKeys.test(Resource.topic(each.topic()))
                                        ? each
                                        : each.withoutKeys())
                        .sorted(Comparator.comparingLong(OpenTransaction::sentAtMs))
                        .toList(),
                parts.stream().anyMatch(TransactionList::hasMore));
    }

    /** Returns a broker group's first set-aside transactions, and its first open ones. */
    private List<TransactionList> read(GroupTopics group, String producerGroup) {
        return ANY_STATE.stream()
                .map(states -> read(group, new Selection(producerGroup, states, 0, Long.MAX_VALUE)))
                .toList();
    }

    private TransactionList read(GroupTopics group, Selection selection) {
        List<OpenTransaction> found = new ArrayList<>();
        long next = 0;
        for (int steps = 0; next >= 0 && steps < LISTING_STEPS_MAX; steps++) {
            Page page =
                    cluster.call(group.master(), TransactionCalls.LIST, selection.startingAt(next));
            int room = TransactionCalls.LISTED_MAX - found.size();
            page.listed().stream().limit(room).forEach(found::add);
            if (page.count() > room) {
                return new TransactionList(found, true);
            }
            next = page.next();
        }
        return new TransactionList(found, next >= 0);
    }

    /**
     * Delivers the messages of transactions, each once.
     *
     * @param id one transaction of the producer group; empty with {@code all}
     * @param all whether to commit all of its transactions that are overdue or set aside
     */
    @Endpoint(
            route = "POST /transactions/commit",
            action = "COMMIT_TRANSACTIONS",
            summary =
                    "Commits one transaction, or all overdue and set-aside ones of a producer"
                            + " group")
    public EndedTransactions commit(
            String producerGroup, @Default("") String id, @Default("false") boolean all) {
        return context.apply(
                COMMIT_TRANSACTIONS,
                change(producerGroup, id),
                () -> end(true, producerGroup, id, all));
    }

    /** Like {@link #commit}, but the messages are never delivered. */
    @Endpoint(
            route = "POST /transactions/discard",
            action = "DISCARD_TRANSACTIONS",
            summary =
                    "Discards one transaction, or all overdue and set-aside ones of a producer"
                            + " group")
    public EndedTransactions discard(
            String producerGroup,
            @Default("") String id,
            @Default("false") boolean all,
            @Default("false") boolean acceptLoss) {
        return context.apply(
                DISCARD_TRANSACTIONS,
                change(producerGroup, id),
                () -> {
                    if (!acceptLoss) {
                        throw Reason.INVALID
                                .because(
                                        "TRANSACTION_LOSS",
                                        "A discarded message is never delivered. Confirm that with"
                                                + " --yes, or with acceptLoss in the API")
                                .at("acceptLoss");
                    }
                    return end(false, producerGroup, id, all);
                });
    }

    private static Change change(String producerGroup, String id) {
        return new Change(producerGroup, "", id.isEmpty() ? "all overdue and set-aside" : id);
    }

    private EndedTransactions end(boolean commits, String producerGroup, String id, boolean all) {
        Matcher one = ID.matcher(id);
        if (producerGroup.isEmpty() || (all ? !id.isEmpty() : !one.matches())) {
            throw Reason.INVALID
                    .because(
                            "TRANSACTION_SELECTION",
                            "Name a producer group, and either the id of one listed transaction or"
                                    + " all")
                    .at("id");
        }
        Map<String, GroupTopics> masters = new TreeMap<>(cluster.awaitMasters());
        if (!all) {
            masters.keySet().retainAll(Set.of(one.group(1)));
            if (masters.isEmpty()) {
                throw Rejection.NO_MASTER.exception(one.group(1));
            }
        }
        long first = all ? 0 : Long.parseLong(one.group(2));
        long to = all ? Long.MAX_VALUE : first + 1;
        long ended = 0;
        for (GroupTopics group : masters.values()) {
            for (Set<State> states : all ? ALARMED : ANY_STATE) {
                ended += end(group, new Selection(producerGroup, states, first, to), commits);
            }
        }
        if (!all && ended == 0) {
            throw Reason.NOT_FOUND.because(
                    "NO_TRANSACTION",
                    "Producer group {0} has no open transaction {1}. It may have ended already",
                    producerGroup,
                    id);
        }
        return new EndedTransactions(ended);
    }

    private long end(GroupTopics group, Selection selection, boolean commits) {
        try {
            long ended = 0;
            for (long next = selection.from(); next >= 0; ) {
                End step = new End(selection.startingAt(next), commits);
                Page page = cluster.call(group.master(), TransactionCalls.END, step);
                ended += page.count();
                next = page.next();
            }
            return ended;
        } catch (WaystationException e) {
            throw Reason.FAILED
                    .because(
                            "TRANSACTION_FAILED",
                            "Broker group {0} did not end every transaction: {1}. List the"
                                    + " remaining ones, and repeat the request",
                            group.name(),
                            ClientErrors.text(e))
                    .causedBy(e);
        }
    }
}
