package io.waystation.management.messaging.undelete;

import io.waystation.internal.call.DeletedObject;
import io.waystation.internal.call.DeletedObject.Kind;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.cluster.Polling;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.jms.JmsCalls;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Lists and undoes deletions on behalf of one operator. Thread-safe; calls block. An undelete
 * throws a {@link ManagementException} (FAILED) if a broker group that could have a part has no
 * master.
 */
public final class DeletedObjects {

    public static final Action SEE_DELETED = Action.of("SEE_DELETED", Role.VIEWER).byName();
    public static final Action UNDELETE = Action.of("UNDELETE", Role.OPERATOR).byName();

    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(10);

    private final ActionContext context;
    private final DeletionSource brokers;
    private final DeletionSource jms;

    /** How long a deletion made now could be undone; 0 if it would be final. */
    public record UndoWindow(long windowMs) {}

    public DeletedObjects(ActionContext context, Cluster cluster) {
        this.context = context;
        brokers = new BrokerDeletions(cluster);
        jms = new JmsDeletions(new JmsCalls(cluster));
    }

    @Endpoint(
            route = "GET /deleted/{kind}",
            action = "SEE_DELETED",
            summary = "Lists the deletions that can be undone, newest first")
    public List<DeletedObject> list(Kind kind) {
        return context.list(
                SEE_DELETED, each -> resource(kind, each.name()), () -> newestFirst(kind).toList());
    }

    @Endpoint(
            route = "GET /deleted/{kind}/window",
            action = "SEE_DELETED",
            summary =
                    "Returns how long a deletion or purge made now could be undone; 0 if it is"
                            + " final")
    public UndoWindow window(Kind kind, @Default("false") boolean purge) {
        return context.filtered()
                .read(SEE_DELETED, () -> new UndoWindow(source(kind).windowMs(purge)));
    }

    /**
     * Undoes a deletion, and waits up to ten seconds for the result. If that is still {@code
     * RESTORING}, the brokers finish the work in the background.
     *
     * @param id the deletion; empty for the newest one of the name
     * @throws ManagementException NOT_FOUND if there is no such deletion
     */
    @Endpoint(
            route = "POST /deleted/{kind}/undelete",
            action = "UNDELETE",
            summary = "Undoes the newest deletion of a name, or the one with the given id")
    public DeletedObject undelete(Kind kind, String name, @Default("") String id) {
        return context.on(resource(kind, name))
                .apply(
                        UNDELETE,
                        new Change(name, "", (kind + " " + id).strip()),
                        () -> {
                            source(kind).requireComplete();
                            DeletedObject deleted = find(kind, name, id);
                            source(kind).undelete(deleted);
                            return Polling.until(
                                            () -> remainderOf(deleted), Optional::isEmpty, WAIT_NS)
                                    .orElseGet(deleted::restored);
                        });
    }

    private DeletedObject find(Kind kind, String name, String id) {
        return newestFirst(kind)
                .filter(each -> each.name().equals(name) && (id.isEmpty() || each.id().equals(id)))
                .findFirst()
                .orElseThrow(() ->
                        Reason.NOT_FOUND.because(
                                "NO_DELETION",
                                "There is no such deletion of {0} that can be undone",
                                name));
    }

    private Optional<DeletedObject> remainderOf(DeletedObject deleted) {
        return newestFirst(deleted.kind())
                .filter(each -> !Collections.disjoint(each.partIds(), deleted.partIds()))
                .findFirst();
    }

    private Stream<DeletedObject> newestFirst(Kind kind) {
        return source(kind).list().reversed().stream().filter(each -> each.kind() == kind);
    }

    private static Resource resource(Kind kind, String name) {
        return switch (kind) {
            case TOPIC -> Resource.topic(name);
            case GROUP -> Resource.group(name);
            case JMS_QUEUE, JMS_TOPIC -> Resource.destination(name);
            // Its name does not tell where that of its topic ends.
            case JMS_SUBSCRIPTION -> Resource.CLUSTER;
        };
    }

    private DeletionSource source(Kind kind) {
        return switch (kind) {
            case TOPIC, GROUP -> brokers;
            case JMS_QUEUE, JMS_TOPIC, JMS_SUBSCRIPTION -> jms;
        };
    }
}
