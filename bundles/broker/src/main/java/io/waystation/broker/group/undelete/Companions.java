package io.waystation.broker.group.undelete;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.Names;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Finds the topics that were deleted as part of another deletion: a topic's POP retry topics, and
 * the retry and dead-letter topics that {@code mqadmin} deletes after their consumer group.
 */
final class Companions {

    private static final long DISTANCE_MS_MAX = TimeUnit.MINUTES.toMillis(1);

    private Companions() {}

    /**
     * Returns each deletion that is no companion, followed by its companions, by its id.
     *
     * @param deletions the deletions in log order
     */
    static Map<Long, List<Deletion>> group(List<Deletion> deletions) {
        Map<Long, List<Deletion>> families = new TreeMap<>();
        Map<String, List<Deletion>> owners = new HashMap<>();
        for (Deletion deletion : deletions) {
            if (deletion.subject() instanceof Deletion.OfPurge) {
                families.put(deletion.id(), List.of(deletion));
                continue;
            }
            String name = deletion.subject().name();
            boolean isGroup = deletion.subject() instanceof Deletion.OfGroup;
            List<Deletion> owner =
                    isGroup
                            ? null
                            : owners.get(
                                    Names.isPopRetryV2(name)
                                            ? name.substring(name.indexOf('+'))
                                            : name);
            if (owner != null && deletion.timeMs() - owner.getFirst().timeMs() <= DISTANCE_MS_MAX) {
                owner.add(deletion);
                continue;
            }
            List<Deletion> family = new ArrayList<>(List.of(deletion));
            families.put(deletion.id(), family);
            if (isGroup) {
                owners.put(Names.retryTopic(name), family);
                owners.put(Names.deadLetterTopic(name), family);
            } else {
                owners.put("+" + name, family);
            }
        }
        return families;
    }
}
