package io.waystation.management.quarantine;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.connect.Cluster;
import io.waystation.management.state.LocalBroker;
import io.waystation.spi.WaystationException;
import io.waystation.spi.replication.GroupQuarantines;
import io.waystation.spi.replication.KeptMessage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the replicas of this node had to cut off their logs, for one operator. Messages are named by
 * their number in the tail, and dealt with some at a time: each call says where the next begins.
 * Any thread.
 */
public final class Quarantines {

    public static final Action SEE_QUARANTINE = Action.of("SEE_QUARANTINE", Role.VIEWER);
    public static final Action EXPORT_QUARANTINE = Action.of("EXPORT_QUARANTINE", Role.OPERATOR);
    public static final Action REPUBLISH_QUARANTINE =
            Action.of("REPUBLISH_QUARANTINE", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action REMOVE_QUARANTINE = Action.of("REMOVE_QUARANTINE", Role.OPERATOR);

    private static final int EXPORTED_BYTES_MAX = 4 << 20;

    private final ActionContext context;
    private final Cluster cluster;
    private final LocalBroker broker;

    public Quarantines(ActionContext context, Cluster cluster, LocalBroker broker) {
        this.context = context;
        this.cluster = cluster;
        this.broker = broker;
    }

    @Endpoint(
            route = "GET /quarantine",
            action = "SEE_QUARANTINE",
            summary = "Lists the log tails that this node has quarantined")
    public List<QuarantinedTail> list() {
        return context.read(
                SEE_QUARANTINE,
                () -> ask(service -> service.list().stream().map(QuarantinedTail::of).toList()));
    }

    /**
     * Messages of a tail.
     *
     * @param from number of the first
     * @throws ManagementException NOT_FOUND when there is no such tail
     */
    @Endpoint(
            route = "GET /quarantine/{name}/messages",
            action = "EXPORT_QUARANTINE",
            summary = "Returns a page of messages; continue from 'next' until it is -1")
    public QuarantinedMessages messages(String id, long from) {
        return context.apply(EXPORT_QUARANTINE, change(id, from), () -> read(id, from));
    }

    private QuarantinedMessages read(String id, long from) {
        List<QuarantinedMessage> messages = new ArrayList<>();
        QuarantineScan reading =
                new QuarantineScan(from) {
                    private long bytes;

                    @Override
                    boolean isEnough() {
                        return bytes >= EXPORTED_BYTES_MAX;
                    }

                    @Override
                    void take(long number, KeptMessage message) {
                        bytes += message.message().remaining();
                        messages.add(QuarantinedMessage.of(number, message));
                    }
                };
        return new QuarantinedMessages(walk(id, reading), messages);
    }

    /**
     * Has messages of a tail stored again by the master that their broker group has now, as new
     * messages: those that were sent or committed, and are due. One that is stored already, by the
     * id that its sender gave it, is not stored again.
     *
     * @param from number of the first
     * @param preview only say what would be done
     * @throws ManagementException NOT_FOUND when there is no such tail, FAILED when a message could
     *     not be stored: the same call again goes on there
     */
    @Endpoint(
            route = "POST /quarantine/{name}/republish",
            action = "REPUBLISH_QUARANTINE",
            summary = "Republishes a page of messages; continue from 'next' until it is -1",
            lenient = true)
    public Republished republish(
            String id, @Default("0") long from, @Default("false") boolean preview) {
        return preview
                ? context.preview(REPUBLISH_QUARANTINE, () -> sendAgain(id, from, true))
                : context.apply(
                        REPUBLISH_QUARANTINE, change(id, from), () -> sendAgain(id, from, false));
    }

    /**
     * The same with all messages of a tail.
     *
     * @param progress hears what has become of them so far, and answers whether to go on
     */
    public void republish(String id, boolean preview, Predicate<Republished> progress) {
        Republished soFar = republish(id, 0, preview);
        while (progress.test(soFar) && soFar.next() >= 0) {
            soFar = soFar.and(republish(id, soFar.next(), preview));
        }
    }

    /**
     * Republishes the JMS messages of a tail, from a number on. Unlike RocketMQ messages, one that
     * its sender has sent again is not recognized.
     */
    @Endpoint(
            route = "POST /quarantine/{id}/republish-jms",
            action = "REPUBLISH_QUARANTINE",
            summary = "Republishes up to 500 JMS messages of a quarantined tail")
    public Republished republishJms(
            String id, @Default("0") long from, @Default("false") boolean preview) {
        Supplier<Republished> work =
                () -> {
                    JmsRepublishing republishing =
                            new JmsRepublishing(cluster.admin(), from, preview);
                    if (!ask(service -> service.readJms(id, republishing))) {
                        throw unknown(id);
                    }
                    return republishing.page();
                };
        return preview
                ? context.preview(REPUBLISH_QUARANTINE, work)
                : context.apply(
                        REPUBLISH_QUARANTINE, new Change(id, "", "from JMS message " + from), work);
    }

    private Republished sendAgain(String id, long from, boolean preview) {
        String group = group(id);
        Republishing republishing =
                new Republishing(new Republishing.From(id, group, from), cluster.admin(), preview);
        long next = walk(id, republishing);
        List<Republished.Count> counts = new ArrayList<>(republishing.counts());
        AtomicLong jms = new AtomicLong();
        if (next < 0
                && ask(service -> service.readJms(id, _ -> jms.incrementAndGet() > 0))
                && jms.get() > 0) {
            counts.add(new Republished.Count("JMS", Republished.Result.JMS, jms.get()));
        }
        return new Republished(next, counts);
    }

    private String group(String id) {
        return ask(service -> service.group(id)).orElseThrow(() -> unknown(id)).value();
    }

    /**
     * Deletes a tail for good.
     *
     * @throws ManagementException NOT_FOUND when there is no such tail
     */
    @Endpoint(
            route = "DELETE /quarantine/{name}",
            action = "REMOVE_QUARANTINE",
            summary = "Deletes a quarantined tail permanently",
            lenient = true)
    public void remove(String id) {
        context.change(
                REMOVE_QUARANTINE,
                new Change(id, "", ""),
                () -> {
                    if (!ask(service -> service.remove(id))) {
                        throw unknown(id);
                    }
                });
    }

    private static Change change(String id, long from) {
        return new Change(id, "", "from message " + from);
    }

    private long walk(String id, QuarantineScan walk) {
        if (!ask(service -> service.read(id, walk))) {
            throw unknown(id);
        }
        return walk.next();
    }

    private <T> T ask(Function<GroupQuarantines, T> question) {
        try {
            return question.apply(broker.service(GroupQuarantines.class));
        } catch (WaystationException e) {
            throw new ManagementException(Reason.FAILED, String.valueOf(e.getMessage()), e);
        }
    }

    private static ManagementException unknown(String id) {
        return new ManagementException(
                Reason.NOT_FOUND, "This node has no quarantined tail with the id " + id);
    }
}
