package io.waystation.simulation.retention;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.format.Deletion;
import io.waystation.simulation.Seeds;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Mixes traffic with administration in virtual time, and checks the five rules of retention against
 * a {@link Model} after each step. A failing run is shrunk to the steps that it needs. {@code
 * -Dsimulation.seed=N} repeats one seed, and {@code -Dsimulation.seeds=N} sets their number.
 */
@Tag("simulation")
class RetentionModelTest {
    private static final int SEEDS =
            Integer.getInteger(
                    "simulation.seeds", Boolean.getBoolean("waystation.full") ? 1_000 : 10);
    private static final int STEPS = 80;

    private enum Action {
        SEND(12),
        SEND_SCHEDULED(2),
        SEND_HALF(1),
        SEND_BACK(2),
        FLOOD(1),
        RECALL(1),
        CONSUME(12),
        CONSUME_IN_PART(4),
        COMMIT_ANY_OFFSET(2),
        LINK_OR_IMPORT(1),
        SET_POLICY(6),
        PURGE(1),
        DISCARD_SCHEDULED(1),
        ADD_QUEUES(2),
        ADD_BROKER_GROUP(2),
        STOP_BROKER_GROUP(2),
        START_BROKER_GROUP(3),
        REMOVE_BROKER_GROUP(1),
        MOVE_TOPIC(2),
        DELETE_TOPIC(1),
        UNDELETE_TOPIC(2),
        DELETE_READER(1),
        FAIL_OVER(2),
        CHANGE_FOREIGN_FILES(3),
        JUMP_CLOCK(1),
        FOLLOW_ADVICE(2),
        WAIT_MINUTES(5),
        OUTLAST_THE_GROUP_AGE(1),
        WAIT_A_DAY(1);

        static final List<Action> WEIGHTED =
                Stream.of(values())
                        .flatMap(each -> Collections.nCopies(each.weight, each).stream())
                        .toList();

        private final int weight;

        Action(int weight) {
            this.weight = weight;
        }
    }

    /** Each step has a seed of its own, so that it does the same when others are left out. */
    private record Step(Action action, long seed) {}

    @Test
    void noRuleDeletesAMessageThatIsOwedOrPromised() {
        runSeeds(true);
    }

    /**
     * Only a topic's policy or an operator's command lets the model lose an unread message here.
     */
    @Test
    void defaultSettingsDeleteNothingUnread() {
        runSeeds(false);
    }

    private static void runSeeds(boolean hasGroupAge) {
        List<Long> removed = Seeds.run(SEEDS, seed -> runOrShrink(seed, hasGroupAge));

        assertTrue(removed.stream().anyMatch(count -> count > 0), "no message was ever removed");
    }

    private static long runOrShrink(long seed, boolean hasGroupAge) {
        Random random = new Random(seed);
        List<Step> steps =
                Stream.generate(() ->
                                new Step(World.pick(random, Action.WEIGHTED), random.nextLong()))
                        .limit(STEPS)
                        .toList();
        try {
            return run(steps, hasGroupAge);
        } catch (AssertionError e) {
            List<Step> needed = shrink(steps, hasGroupAge);
            throw new AssertionError(
                    "These steps fail: " + needed.stream().map(Step::action).toList(),
                    failure(needed, hasGroupAge).orElse(e));
        }
    }

    private static List<Step> shrink(List<Step> failing, boolean hasGroupAge) {
        List<Step> steps = failing;
        for (int i = steps.size() - 1; i >= 0; i--) {
            List<Step> fewer = new ArrayList<>(steps);
            fewer.remove(i);
            steps = failure(fewer, hasGroupAge).isPresent() ? fewer : steps;
        }
        return steps;
    }

    private static Optional<AssertionError> failure(List<Step> steps, boolean hasGroupAge) {
        try {
            run(steps, hasGroupAge);
            return Optional.empty();
        } catch (AssertionError e) {
            return Optional.of(e);
        }
    }

    /** Returns how many messages were removed. */
    private static long run(List<Step> steps, boolean hasGroupAge) {
        World world = new World(hasGroupAge);
        for (Step step : steps) {
            perform(step.action, world, new Random(step.seed));
            world.settle();
        }
        return world.model.messages.stream().filter(message -> message.isGone).count();
    }

    private static void perform(Action action, World world, Random random) {
        Traffic traffic = new Traffic(world, random);
        Administration operator = new Administration(world, random);
        Consumers consumers = new Consumers(world, random);
        Placement placement = new Placement(world, random);
        switch (action) {
            case SEND -> traffic.send(Traffic.Kind.PLAIN);
            case SEND_SCHEDULED -> traffic.send(Traffic.Kind.SCHEDULED);
            case SEND_HALF -> traffic.send(Traffic.Kind.HALF);
            case SEND_BACK -> traffic.sendBack();
            case FLOOD -> traffic.flood();
            case RECALL -> traffic.recall();
            case CONSUME -> consumers.consume();
            case CONSUME_IN_PART -> consumers.consumeInPart();
            case LINK_OR_IMPORT -> consumers.linkOrImport();
            case COMMIT_ANY_OFFSET -> consumers.commitAnyOffset();
            case SET_POLICY -> operator.setPolicy();
            case PURGE -> operator.purge();
            case DISCARD_SCHEDULED -> operator.discardScheduled();
            case ADD_QUEUES -> operator.addQueues();
            case ADD_BROKER_GROUP -> operator.addBrokerGroup();
            case DELETE_TOPIC -> operator.deleteTopic();
            case UNDELETE_TOPIC -> operator.undeleteTopic();
            case DELETE_READER -> operator.deleteReader();
            case FAIL_OVER -> placement.failOver();
            case STOP_BROKER_GROUP -> placement.stopBrokerGroup();
            case START_BROKER_GROUP -> placement.startBrokerGroup();
            case REMOVE_BROKER_GROUP -> placement.removeBrokerGroup();
            case MOVE_TOPIC -> placement.moveTopic();
            case CHANGE_FOREIGN_FILES -> operator.changeForeignFiles();
            case JUMP_CLOCK -> operator.jumpClock();
            case FOLLOW_ADVICE -> operator.followAdvice();
            case WAIT_MINUTES -> world.advance(330_000);
            case OUTLAST_THE_GROUP_AGE ->
                    world.leap(TimeUnit.HOURS.toMillis(world.model.hasGroupAge ? 1 : 73));
            case WAIT_A_DAY -> world.leap(Deletion.WINDOW_MS);
        }
    }
}
