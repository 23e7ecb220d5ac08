package io.waystation.simulation.accident;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Executes the steps of a scenario under load. */
final class ScenarioRun implements AutoCloseable {
    private static final int MESSAGES_PER_STEP = 5;
    private static final Duration FILL_LIMIT = Duration.ofSeconds(10);

    private final Deployment deployment;
    private final Path volume;
    private final Transcript transcript;
    private final MessageLedger ledger = new MessageLedger();
    private final Producers producers;
    private final DiskAccidents disks;
    private final SimulatedOperator operator;
    private final Invariants invariants;
    private final List<Path> backups = new ArrayList<>();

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
        operator =
                new SimulatedOperator(
                        deployment, ledger, transcript, volume.resolve("first-backup"));
        invariants = new Invariants(deployment, ledger, transcript);
    }

    void run(List<Step> steps) throws Throwable {
        operator.install();
        for (Step step : steps) {
            transcript.note(step.toString());
            execute(step);
        }
    }

    private void execute(Step step) throws Throwable {
        String subject = step.arguments().isEmpty() ? "" : step.text(0);
        switch (step.kind()) {
            case SEND -> send(Duration.ofMillis(step.number(0)));
            case FILL -> fill();
            case QUIET -> producers.setPaused(true);
            case SNAPSHOT -> disks.snapshot(subject);
            case BACK_UP -> backUp(subject);
            case START -> {
                Optional<String> unused =
                        deployment.start(subject, Duration.ofMillis(step.number(1)));
            }
            case STOP -> deployment.node(subject).stop();
            case KILL -> deployment.kill(List.of(subject));
            case POWER_CUT -> deployment.kill(deployment.layout.nodes(subject));
            case EMPTY -> disks.empty(subject);
            case ROLL_BACK -> disks.rollBack(subject, step.number(1));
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
            case SWITCH_OVER -> operator.switchOver(subject);
            case FAIL_OVER -> operator.failOver(subject);
            case RECOVER -> recover(subject.equals("failover"));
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
    }

    private void fill() throws Exception {
        producers.fillSegment();
        Deadline.after(FILL_LIMIT).await(() -> !producers.isFilling());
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
        try {
            operator.recover(prefersFailover, disks);
        } catch (AssertionError notRecovered) {
            invariants.checkOneSiteWrites();
            throw notRecovered;
        }
        disks.repaired();
        invariants.checkOneSiteWrites();
        invariants.checkNothingIsLost();
        transcript.note("recovered with " + ledger.required().cardinality() + " messages");
    }

    @Override
    public void close() {
        producers.close();
    }
}
