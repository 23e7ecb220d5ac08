package io.waystation.management.messaging.jms;

import io.waystation.management.ActionContext;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.Messages;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** Pages through the messages of JMS queues on behalf of one user. Thread-safe; calls block. */
public final class JmsBrowser {
    /** The most bytes of each body that a page can have. */
    public static final int PREVIEW_BYTES_MAX = 96 << 10;

    private static final int PAGE_SIZE = 100;
    private static final String FIRST_SCHEDULED = "0@0";

    private final ActionContext context;
    private final JmsManagement destinations;
    private final JmsCalls broker;

    public JmsBrowser(ActionContext context, Cluster cluster, JmsManagement destinations) {
        this.context = context;
        this.destinations = destinations;
        broker = new JmsCalls(cluster);
    }

    /**
     * Returns up to 100 messages of a queue. The scheduled ones come last.
     *
     * @param cursor the cursor from the previous page; empty for the first page
     */
    @Endpoint(
            route = "GET /jms/queues/{name}/messages",
            action = "SEE_MESSAGES",
            summary = "Returns a page of a queue")
    public JmsMessage.Page browse(
            String queue,
            @Default("") String selector,
            @Default("") String cursor,
            @Default("1024") int previewBytes) {
        return read(Resource.destination(queue), new Query(queue, selector, cursor, previewBytes));
    }

    /**
     * Returns a page of the dead letters that came from a destination. The user needs no right to
     * the dead-letter queue, which several teams may share.
     */
    @Endpoint(
            route = "GET /jms/dead-letters/{name}",
            action = "SEE_MESSAGES",
            summary = "Returns a page of the dead letters that came from a queue or topic")
    public JmsMessage.Page deadLetters(
            String origin,
            @Default("QUEUE") DestinationKind kind,
            @Default("") String cursor,
            @Default("1024") int previewBytes) {
        DeadLetterSource source = DeadLetterSource.of(destinations, kind, origin);
        Query query = new Query(source.queue(), source.selector(), cursor, previewBytes);
        return source.ifCreated(
                () -> read(Resource.destination(origin), query),
                new JmsMessage.Page(List.of(), ""));
    }

    private record Query(String queue, String selector, String cursor, int previewBytes) {}

    private JmsMessage.Page read(Resource owner, Query query) {
        Predicate<Resource> bodies =
                context.bodies(
                        owner,
                        JmsManagement.change(
                                DestinationKind.QUEUE, query.queue, "selector=" + query.selector));
        return context.on(owner).read(Messages.SEE_MESSAGES, () -> page(query, bodies));
    }

    private JmsMessage.Page page(Query query, Predicate<Resource> bodies) {
        checkPreview(query.previewBytes);
        JmsFields request =
                JmsCalls.request(DestinationKind.QUEUE, query.queue)
                        .with(JmsField.SELECTOR, query.selector);
        String next = query.cursor;
        List<JmsFields> items = new ArrayList<>();
        do {
            int at = next.indexOf('@');
            request.with(
                            JmsField.CURSOR,
                            next.isEmpty()
                                    ? 0
                                    : JmsManagement.number(
                                            "cursor", at < 0 ? next : next.substring(0, at)))
                    .with(
                            JmsField.DELIVERY_TIME,
                            at < 0 ? null : JmsManagement.number("cursor", next.substring(at + 1)))
                    .with(JmsField.COUNT, PAGE_SIZE - items.size());
            JmsFields page = broker.call(JmsCommand.BROWSE, request);
            items.addAll(page.get(JmsField.ITEMS));
            next = cursorOf(page);
        } while (!next.isEmpty()
                && (items.isEmpty() || (next.equals(FIRST_SCHEDULED) && items.size() < PAGE_SIZE)));
        return new JmsMessage.Page(
                items.stream()
                        .map(item -> JmsMessage.of(item, bodies, query.previewBytes))
                        .toList(),
                next);
    }

    static void checkPreview(int previewBytes) {
        if (previewBytes < 0 || previewBytes > PREVIEW_BYTES_MAX) {
            throw Reason.INVALID
                    .because(
                            "PREVIEW_BYTES",
                            "The preview must have 0 to {0} bytes",
                            PREVIEW_BYTES_MAX)
                    .at("previewBytes");
        }
    }

    /** Among scheduled messages, a cursor also has a due time. */
    private static String cursorOf(JmsFields page) {
        return Objects.toString(page.find(JmsField.CURSOR), "")
                + (page.has(JmsField.DELIVERY_TIME) ? "@" + page.get(JmsField.DELIVERY_TIME) : "");
    }
}
