package io.waystation.broker.group;

import io.waystation.broker.single.SingleReplicationStrategy;
import io.waystation.internal.mastership.NoController;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Sends decisions to one group that has no slaves. */
public final class StubController extends NoController {
    private Consumer<GroupDecision> listener = decision -> {};

    /** Starts a group that follows the returned controller. */
    public static StubController start(GroupFixture group) {
        StubController controller = new StubController();
        group.engine
                .replication()
                .attach(new JoiningStrategy(), NoController.PORTS.with(controller));
        group.executor.run();
        return controller;
    }

    public void decide(long version, Map<String, String> options) {
        listener.accept(
                new GroupDecision(
                        new GroupName("broker-a"),
                        version,
                        Term.NONE,
                        null,
                        Set.of(),
                        Map.of(),
                        options,
                        Era.FIRST,
                        Reach.ANY));
    }

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> decisions) {
        listener = decisions;
    }

    @Override
    public long leaseUntilNs(Term term) {
        return Long.MAX_VALUE;
    }

    /**
     * Wraps the {@code single} strategy and registers with the controller, as replicated strategies
     * do.
     */
    private static final class JoiningStrategy implements ReplicationStrategy {
        private final ReplicationStrategy single = new SingleReplicationStrategy();

        @Override
        public String name() {
            return single.name();
        }

        @Override
        public Replica open(ReplicaContext context) {
            context.ports().mastership().join(LogEnd.EMPTY, decision -> {});
            return single.open(context);
        }
    }
}
