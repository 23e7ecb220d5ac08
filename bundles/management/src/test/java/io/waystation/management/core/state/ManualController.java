package io.waystation.management.core.state;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.ControllerState;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Verdict;
import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.management.ManagementException;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The controller's state machine without polling: a node gets a snapshot when it refreshes. */
public final class ManualController implements KeyValueCache.Source {

    public volatile ControllerState state = ControllerState.EMPTY;
    public volatile boolean hasLeader = true;

    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
    private long request;

    /** Starts a node of this controller's cluster. */
    public NodeMetadata node(Path data) {
        return NodeMetadata.open(data, features(FeatureLevel.LATEST), Optional.of(this));
    }

    public static ClusterFeatures features(FeatureLevel level) {
        return ClusterFeatures.fixed(level, new ClusterId("0123456789abcdef0123456789abcdef"));
    }

    /** Replaces the key-value store. */
    public void set(long revision, Map<String, String> values) {
        state = state.with(new KeyValues(revision, values, List.of()));
    }

    /** Sends a snapshot to all listeners. */
    public void publish() {
        subscriptions.forEach(Subscription::refresh);
    }

    @Override
    public Subscription subscribe(MetadataListener listener) {
        Subscription snapshots = new ManualSubscription(listener, this::read);
        Subscription subscription =
                new Subscription() {
                    @Override
                    public void refresh() {
                        snapshots.refresh();
                    }

                    @Override
                    public void close() {
                        subscriptions.remove(this);
                    }
                };
        subscriptions.add(subscription);
        return subscription;
    }

    private ControllerState read() {
        if (!hasLeader) {
            throw new ManagementException(ManagementException.Reason.FAILED, "No voter leads");
        }
        return state;
    }

    @Override
    public synchronized boolean change(long seenRevision, Map<String, String> changes) {
        ControllerState.Outcome outcome =
                read().apply(new ChangeKeyValues(++request, seenRevision, changes));
        state = outcome.state();
        return outcome.verdict() == Verdict.CONFIRMED;
    }
}
