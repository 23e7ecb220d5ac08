package io.waystation.management.messaging;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Topic;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The HTTP routes for topics. */
public record TopicsApi(Topics topics) {

    @Endpoint(
            route = "GET /topics",
            action = "SEE_TOPICS",
            summary = "Lists the topics; 'system' adds system, retry and dead-letter topics")
    List<Topic> list(@Default("false") boolean system) {
        return topics.list(system);
    }

    @Endpoint(route = "GET /topics/{name}", action = "SEE_TOPICS", summary = "Returns a topic")
    Topic get(String name) {
        return topics.find(name).orElseThrow(() -> Rejection.UNKNOWN_TOPIC.exception(name));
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
            summary = "Creates a topic in broker groups (default: all except weaker ones)",
            lenient = true)
    Topic create(
            @Default("") String name, @Default("8") int queues, @Default("") Set<String> groups) {
        Topic topic = new Topic(name, queues, queues, true, true, false, false);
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
            @Nullable Integer duplicateWindowSeconds) {
        Topic seen = get(name);
        Topic wanted =
                new Topic(
                        name,
                        Objects.requireNonNullElse(readQueues, seen.readQueues()),
                        Objects.requireNonNullElse(writeQueues, seen.writeQueues()),
                        Objects.requireNonNullElse(readable, seen.readable()),
                        Objects.requireNonNullElse(writable, seen.writable()),
                        Objects.requireNonNullElse(ordered, seen.ordered()),
                        seen.localFirst(),
                        Objects.requireNonNullElse(
                                duplicateWindowSeconds, seen.duplicateWindowSeconds()));
        topics.change(seen, wanted);
        return wanted;
    }

    @Endpoint(
            route = "DELETE /topics/{name}",
            action = "DELETE_TOPIC",
            summary = "Deletes a topic and its messages",
            lenient = true)
    void delete(String name) {
        topics.delete(name);
    }

    @Endpoint(
            route = "POST /topics/{name}/local-first",
            action = "CHANGE_LOCAL_FIRST",
            summary = "Sets whether clients prefer their own zone for a topic",
            lenient = true)
    Topic localFirst(String name, boolean on) {
        return topics.localFirst(name, on);
    }

    @Endpoint(
            route = "GET /zone-traffic",
            action = "SEE_TOPICS",
            summary = "Returns the last hour's traffic of local-first topics by zone")
    List<ZoneTraffic> zoneTraffic() {
        return topics.zoneTraffic();
    }

    @Endpoint(
            route = "GET /spread",
            action = "SEE_TOPICS",
            summary =
                    "Previews assigning all topics to broker groups (default: all except weaker"
                            + " ones)")
    List<TopicMove> previewSpreadAll(@Default("") Set<String> groups) {
        return topics.previewSpread(groups);
    }

    @Endpoint(
            route = "GET /topics/{name}/spread",
            action = "SEE_TOPICS",
            summary =
                    "Previews assigning a topic to broker groups (default: all except weaker ones)")
    List<TopicMove> previewSpread(String name, @Default("") Set<String> groups) {
        return topics.previewSpread(name, groups);
    }

    @Endpoint(
            route = "POST /topics/{name}/spread",
            action = "CHANGE_TOPIC",
            summary = "Assigns a topic to broker groups, and removes it elsewhere once consumed",
            lenient = true)
    List<TopicMove> spread(String name, @Default("") Set<String> groups) {
        return topics.spread(name, groups);
    }
}
