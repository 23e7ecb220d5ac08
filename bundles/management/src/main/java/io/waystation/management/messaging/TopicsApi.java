package io.waystation.management.messaging;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Topic;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The HTTP routes for topics. */
public record TopicsApi(Topics topics) {

    @Endpoint(route = "GET /topics/{name}", action = "SEE_TOPICS", summary = "Returns a topic")
    Topic get(String name) {
        return topics.get(name);
    }

    @Endpoint(
            route = "GET /topics/{name}/load",
            action = "SEE_TOPICS",
            summary = "Returns a topic's message count and rate")
    Optional<Load> load(String name) {
        return Optional.ofNullable(topics.loads(List.of(name)).get(name));
    }

    @Endpoint(
            route = "POST /topics",
            action = "CREATE_TOPIC",
            summary = "Creates a topic in broker groups (default: all except weaker ones)")
    Topic create(
            @Default("") String name,
            @Default("8") int queues,
            @Default("") Set<String> groups,
            @Default("false") boolean priority) {
        Topic topic = new Topic(name, queues, queues, true, true, false, false, 0, priority);
        topics.create(topic, groups);
        return topic;
    }

    @Endpoint(
            route = "GET /topics/{name}/hidden-messages",
            action = "SEE_TOPICS",
            summary =
                    "Counts the messages that consumers cannot reach, now or with the given"
                            + " settings")
    HiddenMessages hiddenMessages(
            String name, @Nullable Integer readQueues, @Nullable Boolean readable) {
        Topic now = get(name);
        if (readQueues == null && readable == null) {
            return topics.hidden(name);
        }
        return topics.previewChange(
                name,
                Objects.requireNonNullElse(readQueues, now.readQueues()),
                Objects.requireNonNullElse(readable, now.readable()));
    }

    @Endpoint(
            route = "POST /topics/{name}",
            action = "CHANGE_TOPIC",
            summary = "Changes a topic; omitted fields keep their values")
    Topic change(
            String name,
            @Nullable Integer readQueues,
            @Nullable Integer writeQueues,
            @Nullable Boolean readable,
            @Nullable Boolean writable,
            @Nullable Boolean ordered,
            @Nullable Integer duplicateWindowSeconds,
            @Nullable Boolean priority,
            @Default("false") boolean acceptLoss) {
        return topics.change(
                name,
                own ->
                        new Topic(
                                name,
                                Objects.requireNonNullElse(readQueues, own.readQueues()),
                                Objects.requireNonNullElse(writeQueues, own.writeQueues()),
                                Objects.requireNonNullElse(readable, own.readable()),
                                Objects.requireNonNullElse(writable, own.writable()),
                                Objects.requireNonNullElse(ordered, own.ordered()),
                                own.localFirst(),
                                Objects.requireNonNullElse(
                                        duplicateWindowSeconds, own.duplicateWindowSeconds()),
                                Objects.requireNonNullElse(priority, own.priority())),
                acceptLoss);
    }
}
