package io.waystation.migration.remote;

import io.waystation.migration.state.Side;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.message.Names;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads the backlog of a topic on one side. The offsets decide: a heartbeat that omits the topic
 * does not show that its group has stopped reading it. Blocks.
 */
record BacklogReader(Survey survey, Side side, String topic) {

    Backlog read() {
        Backlog first = new Backlog(survey.at(side).queues(topic), Map.of(), Set.of());
        if (first.end() == 0) {
            return first;
        }
        Map<String, Map<MessageQueue, Long>> offsets = new TreeMap<>();
        Set<String> unknown = new TreeSet<>();
        for (String group : readers()) {
            offsetsOf(group, first.queues())
                    .ifPresentOrElse(found -> offsets.put(group, found), () -> unknown.add(group));
        }
        if (offsets.values().stream().noneMatch(first::isBeyondEnd)) {
            return new Backlog(first.queues(), offsets, unknown);
        }
        // Either the queue has grown meanwhile, or it has lost its tail and reused the offsets.
        Backlog second = new Backlog(survey.at(side).queues(topic), offsets, unknown);
        offsets.entrySet().stream()
                .filter(each -> second.isBeyondEnd(each.getValue()))
                .forEach(each -> unknown.add(each.getKey()));
        offsets.keySet().removeAll(unknown);
        return new Backlog(second.queues(), offsets, unknown);
    }

    /** Returns the groups that have yet to read whatever arrives in the topic. */
    private Set<String> readers() {
        // A side may lack a group's offsets, as a promoted slave does. That is not drained.
        Set<String> groups = new TreeSet<>(survey.subscribers(topic));
        if (side == Side.ROCKETMQ) {
            Set<String> atSource = survey.at(side).subscribers(topic);
            groups.removeIf(group ->
                    !atSource.contains(group)
                            && !survey.sourceGroups().contains(group)
                            && survey.members(group).isEmpty());
        }
        if (groups.isEmpty() && Names.isRetryTopic(topic)) {
            groups.add(topic.substring(Names.RETRY_PREFIX.length()));
        }
        return groups;
    }

    private Optional<Map<MessageQueue, Long>> offsetsOf(
            String group, Map<MessageQueue, TopicOffset> queues) {
        List<Member> members = survey.members(group);
        if (members.stream().noneMatch(Member::broadcasting)) {
            return Optional.of(survey.at(side).offsets(group, topic, queues.keySet()));
        }
        // Broadcasting consumers keep their offsets to themselves.
        Map<MessageQueue, Long> slowest = new HashMap<>();
        for (Member member : members) {
            Optional<Member.Report> report = survey.report(member);
            if (report.isEmpty()
                    && queues.values().stream().anyMatch(each -> each.messageCount() > 0)) {
                return Optional.empty();
            }
            Map<MessageQueue, Long> own = report.map(Member.Report::offsets).orElse(Map.of());
            queues.keySet()
                    .forEach(queue -> slowest.merge(queue, own.getOrDefault(queue, 0L), Math::min));
        }
        return Optional.of(slowest);
    }
}
