package io.waystation.management.security.connection;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.TreeSet;

/**
 * Lists and closes the cluster's client connections on behalf of one user. Thread-safe; calls
 * block.
 */
public final class Connections {

    public static final Action SEE_CONNECTIONS = Action.of("SEE_CONNECTIONS", Role.VIEWER);
    public static final Action DISCONNECT_CLIENT = Action.of("DISCONNECT_CLIENT", Role.OPERATOR);

    /** How far paging reaches. Each node sends all its rows up to the end of the requested page. */
    public static final int WINDOW_MAX = 5_000;

    public static final int FILTER_CHARS_MAX = 255;

    private final ActionContext context;
    private final NodeCalls calls;
    private final LocalNode self;

    public Connections(ActionContext context, NodeCalls calls, LocalNode self) {
        this.context = context;
        this.calls = calls;
        this.self = self;
    }

    /** Asks all nodes at once, and waits up to 3 s for them. */
    @Endpoint(
            route = "GET /connections",
            action = "SEE_CONNECTIONS",
            summary =
                    "Returns a page of the client connections of all nodes that contain every word"
                            + " of the filter")
    public ConnectionPage list(
            @Default("") String filter,
            @Default("OLDEST") ConnectionOrder order,
            @Default("0") int offset,
            @Default("100") int limit) {
        return context.read(
                SEE_CONNECTIONS,
                () -> {
                    if (offset < 0 || limit < 1 || limit > WINDOW_MAX - offset) {
                        throw Reason.INVALID.because(
                                "CONNECTIONS_PAGE",
                                "A page must lie within the first {0} connections; use a filter or"
                                        + " another order to reach the rest",
                                WINDOW_MAX);
                    }
                    if (filter.length() > FILTER_CHARS_MAX) {
                        throw Reason.INVALID.because(
                                "FILTER_LENGTH",
                                "The filter must have at most {0} characters",
                                FILTER_CHARS_MAX);
                    }
                    return merge(new ConnectionAgent.Query(filter, order, offset + limit), offset);
                });
    }

    private ConnectionPage merge(ConnectionAgent.Query query, int offset) {
        List<ConnectionPage> pages =
                calls.callAll(new TreeSet<>(self.nodeIds()), ConnectionAgent.LIST, query)
                        .map((_, page) -> page, Connections::unknown);
        return new ConnectionPage(
                pages.stream()
                        .flatMap(page -> page.connections().stream())
                        .sorted(query.order().comparator())
                        .limit(query.count())
                        .skip(offset)
                        .toList(),
                pages.stream().mapToInt(ConnectionPage::total).sum(),
                pages.stream().flatMap(page -> page.unknownNodes().stream()).toList());
    }

    private static ConnectionPage unknown(String node, ManagementException cause) {
        // A list changes nothing, so omit the warning that a lost request has.
        return new ConnectionPage(
                List.of(), 0, List.of(new ConnectionPage.UnknownNode(node, reason(cause))));
    }

    /**
     * Closes a connection. Clients usually connect again at once.
     *
     * @throws ManagementException NOT_FOUND if it is already closed; FAILED if its node is
     *     unreachable
     */
    @Endpoint(
            route = "DELETE /connections/{node}/{id}",
            action = "DISCONNECT_CLIENT",
            summary = "Closes a client connection")
    public void disconnect(String node, String id) {
        context.change(
                DISCONNECT_CLIENT,
                new Change(
                        node + "/" + id,
                        context.read(SEE_CONNECTIONS, () -> describe(node, id)),
                        ""),
                () -> {
                    if (!calls.call(node, ConnectionAgent.DISCONNECT, id)) {
                        throw Reason.NOT_FOUND.because(
                                "NO_CONNECTION",
                                "Node {0} has no connection {1}; it may have closed",
                                node,
                                id);
                    }
                });
    }

    /** Names the client for the audit log, where the id alone would soon mean nothing. */
    private String describe(String node, String id) {
        ConnectionAgent.Query query = new ConnectionAgent.Query(id, ConnectionOrder.OLDEST, 1);
        return calls
                .callAll(List.of(node), ConnectionAgent.LIST, query)
                .responses()
                .values()
                .stream()
                .flatMap(page -> page.connections().stream())
                .filter(client -> client.id().equals(id))
                .map(client ->
                        "protocol=%s address=%s user=%s clientId=%s"
                                .formatted(
                                        client.protocol(),
                                        client.address(),
                                        client.user(),
                                        client.clientId()))
                .findAny()
                .orElse("");
    }

    /** Omits the warning about a possible change, which does not apply to a read. */
    private static Text reason(ManagementException failure) {
        return failure.text().code().equals("NODE_CALL_IN_DOUBT")
                ? Text.plain(failure.getMessage().replace("; it may have been applied", ""))
                : failure.text();
    }
}
