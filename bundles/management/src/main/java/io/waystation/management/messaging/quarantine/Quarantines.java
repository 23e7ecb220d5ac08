package io.waystation.management.messaging.quarantine;

import io.waystation.client.LossConsent;
import io.waystation.client.UnreadMessages;
import io.waystation.internal.replication.KeptTail;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.messaging.quarantine.QuarantineAgent.Page;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Manages the quarantines of all nodes on behalf of one operator. A node's quarantine keeps data
 * that was taken out of use: truncated log tails and replaced stores. An entry is named {@code
 * ID@NODE}, or just {@code ID} on its own node. Its messages are numbered and processed in pages,
 * and each call returns the number at which the next page starts. Thread-safe.
 */
public final class Quarantines {

    public static final Action SEE_QUARANTINE = Action.of("SEE_QUARANTINE", Role.VIEWER);
    public static final Action EXPORT_QUARANTINE =
            Action.of("EXPORT_QUARANTINE", Role.OPERATOR).revealingBodies();
    public static final Action REPUBLISH_QUARANTINE =
            Action.of("REPUBLISH_QUARANTINE", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action REMOVE_QUARANTINE = Action.of("REMOVE_QUARANTINE", Role.OPERATOR);

    private static final char AT_NODE = '@';

    private final ActionContext context;
    private final QuarantineAgent local;
    private final NodeCalls calls;
    private final LocalNode self;

    /**
     * The quarantine entries of all nodes that responded. This node's entries come first.
     *
     * @param missingNodes the nodes whose quarantine could not be listed; each element holds the
     *     node's name and the reason
     */
    public record Overview(List<QuarantinedTail> entries, List<Text> missingNodes) {}

    public Quarantines(
            ActionContext context, QuarantineAgent local, NodeCalls calls, LocalNode self) {
        this.context = context;
        this.local = local;
        this.calls = calls;
        this.self = self;
    }

    @Endpoint(
            route = "GET /quarantine",
            action = "SEE_QUARANTINE",
            summary = "Lists the quarantined log tails and stores of all nodes that respond")
    public List<QuarantinedTail> list() {
        return overview().entries;
    }

    @Endpoint(
            route = "GET /quarantine-overview",
            action = "SEE_QUARANTINE",
            summary = "Returns the quarantine entries, and the nodes whose quarantine is unknown")
    public Overview overview() {
        return context.read(
                SEE_QUARANTINE,
                () -> {
                    List<String> all =
                            Stream.concat(Stream.of(local.node()), self.nodeIds().stream().sorted())
                                    .distinct()
                                    .toList();
                    List<QuarantinedTail> entries = new ArrayList<>();
                    List<Text> missing = new ArrayList<>();
                    for (Overview part : Requests.map(all, this::overviewOf)) {
                        entries.addAll(part.entries);
                        missing.addAll(part.missingNodes);
                    }
                    return new Overview(entries, missing);
                });
    }

    private Overview overviewOf(String node) {
        boolean isLocal = node.equals(local.node());
        try {
            List<QuarantinedTail> entries =
                    (isLocal ? local.list() : calls.call(node, QuarantineAgent.LIST, "")).entries();
            // Append the node name to each id, except for this node's truncated tails. Nodes number
            // their quarantined stores independently, so an unqualified id could select another
            // node's store.
            return new Overview(
                    entries.stream()
                            .map(entry ->
                                    isLocal && entry.cause().equals(KeptTail.TRUNCATED)
                                            ? entry
                                            : entry.withId(entry.id() + AT_NODE + node))
                            .toList(),
                    List.of());
        } catch (ManagementException e) {
            return new Overview(List.of(), List.of(Text.concat(node, ": ", Text.of(e))));
        }
    }

    /**
     * Returns one page of the messages in a quarantine entry.
     *
     * @param from the index of the page's first message within the entry
     * @throws ManagementException NOT_FOUND if there is no such entry
     */
    @Endpoint(
            route = "GET /quarantine/{name}/messages",
            action = "EXPORT_QUARANTINE",
            summary = "Returns a page of messages; continue from 'next' until it is -1")
    public QuarantinedMessages messages(String id, long from) {
        return context.apply(
                EXPORT_QUARANTINE,
                change(id, from),
                () ->
                        onNode(
                                id,
                                QuarantineAgent.READ,
                                local::read,
                                bare -> new Page(bare, from, false)));
    }

    /**
     * Republishes one page of the messages in a quarantine entry as new messages, through their
     * broker group's current master. Sent and committed messages are republished if their delivery
     * time has been reached. So are retries, dead letters and the half messages of open
     * transactions. A message is skipped if one with the same producer-assigned id is already
     * stored.
     *
     * @param from the index of the page's first message within the entry
     * @param preview whether to only report what would be done
     * @throws ManagementException NOT_FOUND if there is no such entry, FAILED if a message could
     *     not be stored; repeating the call resumes at that message
     */
    @Endpoint(
            route = "POST /quarantine/{name}/republish",
            action = "REPUBLISH_QUARANTINE",
            summary = "Republishes a page of messages; continue from 'next' until it is -1")
    public Republished republish(
            String id, @Default("0") long from, @Default("false") boolean preview) {
        Supplier<Republished> work =
                () ->
                        onNode(
                                id,
                                QuarantineAgent.REPUBLISH,
                                local::republish,
                                bare -> new Page(bare, from, preview));
        return preview
                ? context.preview(REPUBLISH_QUARANTINE, work)
                : context.apply(REPUBLISH_QUARANTINE, change(id, from), work);
    }

    /**
     * Republishes all messages of a quarantine entry, page by page.
     *
     * @param progress receives the cumulative result after each page, and returns whether to
     *     continue
     */
    public void republish(String id, boolean preview, Predicate<Republished> progress) {
        Republished soFar = republish(id, 0, preview);
        while (progress.test(soFar) && soFar.next() >= 0) {
            soFar = soFar.and(republish(id, soFar.next(), preview));
        }
    }

    /**
     * Republishes one page of the JMS messages in a quarantine entry, starting at the given message
     * index. A message that the producer has already resent is duplicated, because JMS messages
     * lack the duplicate check that RocketMQ messages have.
     */
    @Endpoint(
            route = "POST /quarantine/{id}/republish-jms",
            action = "REPUBLISH_QUARANTINE",
            summary = "Republishes up to 500 JMS messages of a quarantined tail")
    public Republished republishJms(
            String id, @Default("0") long from, @Default("false") boolean preview) {
        Supplier<Republished> work =
                () ->
                        onNode(
                                id,
                                QuarantineAgent.REPUBLISH_JMS,
                                local::republishJms,
                                bare -> new Page(bare, from, preview));
        return preview
                ? context.preview(REPUBLISH_QUARANTINE, work)
                : context.apply(
                        REPUBLISH_QUARANTINE, new Change(id, "", "from JMS message " + from), work);
    }

    /**
     * Deletes a quarantine entry permanently.
     *
     * @throws ManagementException NOT_FOUND if there is no such entry
     */
    @Endpoint(
            route = "DELETE /quarantine/{name}",
            action = "REMOVE_QUARANTINE",
            summary = "Deletes a quarantined tail or store permanently")
    public void remove(String id, @Default("false") boolean acceptLoss) {
        context.change(
                REMOVE_QUARANTINE,
                new Change(id, "", ""),
                () -> {
                    LossConsent.of(acceptLoss).require(() -> UnreadMessages.of(id, messagesIn(id)));
                    onNode(id, QuarantineAgent.REMOVE, local::remove, bare -> bare);
                });
    }

    /** Returns -1 if the number is unknown, and 0 if there is no such entry. */
    private long messagesIn(String id) {
        String bareId = id.split(String.valueOf(AT_NODE), 2)[0];
        return onNode(id, QuarantineAgent.LIST, _ -> local.list(), _ -> "").entries().stream()
                .filter(entry -> entry.id().equals(bareId))
                .mapToLong(QuarantinedTail::messages)
                .sum();
    }

    private static Change change(String id, long from) {
        return new Change(id, "", "from message " + from);
    }

    /**
     * Runs a request on the node named in the entry id, or on this node if the id names none. A
     * local request calls the handler directly, so the size limit for messages between nodes does
     * not apply.
     */
    private <Q, R> R onNode(
            String id, NodeCall<Q, R> call, Function<Q, R> handler, Function<String, Q> request) {
        int at = id.indexOf(AT_NODE);
        String node = at < 0 ? local.node() : id.substring(at + 1);
        Q body = request.apply(at < 0 ? id : id.substring(0, at));
        return node.equals(local.node()) ? handler.apply(body) : calls.call(node, call, body);
    }
}
