package io.waystation.management.cluster.plugin;

import io.waystation.management.core.state.LocalSettings;
import io.waystation.spi.replication.ReplicationStrategy;

import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Lists the replication strategies of this node's plugins. Thread-safe. */
public record InstalledStrategies(BundleContext container) {
    /** Returns the sorted names of the strategies that {@link #list} returns. */
    public Set<String> names() {
        return list().stream()
                .map(StrategyOffer::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns this node's strategies that a group of a cluster can use. */
    public List<StrategyOffer> list() {
        boolean hasFsync = "sync".equals(new LocalSettings(container).read().get("store.flush"));
        List<StrategyOffer> offers = new ArrayList<>();
        try {
            for (var reference : container.getServiceReferences(ReplicationStrategy.class, null)) {
                ReplicationStrategy strategy = container.getService(reference);
                if (strategy != null) {
                    offers.add(
                            new StrategyOffer(
                                    strategy.name(),
                                    strategy.membersMax(),
                                    hasFsync || !strategy.requiresFsync()));
                    container.ungetService(reference);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        // Exclude the strategy named "single", because it neither replicates nor reports to the
        // controller.
        offers.removeIf(offer -> offer.name().equals("single"));
        return offers;
    }
}
