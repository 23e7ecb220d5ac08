package io.waystation.transport.conversion;

import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.features.FeatureState;
import io.waystation.transport.features.FeatureState.Stage;

/**
 * Raises a stored state to {@link FeatureLevel#BASE}. The result is stored in one atomic write and
 * names the former level, from which the other stores complete their conversions. Stateless.
 */
public final class LevelConversion {
    private static final FeatureLevel FIRST_RELEASE = new FeatureLevel(1);

    private LevelConversion() {}

    /** Returns the state of a home of the first release, which stored none. */
    public static FeatureState ofFirstRelease(ClusterId proposed) {
        return new FeatureState(
                Stage.MEMBER, FIRST_RELEASE, proposed, FeatureState.UNKNOWN_CREATION_MS);
    }

    /** Returns the converted state, or the given one if it needs no conversion. */
    public static FeatureState convert(FeatureState stored) {
        if (stored.level().isAtLeast(FeatureLevel.BASE)) {
            return stored;
        }
        // Nodes adopt a finalized level, and this one must not raise a peer that is not upgraded.
        Stage stage = stored.stage() == Stage.FINALIZED ? Stage.MEMBER : stored.stage();
        // At level 1 each node has an id of its own. It later takes that of the controller.
        boolean isConfirmed = stored.isConfirmed() && !stored.level().equals(FIRST_RELEASE);
        return new FeatureState(
                stage,
                FeatureLevel.BASE,
                stored.id(),
                stored.createdMs(),
                isConfirmed,
                stored.level().number());
    }
}
