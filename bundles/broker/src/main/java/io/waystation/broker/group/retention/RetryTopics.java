package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the retry topics of many readers, without building the names of those that cannot exist.
 * Valid during one task.
 */
final class RetryTopics {
    private final GroupView view;
    private final Map<String, TopicSettings> byGroup = new HashMap<>();

    /** Each possible consumer group of a POP retry topic, since names may contain the separator. */
    private final Set<String> popGroups = new HashSet<>();

    private boolean isLoaded;

    RetryTopics(GroupView view) {
        this.view = view;
    }

    /** Visits the retry topics into which a consumer group's messages of a topic may go. */
    void forEach(String topic, String group, Consumer<TopicSettings> visitor) {
        if (!isLoaded) {
            isLoaded = true;
            view.topics().stream().filter(each -> Names.isRetry(each.name())).forEach(this::add);
        }
        visit(byGroup.get(group), visitor);
        if (popGroups.contains(group)) {
            visit(view.topic(Names.popRetryTopic(group, topic)), visitor);
            visit(view.topic(Names.popRetryTopicV2(group, topic)), visitor);
        }
    }

    private void add(TopicSettings retry) {
        String rest = retry.name().substring(Names.retryTopic("").length());
        byGroup.put(rest, retry);
        for (int i = 0; i < rest.length(); i++) {
            if (rest.charAt(i) == '_' || rest.charAt(i) == '+') {
                popGroups.add(rest.substring(0, i));
            }
        }
    }

    private static void visit(@Nullable TopicSettings retry, Consumer<TopicSettings> visitor) {
        if (retry != null) {
            visitor.accept(retry);
        }
    }
}
