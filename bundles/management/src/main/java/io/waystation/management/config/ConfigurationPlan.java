package io.waystation.management.config;

import io.waystation.management.config.ConfigurationRevision.Difference;

import java.util.List;

/**
 * A change of the configuration document before it is made.
 *
 * @param seenRevision of which it is a change
 * @param changes none: it is like that already
 * @param effects what will happen, a sentence each
 */
public record ConfigurationPlan(long seenRevision, List<Difference> changes, List<String> effects) {

    public ConfigurationPlan {
        changes = List.copyOf(changes);
        effects = List.copyOf(effects);
    }
}
