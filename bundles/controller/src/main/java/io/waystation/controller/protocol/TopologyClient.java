package io.waystation.controller.protocol;

import io.waystation.controller.ChangeTopology;
import io.waystation.controller.ControllerState;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.TopologyRules;
import io.waystation.controller.admin.TopologyAdmin;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Submits topology changes to the controller, retrying until they take effect. A change is
 * validated again after each concurrent change.
 */
final class TopologyClient implements TopologyAdmin {
    private static final int ATTEMPTS_MAX = 10;

    private final AdminClient admin;
    private final NodeMastership node;

    TopologyClient(AdminClient admin, NodeMastership node) {
        this.admin = admin;
        this.node = node;
    }

    @Override
    public CompletionStage<Topology> change(String author, TopologyChange change) {
        return admin.view().thenCompose(view -> attempt(view.state(), author, change, 0));
    }

    private CompletionStage<Topology> attempt(
            ControllerState state, String author, TopologyChange change, int attempts) {
        node.environment().features().requireJoined("Changing the topology");
        if (TopologyRules.isApplied(state, change)) {
            return CompletableFuture.completedStage(state.topology());
        }
        Optional<Text> refusal = TopologyRules.refusal(state, change);
        Check.input(refusal.isEmpty(), "%s", refusal.orElse(Text.EMPTY));
        if (attempts == ATTEMPTS_MAX) {
            throw new WaystationException(
                    Category.RETRY, "The topology is being changed concurrently; try again");
        }
        long revision = state.topology().revision();
        ChangeTopology command =
                new ChangeTopology(revision, author, node.environment().clock().wallMs(), change);
        return RetryingCommand.submit(
                        node,
                        admin,
                        command,
                        next ->
                                Optional.of(next)
                                        .filter(each -> each.topology().revision() > revision))
                .thenCompose(next -> attempt(next, author, change, attempts + 1));
    }
}
