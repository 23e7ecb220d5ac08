package io.waystation.simulation.accident;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.simulation.cluster.PurgedTraffic;
import io.waystation.simulation.cluster.RawClient;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Executes the steps of a scenario under load. */
final class ScenarioRun implements AutoCloseable {
    private static final int MESSAGES_PER_STEP = 5;
    private static final Duration FILL_LIMIT = Duration.ofSeconds(10);
    private static final Set<Step.Kind> CAUSES_OF_TWO_WRITERS =
            Set.of(
                    Step.Kind.CONTINUE_ALONE,
                    Step.Kind.EMPTY,
                    Step.Kind.ROLL_BACK,
                    Step.Kind.RESTORE);

    private final Deployment deployment;
    private final Path volume;
    private final Transcript transcript;
    private final MessageLedger ledger = new MessageLedger();
    private final Producers producers;
    private final DiskAccidents disks;
    private final SimulatedOperator operator;
    private final Invariants invariants;
    private final LosslessFailovers failovers;
    private final SiteChangeOperator changes;
    private final SiteOperator sites;
    private final Set<Step.Kind> executed = EnumSet.noneOf(Step.Kind.class);
    private final List<Path> backups = new ArrayList<>();
    private boolean hasReclaimed;

    /**
     * Creates a run and starts its producers.
     *
     * @param volume a directory for backups and moved disks, on another file system if possible
     */
    ScenarioRun(Deployment deployment, Path volume, Transcript transcript) {
        this.deployment = deployment;
        this.volume = volume;
        this.transcript = transcript;
        producers = new Producers(deployment, ledger);
        disks = new DiskAccidents(deployment, ledger, producers, transcript);
        invariants = new Invariants(deployment, ledger, transcript);
        operator =
                new SimulatedOperator(
                        deployment, ledger, transcript, volume.resolve("first-backup"));
        sites = operator.sites();
        changes = sites.changes();
        failovers = sites.failovers();
    }

    void run(List<Step> steps) throws Throwable {
        operator.install();
        for (Step step : steps) {
            transcript.note(step.toString());
            executed.add(step.kind());
            execute(step);
        }
    }

    private void execute(Step step) throws Throwable {
        String subject = step.arguments().isEmpty() ? "" : step.text(0);
        switch (step.kind()) {
            case SEND -> send(Duration.ofMillis(step.number(0)));
            case FILL -> fill();
            case RECLAIM -> reclaim();
            case COMPARE -> compare();
            case QUIET -> producers.setPaused(true);
            case SNAPSHOT -> disks.snapshot(subject);
            case BACK_UP -> backUp(subject);
            case START -> {
                Optional<String> _ = deployment.start(subject, Duration.ofMillis(step.number(1)));
            }
            case STOP -> deployment.node(subject).stop();
            case KILL -> deployment.kill(List.of(subject));
            case POWER_CUT -> deployment.kill(deployment.layout.nodes(subject));
            case EMPTY -> disks.empty(subject);
            case ROLL_BACK -> {
                if (subject.equals(Layout.WITNESS)) {
                    // No node can tell that the witness has forgotten a vote.
                    failovers.acceptLoss();
                }
                disks.rollBack(subject, step.number(1));
            }
            case COPY -> disks.copy(subject, step.text(1));
            case MOVE -> disks.move(subject, volume);
            case DAMAGE ->
                    disks.damage(
                            subject,
                            new FileDamage(
                                    FileDamage.Target.valueOf(step.text(1)),
                                    FileDamage.Effect.valueOf(step.text(2)),
                                    step.number(3)));
            case STALL -> deployment.node(subject).stallDisk();
            case SKEW -> {
                deployment.kill(List.of(subject));
                deployment.node(subject).setClockOffset(Duration.ofHours(step.number(1)));
            }
            case CUT -> deployment.partition(subject, step.text(1));
            case RESTORE -> restore(subject, step.number(1));
            case SWITCH_OVER -> sites.switchOver(subject);
            case FAIL_OVER -> sites.failOver(subject);
            case SET -> changes.set(subject, step.values());
            case CHANGE -> changes.begin(subject, step.text(1), step.number(2));
            case PAIR -> changes.pair();
            case CONTINUE_ALONE -> changes.continueAlone(subject);
            case RECOVER -> recover(subject.equals("failover"));
            default ->
                    throw new IllegalArgumentException(
                            "'" + step + "' needs the layout SECURED or PAIRED");
        }
    }

