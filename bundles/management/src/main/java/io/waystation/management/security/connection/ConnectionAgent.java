package io.waystation.management.security.connection;

import io.waystation.internal.access.OpenConnections;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Lists and closes this node's client connections for any console. Runs on every node. Thread-safe.
 */
@Component(
        service = {},
        immediate = true)
public final class ConnectionAgent {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    static final NodeCall<Query, ConnectionPage> LIST =
            new NodeCall<>("connections.list", Query.class, ConnectionPage.class, TIMEOUT)
                    .readOnly();
    static final NodeCall<String, Boolean> DISCONNECT =
            new NodeCall<>("connections.disconnect", String.class, Boolean.class, TIMEOUT);

    /** Asks for the first {@code count} connections that contain every word of the filter. */
    record Query(String filter, ConnectionOrder order, int count) {}

    private final String node;
    private final List<OpenConnections> sources = new CopyOnWriteArrayList<>();

    @Activate
    public ConnectionAgent(@Reference NodeTransport transport, @Reference NodeCalls calls) {
        node = transport.self().value();
        calls.serve(LIST, this::list);
        calls.serve(DISCONNECT, id -> sources.stream().anyMatch(source -> source.disconnect(id)));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addSource(OpenConnections source) {
        sources.add(source);
    }

    public void removeSource(OpenConnections source) {
        sources.remove(source);
    }

    private ConnectionPage list(Query query) {
        List<String> words = List.of(query.filter.toLowerCase(Locale.ROOT).strip().split("\\s+"));
        List<ConnectedClient> matches =
                sources.stream()
                        .flatMap(source -> source.list().stream())
                        .map(open -> ConnectedClient.of(node, open))
                        .filter(client ->
                                query.filter.isBlank()
                                        || words.stream().allMatch(client.searchText()::contains))
                        .toList();
        return new ConnectionPage(
                matches.stream()
                        .sorted(query.order.comparator())
                        .limit(Math.clamp(query.count, 0, Connections.WINDOW_MAX))
                        .toList(),
                matches.size(),
                List.of());
    }
}
