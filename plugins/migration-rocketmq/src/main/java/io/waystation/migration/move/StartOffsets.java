package io.waystation.migration.move;

import io.waystation.management.core.connect.Requests;
import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Member;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Side;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Gives consumer groups an offset in this cluster's queues. Without one, a consumer may start at
 * the end. Idempotent.
 */
public record StartOffsets(Survey survey) {

    /** Covers every group that either side knows to consume one of the topics. */
    public void create(Collection<String> topics) {
        List<Integer> _ = Requests.map(topics, topic -> create(topic, survey.subscribers(topic)));
    }

    /**
     * Covers topics that are already switched, except for groups that were deleted at RocketMQ.
     * Release 1.0.0 skipped the groups whose heartbeats omit the topic.
     */
    void repair(Collection<String> topics) {
        List<Integer> _ = Requests.map(topics, topic -> create(topic, definedAtSource(topic)));
    }

    private List<String> definedAtSource(String topic) {
        return survey.at(Side.ROCKETMQ).subscribers(topic).stream()
                .filter(survey.sourceGroups()::contains)
                .toList();
    }

    /** Returns the number of offsets that were missing. */
    private int create(String topic, Collection<String> groups) {
        Brokers own = survey.at(Side.WAYSTATION);
        Map<MessageQueue, TopicOffset> queues = own.queues(topic);
        int created = 0;
        for (String group : groups) {
            if (survey.members(group).stream().anyMatch(Member::broadcasting)) {
                continue;
            }
            for (Map.Entry<MessageQueue, TopicOffset> queue : queues.entrySet()) {
                if (own.offset(group, queue.getKey()).isEmpty()) {
                    own.call(
                                    queue.getKey(),
                                    RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                                            .add("consumerGroup", group)
                                            .add("commitOffset", queue.getValue().minOffset()))
                            .checked();
                    created++;
                }
            }
        }
        return created;
    }
}
