package io.waystation.replication.masterslave;

import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.replication.GroupOptions;

import java.util.Optional;
import java.util.stream.Stream;

/** The condition under which a master acknowledges a record to its producer. */
enum AckMode {
    /** Acknowledges a record when it is durable on every in-sync replica. */
    ALL_IN_SYNC("sync"),
    /** Acknowledges a record when it is durable on the master and the master's lease is valid. */
    MASTER_ONLY("async");

    private final String strategy;

    AckMode(String strategy) {
        this.strategy = strategy;
    }

    /** Returns the name of the strategy that uses this mode. */
    String strategy() {
        return strategy;
    }

    /**
     * Returns the acknowledgement mode of the strategy that a controller decision specifies.
     * Returns this mode if the decision specifies neither {@code sync} nor {@code async}.
     */
    AckMode overriddenBy(GroupDecision decision) {
        return of(decision.options().getOrDefault(GroupOptions.STRATEGY, strategy)).orElse(this);
    }

    /** Returns the mode of a strategy, or empty if it is neither {@code sync} nor {@code async}. */
    static Optional<AckMode> of(String strategy) {
        return Stream.of(values()).filter(each -> each.strategy.equals(strategy)).findFirst();
    }
}
