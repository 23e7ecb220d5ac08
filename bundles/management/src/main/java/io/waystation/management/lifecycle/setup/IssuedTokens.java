package io.waystation.management.lifecycle.setup;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.auth.ApiTokenStore;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.StoredDocument;
import io.waystation.spi.cluster.ClusterId;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The cluster's record of its expiring join tokens. It holds no key: each is derived from a salt
 * and the cluster secret. Thread-safe; changes throw FAILED without a controller leader.
 */
public record IssuedTokens(KeyValueCache store, NodeTransport transport) {
    static final StoredDocument<Entries> STORED =
            new StoredDocument<>(DocumentType.JOIN_TOKENS, Entries.class);

    /**
     * The stored document.
     *
     * @param cluster the id of the cluster, which a restore changes
     */
    record Entries(String cluster, List<Entry> entries) {}

    /**
     * A token.
     *
     * @param machine identifies the machine that has used it, from feature level 7; may be empty
     */
    record Entry(
            JoinTokens.Summary token,
            String salt,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String machine) {
        Entry {
            machine = Objects.requireNonNullElse(machine, "");
        }

        /** Only the first machine may repeat its join. If it is unknown, its name identifies it. */
        boolean admits(Ticket.Request request) {
            return machine.isEmpty()
                    ? token.lastUsedBy().isEmpty() || token.lastUsedBy().equals(request.node())
                    : machine.equals(request.machine());
        }

        boolean hasId(String id) {
            return token.id().equals(id);
        }

        String key(String clusterSecret) {
            return Ticket.mac(salt, "join token", clusterSecret);
        }

        Entry usedBy(String node, String user) {
            return new Entry(
                    new JoinTokens.Summary(
                            token.id(),
                            token.createdBy(),
                            token.createdMs(),
                            token.expiresMs(),
                            node),
                    salt,
                    user);
        }
    }

    /** Returns the valid tokens in this node's image, oldest first. */
    List<Entry> valid() {
        return valid(store.current());
    }

    private List<Entry> valid(KeyValues values) {
        long nowMs = transport.clock().wallMs();
        return STORED.read(values).filter(stored -> stored.cluster().equals(clusterId())).stream()
                .flatMap(stored -> stored.entries().stream())
                .filter(entry -> nowMs < entry.token().expiresMs())
                .filter(entry ->
                        !ApiTokenStore.isRemoved(entry.token().createdBy(), values.values()))
                .toList();
    }

    /** Edits the valid tokens by compare-and-set, and drops the others. */
    void change(Consumer<List<Entry>> edit) {
        store.change(values -> {
            List<Entry> entries = new ArrayList<>(valid(values));
            edit.accept(entries);
            return STORED.changes(new Entries(clusterId(), entries));
        });
    }

    String clusterId() {
        return transport.features().clusterId().map(ClusterId::value).orElse("");
    }

    /** Returns the cluster secret, or throws CONFLICT while it is being replaced. */
    String secret() {
        List<String> accepted = transport.acceptedSecrets();
        if (accepted.size() > 1) {
            throw Reason.CONFLICT.because(
                    "JOIN_DURING_ROTATION",
                    "A rotation of the cluster secret is unfinished. Wait for it, or rotate again");
        }
        return accepted.getFirst();
    }
}
