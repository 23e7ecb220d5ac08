package io.waystation.migration.finish;

import io.waystation.management.core.connect.Requests;
import io.waystation.migration.remote.Backlog;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Names each group that is not known to have consumed a topic on the side that is left. Blocks. */
record BacklogCheck(Survey survey, Side side, Blockers blockers) {

    /** Adds the blockers, and returns the backlogs by topic. */
    Map<String, Backlog> run(Collection<String> topics) {
        Map<String, Backlog> backlogs = new TreeMap<>();
        Requests.map(topics, topic -> Map.entry(topic, survey.backlog(side, topic)))
                .forEach(each -> backlogs.put(each.getKey(), each.getValue()));
        backlogs.forEach(this::check);
        return backlogs;
    }

    private void check(String topic, Backlog backlog) {
        backlog.byGroup().forEach((group, lag) -> add(topic, group, lagging(topic, group, lag)));
        for (String group : backlog.unknown()) {
            add(
                    topic,
                    group,
                    Text.of(
                            "MIGRATION_PROGRESS_UNKNOWN",
                            "What group {0} has consumed of topic {1} at {2} cannot be known. A"
                                    + " broadcasting member does not report its offsets, or an"
                                    + " offset lies beyond the end of its queue",
                            group,
                            topic,
                            side.product()));
        }
    }

    private void add(String topic, String group, Text reason) {
        blockers.add("backlog:" + topic + ":" + group, reason);
    }

    private Text lagging(String topic, String group, long lag) {
        Text remains =
                Text.of(
                        "MIGRATION_BACKLOG_REMAINS",
                        "Unconsumed messages remain at {0}: {1}",
                        side.product(),
                        topic + " (" + group + ": " + lag + ")");
        return cause(topic, group).map(cause -> Text.concat(remains, ". ", cause)).orElse(remains);
    }

    /** Returns why a group may never catch up. */
    private Optional<Text> cause(String topic, String group) {
        if (survey.members(group).isEmpty() && !survey.sourceGroups().contains(group)) {
            return Optional.of(
                    Text.of(
                            "MIGRATION_GROUP_DELETED",
                            "RocketMQ has no such group, but its offsets remain"));
        }
        if (survey.absentGroups(topic).contains(group)) {
            return Optional.of(
                    Text.of(
                            "MIGRATION_GROUP_ABSENT",
                            "No connected member of the group names this topic"));
        }
        return survey.members(group).stream()
                .map(member -> member.subscriptions().getOrDefault(topic, "*"))
                .filter(filter -> !filter.isBlank() && !filter.equals("*"))
                .findAny()
                .map(filter ->
                        Text.of(
                                "MIGRATION_GROUP_FILTERS",
                                "The group has the filter '{0}', and may not commit past"
                                        + " messages that do not match it",
                                filter));
    }
}