    private void send(Duration limit) throws Exception {
        producers.setPaused(false);
        long sinceNs = System.nanoTime();
        Deadline.after(limit).await(() -> ledger.since(sinceNs).size() >= MESSAGES_PER_STEP);
        transcript.note(
                "acknowledged by "
                        + ledger.since(sinceNs).stream()
                                .map(MessageLedger.Acknowledgement::node)
                                .distinct()
                                .toList());
        invariants.checkNoNodeWritesAlone(sinceNs);
        failovers.check(sinceNs);
    }

    private void fill() throws Exception {
        producers.fillSegment();
        Deadline.after(FILL_LIMIT).await(() -> !producers.isFilling());
    }

    private void reclaim() throws Exception {
        long sinceNs = System.nanoTime();
        Duration limit = hasReclaimed ? FILL_LIMIT : Deadline.LIMIT;
        send(limit);
        List<MessageLedger.Acknowledgement> recent = ledger.since(sinceNs);
        hasReclaimed |= !recent.isEmpty() && reclaimAt(recent.getLast().node(), limit);
        assertTrue(hasReclaimed, "The healthy installation does not reclaim");
    }

    private boolean reclaimAt(String master, Duration limit) {
        try (RawClient client = deployment.connect(master, (int) limit.toMillis())) {
            Path store = deployment.node(master).data().resolve("groups").resolve(Deployment.GROUP);
            boolean isDone = Deadline.after(limit).await(new PurgedTraffic(client, store)::advance);
            transcript.note(master + (isDone ? " has reclaimed" : " keeps its frames"));
            return isDone;
        } catch (Exception e) {
            transcript.note(master + " cannot reclaim: " + e);
            return false;
        }
    }

    private void compare() throws Exception {
        BitSet expected = invariants.readable();
        String site = ledger.lastSite();
        invariants.checkReplicasServe(site, expected);
        if (deployment.layout.hasTwoSites()) {
            sites.switchOver(Layout.otherSite(site));
            invariants.checkReplicasServe(Layout.otherSite(site), expected);
        }
    }

    private void backUp(String node) throws Exception {
        Path directory = volume.resolve("backup-" + System.nanoTime());
        if (operator.backUp(node, directory)) {
            backups.add(directory);
        }
    }

    private void restore(String site, int number) throws Throwable {
        if (!backups.isEmpty()) {
            disks.restore(site, backups.get(number % backups.size()));
        }
    }

    private void recover(boolean prefersFailover) throws Throwable {
        producers.setPaused(false);
        invariants.checkOutageIsReported();
        invariants.checkChangesEndOrExplain();
        long sinceNs = System.nanoTime();
        try {
            operator.recover(prefersFailover, disks);
        } catch (AssertionError notRecovered) {
            checkOneSiteWrites();
            throw notRecovered;
        }
        disks.repaired();
        checkOneSiteWrites();
        failovers.check(sinceNs);
        invariants.checkNothingIsLost();
        invariants.checkChangesHaveEnded();
        failovers.restart();
        transcript.note("recovered with " + ledger.required().cardinality() + " messages");
    }

    /**
     * Only a witness prevents two writers. While it is being dropped, the sites must still not
     * cause them by themselves, but a manual failover or an outdated disk can.
     */
    private void checkOneSiteWrites() {
        boolean isExcused =
                changes.hasDroppedWitness()
                        && (sites.hasFailedOver()
                                || !Collections.disjoint(executed, CAUSES_OF_TWO_WRITERS));
        if (deployment.layout.shape() == Layout.Shape.WITNESS && !isExcused) {
            invariants.checkOneSiteWrites();
        }
    }

    @Override
    public void close() {
        producers.close();
        changes.close();
    }
}
