package io.waystation.migration.finish;

import io.waystation.client.Admin;
import io.waystation.management.ManagementException;
import io.waystation.migration.remote.Links;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.MigrationStore;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One request to end the migration, after which this cluster's name servers serve only its own
 * routes. Blocks. Not thread-safe.
 */
public final class End {
    private static final Duration COPY_TIME = Duration.ofSeconds(20);

    /**
     * What the operator asks for.
     *
     * @param kept Waystation to finish, and RocketMQ to cancel
     * @param force whether to waive every blocker
     * @param waivers the names of the blockers to waive
     */
    public record Request(Side kept, boolean force, List<String> waivers) {}

    private final MigrationStore store;
    private final Links links;
    private final Request request;
    private final InstantSource clock;
    private final Blockers blockers;
    private Migration migration;

    public End(MigrationStore store, Links links, Request request, InstantSource clock) {
        this.store = store;
        this.links = links;
        this.request = request;
        this.clock = clock;
        blockers = new Blockers(request.force(), request.waivers());
        migration = store.require();
    }

    public Ending preview() {
        return blockers.result(false, check().map(DeadLetterCopy::total).orElse(0L));
    }

    /**
     * Copies the dead letters, and ends the migration if none is left. Throws INVALID if there are
     * obstacles.
     */
    public Ending run(Admin admin) {
        Optional<DeadLetterCopy> left = requireClear();
        long copied = 0;
        if (left.isPresent()) {
            boolean isComplete = left.get().run(admin, store, COPY_TIME);
            copied = left.get().copied();
            ManagementException.requireNone(blockers.obstacles());
            if (isComplete) {
                // Messages may have arrived during the copy.
                migration = store.require();
                left = requireClear();
            }
        }
        if (left.isEmpty()) {
            store.remove(migration, request.kept());
        }
        return blockers.result(left.isEmpty(), copied);
    }

    /** Returns the dead letters to copy, if there are any. */
    private Optional<DeadLetterCopy> requireClear() {
        Optional<DeadLetterCopy> copy = check();
        ManagementException.requireNone(blockers.obstacles());
        return copy.filter(each -> each.total() > 0);
    }

    private Optional<DeadLetterCopy> check() {
        Side kept = request.kept();
        Optional<DeadLetterCopy> copy = Optional.empty();
        Set<String> explained = Set.of();
        try {
            Survey survey = links.survey(migration);
            if (kept == Side.ROCKETMQ) {
                new CancelChecks(survey, migration, blockers).run();
            } else {
                explained = new FinishChecks(survey, migration, blockers, clock.millis()).run();
                copy = Optional.of(new DeadLetterCopy(survey, migration, blockers));
            }
        } catch (ManagementException e) {
            blockers.add(
                    "unobserved",
                    Text.of(
                            "MIGRATION_REMAINS_UNKNOWN",
                            "What remains at {0} cannot be known, and no dead letters are copied:"
                                    + " {1}",
                            kept.other().product(),
                            e.text()));
        }
        for (String topic : migration.topics().keySet()) {
            if (!migration.placement(topic).settledAt(kept) && !explained.contains(topic)) {
                blockers.add(
                        "unsettled:" + topic,
                        Text.of(
                                "MIGRATION_UNSETTLED",
                                "Topics {0} have not settled at {1}. Move them, and wait until they"
                                        + " are drained",
                                topic,
                                kept.product()));
            }
        }
        return copy;
    }
}
