package io.waystation.management.security.secrets;

import io.waystation.controller.KeyValues;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.management.core.state.SecretFeature;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reports the features that stay off because their secrets were discarded. Thread-safe. */
public record DiscardedSecretsAlarm(Supplier<KeyValues> shared) implements NodeAlarmSource {

    @Override
    public List<ReplicaAlarm> alarms() {
        List<SecretFeature> features = SecretFeature.discardedIn(shared.get());
        if (features.isEmpty()) {
            return List.of();
        }
        return List.of(
                new ReplicaAlarm(
                        "SECRETS_DISCARDED",
                        "",
                        features.size(),
                        "These features do not work, because their secrets were discarded: "
                                + describe(features)
                                + ". Set them up again. If you no longer need them, dismiss this"
                                + " alarm under Security > Secrets in the console or with"
                                + " 'waystation secrets dismiss'"));
    }

    static String describe(List<SecretFeature> features) {
        return features.stream().map(SecretFeature::label).collect(Collectors.joining(", "));
    }
}
