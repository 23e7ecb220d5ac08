package io.waystation.management.security.quota;

import io.waystation.client.WaystationException;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.connect.ClusterStatus;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.security.quota.Quota.Kind;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Manages the quotas on behalf of one operator. A change takes effect on every connected node
 * before its method returns. Thread-safe.
 */
public final class Quotas {
    public static final Action SEE_QUOTAS = Action.of("SEE_QUOTAS", Role.VIEWER);
    public static final Action PUT_QUOTA = Action.of("PUT_QUOTA", Role.OPERATOR);
    public static final Action DELETE_QUOTA = Action.of("DELETE_QUOTA", Role.OPERATOR);

    /** The maximum number of quotas in a cluster. */
    public static final int QUOTAS_MAX = StoredQuotas.QUOTAS_MAX;

    private final ActionContext context;
    private final KeyValueCache shared;
    private final GroupReader reader;

    public Quotas(ActionContext context, KeyValueCache shared, GroupReader reader) {
        this.context = context;
        this.shared = shared;
        this.reader = reader;
    }

    @Endpoint(
            route = "GET /quotas",
            action = "SEE_QUOTAS",
            summary = "Lists the quotas, and what their rate limits have done")
    public List<QuotaStatus> list() {
        return context.read(
                SEE_QUOTAS,
                () -> {
                    List<Quota> quotas = configured();
                    Collection<List<ReplicaFacts>> reports =
                            quotas.isEmpty() ? List.of() : reports();
                    return quotas.stream().map(quota -> QuotaStatus.of(quota, reports)).toList();
                });
    }

    /**
     * Returns the rate limits that apply to a topic's or a consumer group's clients. The names of
     * other clients are empty for a user who is limited to names.
     */
    public List<QuotaStatus> of(Resource owner) {
        Predicate<Resource> isPermitted = context.permitted(ClusterStatus.SEE_CLUSTER);
        return context.on(owner)
                .read(
                        ClusterStatus.SEE_CLUSTER,
                        () -> {
                            List<Quota> quotas =
                                    StoredQuotas.read(
                                                    shared.current()
                                                            .withPrefix(StoredQuotas.PREFIX))
                                            .stream()
                                            .filter(quota -> limits(quota, owner))
                                            .toList();
                            Collection<List<ReplicaFacts>> reports =
                                    quotas.isEmpty() ? List.of() : reports();
                            return quotas.stream()
                                    .map(quota ->
                                            QuotaStatus.of(quota, reports)
                                                    .restrictedTo(isPermitted))
                                    .toList();
                        });
    }

    private static boolean limits(Quota quota, Resource owner) {
        return quota.messagesPerSecond() > 0
                && (owner.kind() == Resource.Kind.GROUP
                        ? quota.kind() == Kind.CONSUME && quota.name().equals(owner.name())
                        : quota.topic().equals(owner.name())
                                || (quota.kind() == Kind.SEND && quota.topic().equals("*")));
    }

    /** Returns the quotas without asking the brokers for their state. */
    public List<Quota> configured() {
        return context.read(
                SEE_QUOTAS,
                () -> StoredQuotas.read(shared.current().withPrefix(StoredQuotas.PREFIX)));
    }

    private Collection<List<ReplicaFacts>> reports() {
        try {
            return reader.queryReplicas().values();
        } catch (WaystationException e) {
            // The quotas are still listed, with an unknown state.
            return List.of();
        }
    }

    @Endpoint(
            route = "PUT /quotas",
            action = "PUT_QUOTA",
            summary =
                    "Creates or replaces a rate limit, whose rate applies in each broker group"
                            + " separately")
    public Quota put(
            Kind kind,
            String name,
            String topic,
            @Default("0") int messagesPerSecond,
            @Default("0") int backlogMessages,
            @Default("0") int delaySeconds) {
        Quota quota =
                new Quota(kind, name, topic, messagesPerSecond, backlogMessages, delaySeconds);
        context.change(
                PUT_QUOTA,
                new Change(quota.key(), describe(quota.key()), quota.describe()),
                () -> {
                    shared.change(now -> StoredQuotas.put(now, quota));
                });
        return quota;
    }

    @Endpoint(route = "DELETE /quotas", action = "DELETE_QUOTA", summary = "Deletes a rate limit")
    public void delete(Kind kind, String name, String topic) {
        String key = Quota.key(kind, name, topic);
        context.change(
                DELETE_QUOTA,
                new Change(key, describe(key), ""),
                () -> {
                    shared.change(now -> StoredQuotas.delete(now, key));
                });
    }

    private String describe(String key) {
        Quota current = StoredQuotas.byKey(shared.current()).get(key);
        return current == null ? "" : current.describe();
    }
}
