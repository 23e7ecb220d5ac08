package io.waystation.management.audit;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Role;
import io.waystation.management.audit.AuditStore.Place;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Who did what, at any node of the cluster, for one operator. Any thread. */
public final class AuditLog {

    public static final Action SEE_AUDIT = Action.of("SEE_AUDIT", Role.ADMINISTRATOR);
    public static final Action EXPORT_AUDIT = Action.of("EXPORT_AUDIT", Role.ADMINISTRATOR);

    private static final int PAGE = 1_000;

    private final ActionContext context;
    private final AuditStore store;

    public AuditLog(ActionContext context, AuditStore store) {
        this.context = context;
        this.store = store;
    }

    /**
     * The newest records up to a time.
     *
     * @param words each must occur in who, action or target; blank: all records
     * @param untilMs since 1970; {@code Long.MAX_VALUE} for the newest of all
     * @param skip so many of them are left out first: what was on the pages before
     */
    public List<AuditRecord> list(String words, long untilMs, int skip, int max) {
        return list(words, untilMs, AuditOrder.NEWEST_FIRST, skip, max);
    }

    /** Returns a page of the same records in another order. */
    public List<AuditRecord> list(String words, long untilMs, AuditOrder order, int skip, int max) {
        return context.read(
                SEE_AUDIT, () -> store.find(split(words), Place.upTo(untilMs), order, skip, max));
    }

    private static List<String> split(String words) {
        return Arrays.stream(words.strip().split("\\s+")).filter(w -> !w.isEmpty()).toList();
    }

    /**
     * Hands out all records that {@link #list} finds, the newest first; that this was done is
     * recorded.
     */
    public void export(String words, Consumer<AuditRecord> reader) {
        context.change(
                EXPORT_AUDIT,
                new Change(words, "", ""),
                () -> {
                    List<String> each = split(words);
                    List<AuditRecord> page = store.find(each, Place.NEWEST, 0, PAGE);
                    while (!page.isEmpty()) {
                        page.forEach(reader);
                        page = store.find(each, Place.behind(page.getLast()), 0, PAGE);
                    }
                });
    }

    /**
     * Follows the chain of each log from the newest record to the first.
     *
     * @return the newest record of a log that is not what was written, or behind which one is
     *     missing; empty: all chains hold
     */
    public Optional<AuditRecord> firstBroken() {
        return context.read(SEE_AUDIT, () -> firstBroken(store));
    }

    static Optional<AuditRecord> firstBroken(AuditStore store) {
        return store.logs().stream().flatMap(log -> firstBroken(store, log).stream()).findFirst();
    }

    private static Optional<AuditRecord> firstBroken(AuditStore store, String log) {
        AuditRecord later = null;
        long before = Long.MAX_VALUE;
        while (true) {
            List<AuditRecord> page = store.before(log, before, PAGE);
            if (page.isEmpty()) {
                return Optional.ofNullable(later).filter(first -> !isFirst(store, first));
            }
            for (AuditRecord record : page) {
                if (!record.isGenuine() || (later != null && !later.follows(record))) {
                    return Optional.of(record);
                }
                later = record;
            }
            before = page.getLast().number();
        }
    }

    private static boolean isFirst(AuditStore store, AuditRecord record) {
        return record.number() == 1
                || store.start(record.log())
                        .filter(start -> start.number() == record.number())
                        .filter(start -> start.previousHash().equals(record.previousHash()))
                        .isPresent();
    }
}
