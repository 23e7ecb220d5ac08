package io.waystation.migration.move;

import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.Status;
import io.waystation.migration.remote.Findings;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Shows all moves as one long operation, which runs until every topic has settled. Stateless. */
public final class MoveOperation {
    private static final String ID = "migration";

    private MoveOperation() {}

    /** Returns the operation, or none if no topic has ever moved. */
    public static List<Operation> of(Map<String, Placement> topics) {
        if (topics.values().stream().allMatch(Placement.INITIAL::equals)) {
            return List.of();
        }
        List<Text> steps = new ArrayList<>();
        for (Stage stage : Stage.values()) {
            List<String> names =
                    topics.entrySet().stream()
                            .filter(each ->
                                    each.getValue().stage() == stage
                                            && !each.getValue().equals(Placement.INITIAL))
                            .map(Map.Entry::getKey)
                            .toList();
            if (!names.isEmpty()) {
                steps.add(describe(stage, Findings.brief(names)));
            }
        }
        Text step = Text.join("; ", steps);
        boolean isDone = topics.values().stream().allMatch(each -> each.stage() == Stage.SETTLED);
        return List.of(
                Operation.observed(
                        ID,
                        OperationType.MIGRATION,
                        "",
                        "",
                        0,
                        isDone ? Status.done(step) : Status.running(step)));
    }

    private static Text describe(Stage stage, String topics) {
        return switch (stage) {
            case PREPARING ->
                    Text.of("MIGRATION_STEP_PREPARING", "Preparing consumers: {0}", topics);
            case BARRIER -> Text.of("MIGRATION_STEP_BARRIER", "Barrier closed: {0}", topics);
            case DRAINING -> Text.of("MIGRATION_STEP_DRAINING", "Draining: {0}", topics);
            case SETTLED -> Text.of("MIGRATION_STEP_SETTLED", "Settled: {0}", topics);
        };
    }
}
