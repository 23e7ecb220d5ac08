package io.waystation.broker.jms.schedule;

import io.waystation.broker.jms.queue.Browser;
import io.waystation.broker.jms.queue.DeletedDestinations;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.queue.Reply;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.WorkBudget;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.schedule.ScheduleScan.Match;
import io.waystation.broker.jms.schedule.ScheduleScan.Result;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.session.DuplicateKeys;
import io.waystation.broker.jms.store.BackgroundReads;
import io.waystation.broker.jms.store.BackgroundReads.Lane;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.Permission;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Executes the commands for scheduled messages, which any client user may send. Each request is one
 * bounded step: a search in the background, whose matches the group's executor checks again.
 */
public final class ScheduleRequests {
    private static final int PAGE_SIZE_MAX = 1_024;

    private final QueueStore store;
    private final BackgroundReads reads;
    private final DeletedDestinations deleted;
    private final DuplicateKeys keys;

    public ScheduleRequests(
            QueueStore store,
            BackgroundReads reads,
            DeletedDestinations deleted,
            DuplicateKeys keys) {
        this.store = store;
        this.reads = reads;
        this.deleted = deleted;
        this.keys = keys;
    }

    /** Executes {@link JmsCommand#LIST_SCHEDULED}. */
    public void list(Caller caller, JmsFields request, Reply reply) {
        Step step = new Step(caller, request);
        step.search(reply, step::describe);
    }

    /** Executes {@link JmsCommand#PREVIEW_CANCEL}. */
    public void count(Caller caller, JmsFields request, Reply reply) {
        Step step = new Step(caller, request);
        step.search(reply, result -> step.cancel(result, true));
    }

    /** Executes {@link JmsCommand#CANCEL_SCHEDULED}. */
    public void cancel(Caller caller, JmsFields request, Reply reply) {
        Step step = new Step(caller, request);
        if (step.isUndoable) {
            // The number of deletions that can be undone is limited.
            caller.requireAdministrator();
        }
        step.search(reply, result -> step.cancel(result, false));
    }

    /** Executes {@link JmsCommand#READ_SCHEDULED}. */
    public JmsFields readChunk(Caller caller, JmsFields request) {
        long[] key = numbers(request.get(JmsField.SCHEDULED_ROW));
        Row row = store.rows().get(Table.SCHEDULED.key(key));
        Copy copy = row == null ? null : Copy.read(row);
        byte[] envelope =
                copy == null ? null : store.payloads().readShared(copy.message().payload());
        QueuedMessage message = null;
        if (copy != null && envelope != null) {
            JmsFields headers = JmsFields.decode(envelope);
            Subscription holder = holderOf(copy);
            if (holder != null
                    && copy.isScheduledBySender(headers)
                    && new ScheduleRights(caller, store.catalog()).permits(holder, headers)) {
                message = copy.message();
            }
        }
        return new Browser(store, Browser.Scope.ALL).chunk(message, request.get(JmsField.INDEX));
    }

    private @Nullable Subscription holderOf(Copy copy) {
        Subscription holder = store.catalog().subscription(copy.subscription());
        return holder != null && store.catalog().isLive(holder) ? holder : null;
    }

    private static long[] numbers(long[] token) {
        if (token.length != 3) {
            throw JmsError.INVALID_REQUEST.exception("The continuation is malformed");
        }
        return token;
    }

    /** A subscription to search, as the scanning thread may know it. */
    private record Candidate(long id, JmsAddress address, boolean isWildcard) {
        static Candidate of(Subscription each) {
            return new Candidate(
                    each.id(), each.destination().address(), !each.sources().isEmpty());
        }
    }

    /** A copy that is still in its place, and that the caller may see. */
    private record Held(Subscription holder, Copy copy) {}

    private final class Step {
        private final Caller caller;
        private final JmsFields request;
        private final Map<String, @Nullable Object> arguments;
        private final ScheduleRights rights;
        private final boolean isUndoable;

        /** The first step's id, and the due time and sort key at which this step begins. */
        private final long[] progress;

        Step(Caller caller, JmsFields request) {
            this.caller = caller;
            this.request = request;
            arguments = request.get(JmsField.PROPERTIES, Map.of());
            rights = new ScheduleRights(caller, store.catalog());
            isUndoable = Boolean.TRUE.equals(arguments.get(JmsCommand.UNDOABLE));
            progress =
                    request.has(JmsField.CONTINUATION)
                            ? numbers(request.get(JmsField.CONTINUATION))
                            : new long[] {store.rows().nextId(), 0, 0};
        }

        void search(Reply reply, Function<Result, JmsFields> finish) {
            ScheduleScan scan = scan();
            Collection<Subscription> scope =
                    request.has(JmsField.DESTINATION)
                            ? store.catalog().get(request.get(JmsField.DESTINATION)).subscriptions()
                            : store.queues().withTimers();
            List<Candidate> candidates =
                    scope.stream()
                            .filter(each -> each.counters().scheduled() > 0)
                            .map(Candidate::of)
                            .toList();
            reads.submit(
                    request.has(JmsField.CONTINUATION) ? Lane.LONG : Lane.SHORT,
                    () ->
                            committed -> {
                                Result result = scan.run(committed, possiblyReadable(candidates));
                                return () -> reply.with(() -> finish.apply(result));
                            });
        }

