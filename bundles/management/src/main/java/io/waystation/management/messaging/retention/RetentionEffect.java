package io.waystation.management.messaging.retention;

import io.waystation.management.Resource;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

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

    /**
     * The limits that some topics share, as in {@code age=30d size=unlimited}. They may stay equal.
     *
     * @param topics their names, or the pattern if no topic matches it
     */
    public record LimitChange(List<String> topics, String before, String after) {}

    /** Adds up the responses of the masters, by broker group. */
    static RetentionEffect of(Map<String, Map<String, String>> responses) {
        Function<String, Stream<String>> texts =
                field ->
                        responses.values().stream()
                                .flatMap(fields -> Stream.ofNullable(fields.get(field)));
        ToLongFunction<String> sum = field -> texts.apply(field).mapToLong(Long::parseLong).sum();
        Function<String, List<String>> names =
                field ->
                        texts.apply(field)
                                .flatMap(text -> Stream.of(text.split(" ")))
                                .filter(name -> !name.isEmpty())
                                .distinct()
                                .sorted()
                                .toList();
        Map<String, Long> positions = new TreeMap<>();
        responses.forEach(
                (group, fields) -> positions.put(group, Long.valueOf(fields.get("position"))));
        return new RetentionEffect(
                names.apply("topics").size(),
                sum.applyAsLong("messages"),
                sum.applyAsLong("bytes"),
                sum.applyAsLong("unread"),
                names.apply("unreadBy"),
                names.apply("unseenReaders"),
                positions,
                limitChanges(responses.values()),
                names.apply("deletedIn"),
                names.apply("refused"));
    }

    private static List<LimitChange> limitChanges(Collection<Map<String, String>> responses) {
        Map<List<String>, Set<String>> topics = new LinkedHashMap<>();
        for (Map<String, String> fields : responses) {
            for (int i = 0; fields.containsKey("limits." + i); i++) {
                String[] row = fields.getOrDefault("limits." + i, "").split("\t", -1);
                topics.computeIfAbsent(List.of(row[0], row[1]), _ -> new TreeSet<>())
                        .addAll(List.of(row[2].split(" ", -1)));
            }
        }
        return topics.entrySet().stream()
                .map(each ->
                        new LimitChange(
                                List.copyOf(each.getValue()),
                                each.getKey().getFirst(),
                                each.getKey().getLast()))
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
