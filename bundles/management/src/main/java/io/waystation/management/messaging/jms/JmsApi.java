package io.waystation.management.messaging.jms;

import io.waystation.management.Body;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The HTTP routes for JMS. */
public record JmsApi(JmsManagement jms) {

    /** A kind of JMS destination, in the plural form that is used in URL paths. */
    enum Kinds {
        QUEUES(DestinationKind.QUEUE),
        TOPICS(DestinationKind.TOPIC);
        private final DestinationKind kind;

        Kinds(DestinationKind kind) {
            this.kind = kind;
        }
    }

    /**
     * The settings to change.
     *
     * @param reset the numeric settings to remove from the destination, so that the policies apply
     */
    record DestinationSettings(
            @Nullable Long messagesMax,
            @Nullable Long bytesMax,
            @Nullable Long deliveriesMax,
            @Nullable Long redeliveryDelayMs,
            @Nullable String rocketmqTopic,
            @Default("") List<String> reset) {
        Map<String, Object> given() {
            Map<String, Object> given = new HashMap<>();
            given.compute("messagesMax", (_, _) -> messagesMax);
            given.compute("bytesMax", (_, _) -> bytesMax);
            given.compute("deliveriesMax", (_, _) -> deliveriesMax);
            given.compute("redeliveryDelayMs", (_, _) -> redeliveryDelayMs);
            given.compute("rocketmqTopic", (_, _) -> rocketmqTopic);
            for (String name : reset) {
                if (!JmsDestination.NUMERIC_SETTINGS.contains(name)
                        || given.put(name, "") != null) {
                    throw Reason.INVALID.because(
                            "JMS_RESET_UNKNOWN",
                            "Cannot reset {0}: name one of {1} and give it no value",
                            name,
                            JmsDestination.NUMERIC_SETTINGS);
                }
            }
            return given;
        }
    }

    record Affected(long messages) {}

    record Sent(String id) {}

    @Endpoint(
            route = "GET /jms/{kinds}",
            action = "SEE_JMS",
            summary = "Lists the JMS queues or topics")
    List<JmsDestination> list(Kinds kinds) {
        return jms.destinations().stream().filter(each -> each.kind() == kinds.kind).toList();
    }

    @Endpoint(
            route = "GET /jms/{kinds}/{name}",
            action = "SEE_JMS",
            summary = "Returns a destination")
    JmsDestination get(Kinds kinds, String name) {
        return jms.destination(kinds.kind, name);
    }

    @Endpoint(
            route = "GET /jms/{kinds}/{name}/settings",
            action = "SEE_JMS",
            summary = "Lists a destination's effective settings with their sources")
    List<EffectiveSetting> settings(Kinds kinds, String name) {
        return jms.settings(kinds.kind, name);
    }

    @Endpoint(
            route = "GET /jms/{kinds}/{name}/consumers",
            action = "SEE_JMS",
            summary = "Lists up to 1,000 consumers of a destination")
    JmsConsumer.Listing consumers(Kinds kinds, String name) {
        return jms.consumers(kinds.kind, name);
    }

    @Endpoint(
            route = "POST /jms/{kinds}/{name}/messages",
            action = "SEND_JMS_MESSAGE",
            summary = "Sends a text message to a queue, which may be new, or to an existing topic")
    Sent send(Kinds kinds, String name, @Body JmsDraft message) {
        return new Sent(jms.send(kinds.kind, name, message));
    }

    @Endpoint(
            route = "PUT /jms/{kinds}/{name}",
            action = "PUT_JMS_DESTINATION",
            summary = "Creates or configures a destination")
    JmsDestination put(Kinds kinds, String name, @Body DestinationSettings settings) {
        return jms.put(kinds.kind, name, settings.given());
    }

    @Endpoint(
            route = "GET /jms/{kinds}/{name}/link",
            action = "PUT_JMS_DESTINATION",
            summary = "Previews which client users gain access through a link to a RocketMQ topic")
    LinkAccess previewLink(Kinds kinds, String name, String rocketmqTopic) {
        return jms.previewLink(kinds.kind, name, rocketmqTopic);
    }

    @Endpoint(
            route = "DELETE /jms/{kinds}/{name}",
            action = "DELETE_JMS_DESTINATION",
            summary = "Deletes a destination and its messages")
    void delete(Kinds kinds, String name, @Default("false") boolean acceptLoss) {
        jms.delete(kinds.kind, name, acceptLoss);
    }

    @Endpoint(
            route = "GET /jms/{kinds}/{name}/purge",
            action = "PURGE_JMS_MESSAGES",
            summary = "Counts the messages that a purge would delete")
    Affected previewPurge(
            Kinds kinds,
            String name,
            @Default("") String selector,
            @Default("false") boolean temporary) {
        return new Affected(
                jms.transfers()
                        .previewPurge(
                                new JmsTransfers.Selection(kinds.kind, name, selector, temporary)));
    }

    @Endpoint(
            route = "POST /jms/{kinds}/{name}/purge",
            action = "PURGE_JMS_MESSAGES",
            summary = "Deletes waiting messages, which can be undeleted unless permanent is set")
    Affected purge(
            Kinds kinds,
            String name,
            @Default("") String selector,
            @Default("false") boolean temporary,
            @Default("false") boolean permanent,
            @Default("false") boolean acceptLoss) {
        return new Affected(
                jms.transfers()
                        .purge(
                                new JmsTransfers.Selection(kinds.kind, name, selector, temporary),
                                permanent,
                                acceptLoss));
    }

    @Endpoint(
            route = "POST /jms/queues/{name}/move",
            action = "MOVE_JMS_MESSAGES",
            summary = "Moves messages to another queue")
    Affected move(String name, String target, @Default("") String selector) {
        return new Affected(jms.transfers().move(name, target, selector));
    }

    @Endpoint(
            route = "POST /jms/queues/{name}/retry",
            action = "MOVE_JMS_MESSAGES",
            summary = "Returns dead letters to their origin")
    JmsTransfers.Retried retry(String name, @Default("") String selector) {
        return jms.transfers().retry(name, selector);
    }

    @Endpoint(
            route = "POST /jms/{kinds}/{name}/retry-dead-letters",
            action = "MOVE_JMS_MESSAGES",
            summary = "Returns the dead letters that came from a queue or topic to it")
    JmsTransfers.Retried retryInto(Kinds kinds, String name) {
        return jms.transfers().retryInto(kinds.kind, name);
    }
}