        /** Thread-safe. */
        private List<Long> possiblyReadable(List<Candidate> candidates) {
            return candidates.stream()
                    .filter(each -> each.isWildcard || caller.may(Permission.SUB, each.address))
                    .map(Candidate::id)
                    .toList();
        }

        private ScheduleScan scan() {
            Object id = arguments.get(JmsCommand.JOB_ID);
            String movedId = id != null && JobId.isActiveMqs(id.toString()) ? id.toString() : null;
            JobId only = id == null || movedId != null ? null : JobId.parse(id.toString());
            long fromMs = Math.max(time(JmsCommand.FROM_MS, 0), store.clock().wallMs());
            long toMs = time(JmsCommand.TO_MS, Long.MAX_VALUE);
            if (only != null) {
                fromMs = Math.max(fromMs, only.dueMs());
                toMs = Math.min(toMs, only.dueMs());
            }
            return new ScheduleScan(
                    Math.max(fromMs, progress[1]),
                    fromMs > progress[1] ? 0 : progress[2],
                    toMs,
                    only,
                    movedId,
                    Selector.parse(request.get(JmsField.SELECTOR, "")),
                    Math.clamp(request.get(JmsField.COUNT, PAGE_SIZE_MAX), 1, PAGE_SIZE_MAX));
        }

        /** A time that is ignored would widen a cancellation. */
        private long time(String name, long ifAbsent) {
            return switch (arguments.get(name)) {
                case null -> ifAbsent;
                case Long value -> value;
                default -> throw JmsError.INVALID_REQUEST.exception(name + " must be a number");
            };
        }

        /**
         * A message that is due has no copies here, even if some still have their rows. Others may
         * have been delivered already, so it would be cancelled only in part.
         */
        private List<Held> copiesOf(Match match) {
            if (match.copies().getFirst().dueMs() <= store.clock().wallMs()) {
                return List.of();
            }
            List<Held> held = new ArrayList<>(match.copies().size());
            for (Copy copy : match.copies()) {
                Subscription holder = holderOf(copy);
                if (holder != null
                        && copy.message().arrival() < progress[0]
                        && store.rows().get(copy.key()) != null
                        && rights.permits(holder, match.headers())) {
                    held.add(new Held(holder, copy));
                }
            }
            return held;
        }

        JmsFields describe(Result result) {
            List<JmsFields> items = new ArrayList<>();
            WorkBudget budget = new WorkBudget();
            boolean endsPage = false;
            for (Match match : result.matches()) {
                if (endsPage) {
                    return continuingAt(match.copies().getFirst()).with(JmsField.ITEMS, items);
                }
                List<Held> copies = copiesOf(match);
                byte[] envelope =
                        copies.isEmpty()
                                ? null
                                : store.payloads().read(copies.getFirst().copy.message().payload());
                if (envelope != null) {
                    items.add(item(copies, envelope));
                    budget.spend(envelope.length);
                    endsPage = budget.isSpent() || match.headers().has(JmsField.BODY_LENGTH);
                }
            }
            return continuingAt(result.next()).with(JmsField.ITEMS, items);
        }

        private static JmsFields item(List<Held> copies, byte[] envelope) {
            Copy first = copies.getFirst().copy;
            return new JmsFields()
                    .with(JmsField.NAME, first.id().toString())
                    .with(JmsField.MESSAGE, first.message().annotate(envelope))
                    .with(JmsField.DELIVERY_TIME, first.dueMs())
                    .with(JmsField.DELIVERY_COUNT, 1)
                    .with(JmsField.COUNT, copies.size())
                    .with(JmsField.DESTINATION, copies.getFirst().holder.destination().address())
                    .with(
                            JmsField.SCHEDULED_ROW,
                            new long[] {
                                first.subscription(), first.dueMs(), first.message().order()
                            });
        }

        JmsFields cancel(Result result, boolean isPreview) {
            int count = 0;
            for (Match match : result.matches()) {
                List<Held> copies = copiesOf(match);
                count += copies.isEmpty() ? 0 : 1;
                if (!isPreview && !copies.isEmpty()) {
                    keys.forget(match.headers());
                    copies.forEach(this::cancel);
                    store.rows().checkpoint();
                }
            }
            return continuingAt(result.next()).with(JmsField.COUNT, count);
        }

        private void cancel(Held held) {
            Subscription keeper = isUndoable ? deleted.keeperOf(held.holder, progress[0]) : null;
            store.queues().takeScheduled(held.holder, held.copy.key());
            deleted.purgeTaken(held.holder, held.copy.message(), keeper, held.copy.dueMs());
        }

        private JmsFields continuingAt(@Nullable Copy next) {
            return new JmsFields()
                    .with(
                            JmsField.CONTINUATION,
                            next == null
                                    ? null
                                    : new long[] {
                                        progress[0], next.dueMs(), next.message().order()
                                    });
        }
    }
}
