package io.waystation.wire.body;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The response body of QUERY_ASSIGNMENT: the assigned queues and their request mode. */
public final class QueryAssignmentResponse {

    /** A queue id that stands for all queues of a topic. */
    public static final int ALL_QUEUES = -1;

    private static final String FIELD = "messageQueueAssignments";

    private final List<MessageQueue> queues;
    private final boolean pop;

    /**
     * Creates an assignment.
     *
     * @param pop true for POP mode, false for pull mode
     */
    public QueryAssignmentResponse(Collection<MessageQueue> queues, boolean pop) {
        this.queues = new ArrayList<>(queues);
        this.pop = pop;
    }

    /** Encodes a body without an assignment, which makes the member keep its current queues. */
    public static byte[] encodeUnknown() {
        return JsonWriter.object(none -> {});
    }

    public byte[] encode() {
        return JsonWriter.object(out ->
                out.objects(
                        FIELD,
                        queues,
                        (queue, each) ->
                                each.object("messageQueue", queue::write)
                                        .field("mode", pop ? "POP" : "PULL")));
    }

    public List<MessageQueue> queues() {
        return new ArrayList<>(queues);
    }
}
