package io.waystation.management.messaging.trace;

import io.waystation.management.ActionContext;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.Messages;
import io.waystation.wire.message.Names;

import java.util.List;
import java.util.function.Predicate;

/** Traces messages on behalf of one operator. Thread-safe. */
public final class Traces {
    /** A key is part of a message's properties, whose size is limited to this. */
    private static final int KEY_CHARS_MAX = Short.MAX_VALUE;

    private final ActionContext context;
    private final Cluster cluster;

    public Traces(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /**
     * Traces the message with an id, or the newest messages with a key. A broker group that does
     * not respond is reported as a gap.
     *
     * @param name the topic; for a retry or dead-letter topic, the original message is traced
     * @param id the producer-assigned or broker-assigned id; empty if there is a key
     * @throws ManagementException NOT_FOUND if the topic does not exist
     */
    @Endpoint(
            route = "GET /traces/{name}",
            action = "SEE_MESSAGES",
            summary = "Traces the message of a topic that has an id, or those that have a key")
    public TraceResult trace(String name, @Default("") String id, @Default("") String key) {
        TraceResult all =
                context.on(Resource.topic(name))
                        .read(Messages.SEE_MESSAGES, () -> search(name, id.strip(), key.strip()));
        Predicate<Resource> isPermitted = context.permitted(Messages.SEE_MESSAGES);
        return new TraceResult(
                all.messages().stream().map(trace -> trace.restrictedTo(isPermitted)).toList(),
                all.gaps());
    }

    private TraceResult search(String topic, String id, String key) {
        if (id.isEmpty() == key.isEmpty()) {
            throw Reason.INVALID.because("TRACE_ID_OR_KEY", "Give either a message id or a key");
        }
        if (!isIndexable(id + key)) {
            throw Reason.INVALID.because(
                    "TRACE_KEY_FORMAT",
                    "Give one id or key, without spaces and of at most 32,767 characters");
        }
        String problem = Names.topicProblem(topic);
        if (problem != null) {
            throw new ManagementException(Reason.INVALID, problem);
        }
        TraceSearch search = new TraceSearch(new Masters(cluster.admin()), topic);
        return key.isEmpty() ? search.byId(id) : search.byKey(key);
    }

    static boolean isIndexable(String text) {
        return !text.isEmpty() && text.length() <= KEY_CHARS_MAX && text.indexOf(' ') < 0;
    }

    /**
     * Returns a message's state in each consumer group.
     *
     * @throws ManagementException FAILED if the message may be in a group that does not respond
     */
    @Endpoint(
            route = "GET /messages/{name}/{id}/deliveries",
            action = "SEE_MESSAGES",
            summary = "Lists the delivery state of a message by consumer group")
    public List<Delivery> deliveries(String name, String id) {
        TraceResult result = trace(name, id, "");
        for (TraceResult.Gap gap : result.gaps()) {
            if (result.messages().isEmpty() && gap.kind() == TraceResult.Gap.Kind.UNREACHABLE) {
                throw new ManagementException(Reason.FAILED, gap.message());
            }
        }
        MessageTrace trace =
                result.messages().stream()
                        .findFirst()
                        .orElseThrow(() -> ManagementException.notFound("message", id));
        return trace.groups().stream().map(outcome -> Delivery.of(trace, outcome)).toList();
    }
}
