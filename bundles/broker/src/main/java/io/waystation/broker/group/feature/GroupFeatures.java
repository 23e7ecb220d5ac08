package io.waystation.broker.group.feature;

import io.waystation.broker.group.command.Refusal;

/**
 * A composite feature that forwards each call to several features, always in the same order.
 * Forwarding allocates no memory. Confined to the group's executor.
 */
public final class GroupFeatures implements GroupFeature {
    private final GroupFeature[] features;

    public GroupFeatures(GroupFeature... features) {
        this.features = features.clone();
    }

    @Override
    public void start() {
        for (GroupFeature feature : features) {
            feature.start();
        }
    }

    @Override
    public void stop(Refusal refusal) {
        for (GroupFeature feature : features) {
            feature.stop(refusal);
        }
    }

    @Override
    public void refuseWaiting(Refusal refusal) {
        for (GroupFeature feature : features) {
            feature.refuseWaiting(refusal);
        }
    }

    @Override
    public void arrived(long queue) {
        for (GroupFeature feature : features) {
            feature.arrived(queue);
        }
    }

    @Override
    public void applied() {
        for (GroupFeature feature : features) {
            feature.applied();
        }
    }

    @Override
    public void tick() {
        for (GroupFeature feature : features) {
            feature.tick();
        }
    }
}
