package io.waystation.management.messaging.retention;

import io.waystation.internal.call.PolicyCalls.Effect;
import io.waystation.internal.call.PolicyCalls.LimitChange;
import io.waystation.internal.call.PolicyCalls.Preview;
import io.waystation.management.Resource;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a policy or a purge deletes at once, in all broker groups.
 *
 * @param topics the number of existing topics that it names
 * @param unread how many of the {@code messages} are unread
 * @param unreadBy the consumer groups that have not read them
 * @param unseenReaders the connected consumer groups for which "until consumed" does not wait,
 *     because they broadcast or have committed no offset
 * @param positions the end of each broker group's log, beyond which a purge deletes nothing
 * @param limits the effective limits of the named topics before and after a change of policies
 * @param deletedIn the topics in which a change of policies deletes the {@code messages}
 * @param refused the topics that are then at their quota, so that their producers are refused
 */
public record RetentionEffect(
        int topics,
        long messages,
        long bytes,
        long unread,
        List<String> unreadBy,
        List<String> unseenReaders,
        Map<String, Long> positions,
        List<LimitChange> limits,
        List<String> deletedIn,
        List<String> refused) {

    /** Adds up the effects of a purge, by broker group. */
    static RetentionEffect ofPurge(Map<String, Effect> effects) {
        return of(effects, List.of());
    }

    /** Adds up the previews of a change of policies, by broker group. */
    static RetentionEffect ofPolicies(Map<String, Preview> previews) {
        Map<String, Effect> effects = new TreeMap<>();
        previews.forEach((group, preview) -> effects.put(group, preview.effect()));
        return of(effects, previews.values());
    }

    private static RetentionEffect of(Map<String, Effect> byGroup, Collection<Preview> previews) {
        Map<String, Long> positions = new TreeMap<>();
        byGroup.forEach((group, effect) -> positions.put(group, effect.position()));
        Collection<Effect> effects = byGroup.values();
        return new RetentionEffect(
                names(effects, Effect::topics).size(),
                effects.stream().mapToLong(Effect::messages).sum(),
                effects.stream().mapToLong(Effect::bytes).sum(),
                effects.stream().mapToLong(Effect::unread).sum(),
                names(effects, Effect::unreadBy),
                names(previews, Preview::unseenReaders),
                positions,
                limitChanges(previews),
                names(previews, Preview::deletedIn),
                names(previews, Preview::refused));
    }

    private static <T> List<String> names(Collection<T> parts, Function<T, List<String>> names) {
        return parts.stream().map(names).flatMap(List::stream).distinct().sorted().toList();
    }

    private static List<LimitChange> limitChanges(Collection<Preview> previews) {
        Map<List<String>, List<LimitChange>> byLimits =
                previews.stream()
                        .flatMap(preview -> preview.limits().stream())
                        .collect(
                                Collectors.groupingBy(
                                        change -> List.of(change.before(), change.after()),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        return byLimits.values().stream()
                .map(equal ->
                        new LimitChange(
                                names(equal, LimitChange::topics),
                                equal.getFirst().before(),
                                equal.getFirst().after()))
                .toList();
    }

    /** Returns this effect without the names of the consumer groups that a user may not see. */
    RetentionEffect restrictedTo(Predicate<Resource> isPermitted) {
        Predicate<String> isVisible = group -> isPermitted.test(Resource.group(group));
        return new RetentionEffect(
                topics,
                messages,
                bytes,
                unread,
                unreadBy.stream().filter(isVisible).toList(),
                unseenReaders.stream().filter(isVisible).toList(),
                positions,
                limits,
                deletedIn,
                refused);
    }

    /** Returns whether an operator must accept this effect. */
    public boolean needsConsent() {
        return messages > 0 || !unseenReaders.isEmpty();
    }

    /** Returns the effect as an English clause. */
    public String describe() {
        return "it would delete %d messages now, %d of them unread".formatted(messages, unread)
                + (unreadBy.isEmpty() ? "" : " by " + String.join(", ", unreadBy))
                + (unseenReaders.isEmpty()
                        ? ""
                        : ", and not wait for " + String.join(", ", unseenReaders));
    }
}
