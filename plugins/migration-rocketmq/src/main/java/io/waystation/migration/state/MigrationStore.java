package io.waystation.migration.state;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.StoredDocument;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Reads and changes the migration's document. Every change is a compare-and-set. Thread-safe. */
public final class MigrationStore {
    public static final StoredDocument<Migration> STORED =
            new StoredDocument<>(DocumentType.MIGRATION, Migration.class);

    private final KeyValueCache documents;
    private volatile Optional<Migration> current = Optional.empty();
    private volatile boolean isKnown;
    private String parsed = "";

    public MigrationStore(KeyValueCache documents) {
        this.documents = documents;
    }

    /** Keeps {@link #current} up to date, until the result is run. */
    public Runnable follow() {
        // The image of a node that was down may hold routes from before a switch.
        documents.refreshIfPossible();
        return documents.follow(this::reload);
    }

    private void reload() {
        KeyValues readable = documents.current();
        String text = readable.values().getOrDefault(DocumentType.MIGRATION.key(), "");
        if (text.isEmpty() && STORED.isIn(documents.view().stored())) {
            isKnown = false;
            return;
        }
        if (!text.equals(parsed)) {
            current = STORED.read(readable);
            parsed = text;
        }
        isKnown = true;
    }

    /** Returns false while this node lacks the key of the stored secrets. */
    public boolean isKnown() {
        return isKnown;
    }

    /** Returns this node's copy, without blocking. */
    public Optional<Migration> current() {
        return current;
    }

    /** Returns the controller's copy if it responds, and else this node's. */
    public Optional<Migration> latest() {
        documents.refreshIfPossible();
        if (!isKnown) {
            throw Reason.FAILED.because(
                    "MIGRATION_LOCKED",
                    "This node cannot decrypt the state of the migration. See Security > Secrets");
        }
        return current;
    }

    public Migration require() {
        return latest().orElseThrow(MigrationStore::notStarted);
    }

    public void put(Function<Optional<Migration>, Migration> change) {
        documents.change(now -> STORED.changes(change.apply(STORED.read(now))));
    }

    public void update(UnaryOperator<Migration> change) {
        put(now -> change.apply(now.orElseThrow(MigrationStore::notStarted)));
    }

    /**
     * Stores placements that were derived from an earlier state. Throws CONFLICT if one of those
     * topics has moved since.
     */
    public void place(Migration seen, Map<String, Placement> changes) {
        update(now -> {
            for (String topic : changes.keySet()) {
                Placement before = seen.placement(topic);
                Placement found = now.placement(topic);
                boolean hasOnlySettled =
                        !before.pending()
                                && found.isSameStage(before.next(found.sinceMs()))
                                && found.settledAt(Side.WAYSTATION);
                if (!found.isSameStage(before) && !hasOnlySettled) {
                    throw changed();
                }
            }
            return now.withPlacements(changes);
        });
    }

    /**
     * Ends the migration. Throws CONFLICT if a topic has moved since it was read, unless its move
     * has only advanced towards the side that is kept.
     */
    public void remove(Migration seen, Side kept) {
        documents.change(now -> {
            Migration found = STORED.read(now).orElseThrow(MigrationStore::notStarted);
            if (!found.topics().keySet().equals(seen.topics().keySet())
                    || !found.topics().keySet().stream()
                            .allMatch(topic ->
                                    found.placement(topic)
                                            .isSameOrCloserTo(kept, seen.placement(topic)))) {
                throw changed();
            }
            return STORED.removal();
        });
    }

    private static ManagementException changed() {
        return Reason.CONFLICT.because(
                "MIGRATION_CHANGED",
                "The migration has changed meanwhile. Check its status, and repeat the request");
    }

    private static ManagementException notStarted() {
        return Reason.INVALID.because(
                "MIGRATION_NOT_STARTED",
                "No migration is running. Start one with 'waystation migrate start --from"
                        + " HOST:PORT'");
    }
}
