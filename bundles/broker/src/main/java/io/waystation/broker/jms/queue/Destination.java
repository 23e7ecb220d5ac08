package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.policy.DestinationSettings;
import io.waystation.broker.jms.policy.MessageRoutes;
import io.waystation.broker.jms.policy.OwnSettings;
import io.waystation.broker.jms.policy.Policies;
import io.waystation.broker.jms.policy.StoredRoute;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A JMS queue or topic. A queue has exactly one subscription, which its consumers share. A topic
 * has any number of subscriptions.
 */
public final class Destination {
    /** The owner id of a destination or subscription that no connection owns. */
    public static final long NO_OWNER = 0;

    private final long id;
    private final JmsAddress address;
    private final long owner;
    final List<Subscription> subscriptions = new ArrayList<>(1);
    final Gauge gauge = new Gauge();
    private final RecentProducers producers = new RecentProducers();

    /** Whether this is the holder of a {@link DeletedDestination}. */
    boolean isDeleted;

    Origin origin = Origin.UNKNOWN;

    /** Whether it has been unused since {@link #idleSinceNs}. */
    boolean isIdle;

    long idleSinceNs;

    /**
     * The uncommitted messages for this destination that none of its own subscriptions will store.
     */
    int passingThrough;

    private final Policies policies;
    private OwnSettings own;

    /** The effective settings as of {@link #policiesVersion}; null until they are needed. */
    private @Nullable DestinationSettings settings;

    private long policiesVersion;

    /** The routes from this destination as of {@link #routesVersion}. */
    private List<StoredRoute> routes = List.of();

    private long routesVersion;
    private UserQuota quota = new UserQuota("");

    /** Why a destination exists, which decides whether {@link IdleDestinations} may delete it. */
    enum Origin {
        /** A client has used its name. */
        AUTOMATIC,
        /** An operator or a policy wants it. */
        DECLARED,
        /** It is temporary, or was stored without an origin. */
        UNKNOWN
    }

    Destination(long id, JmsAddress address, long owner, OwnSettings own, Policies policies) {
        this.id = id;
        this.address = address;
        this.owner = owner;
        this.own = own;
        this.policies = policies;
    }

    static Destination read(Row row, Policies policies) {
        JmsAddress address = new JmsAddress(JmsAddress.Kind.valueOf(row.text()), row.text());
        return new Destination(
                row.keyPart(0), address, row.number(), OwnSettings.read(row), policies);
    }

    RowWriter toRow() {
        return own.writeTo(
                new RowWriter().text(address.kind().name()).text(address.name()).number(owner));
    }

    public long id() {
        return id;
    }

    public JmsAddress address() {
        return address;
    }

    /** Returns the number of the connection that owns this temporary destination. */
    public long owner() {
        return owner;
    }

    /**
     * Returns the quota that this destination's messages count against. It is unlimited unless the
     * destination is temporary.
     */
    public UserQuota quota() {
        return quota;
    }

    /** Counts this temporary destination against its user's quota. Idempotent. */
    public void chargeTo(UserQuota userQuota) {
        if (quota != userQuota) {
            quota = userQuota;
            subscriptions.forEach(subscription -> quota.add(subscription.usedBytes()));
        }
    }

    /** Returns the effective settings, which combine its own with those of the policies. */
    public DestinationSettings settings() {
        if (settings == null || policiesVersion != policies.version()) {
            settings = DestinationSettings.of(policies.effective(address, own));
            policiesVersion = policies.version();
        }
        return settings;
    }

    /**
     * Returns the routes of the messages that are sent here. It is cheap unless they have changed.
     */
    public List<StoredRoute> routesIn(MessageRoutes all) {
        if (routesVersion != all.version()) {
            routes = all.from(address);
            routesVersion = all.version();
        }
        return routes;
    }

    public OwnSettings ownSettings() {
        return own;
    }

    void configure(OwnSettings changed) {
        own = changed;
        settings = null;
    }

    public List<Subscription> subscriptions() {
        return Collections.unmodifiableList(subscriptions);
    }

    /** Notes a message sent to this destination that none of its own subscriptions stores. */
    public void beginPassingThrough() {
        passingThrough++;
    }

    /** Notes the end of such a message's transaction, and counts the message if it is committed. */
    public void endPassingThrough(boolean isCommitted) {
        passingThrough--;
        if (isCommitted) {
            gauge.passedThrough++;
        }
    }

    /**
     * Returns the number of arrivals that no current subscription counts: those of deleted
     * subscriptions, and messages that only passed through. It restarts at 0 on a new master.
     */
    public long enqueuedWithoutSubscription() {
        return gauge.retired.enqueued() + gauge.passedThrough;
    }

    /** Returns the subscription that holds the messages of this queue. */
    public Subscription queue() {
        if (!address.isQueue()) {
            throw JmsError.INVALID_DESTINATION.exception("The " + address + " is not a queue");
        }
        return subscriptions.getFirst();
    }

    /** Checks that the destination has no consumers. */
    public void requireIdle() {
        if (subscriptions.stream().anyMatch(subscription -> subscription.consumers > 0)) {
            throw JmsError.ILLEGAL_STATE.exception(
                    CodedMessage.of(
                            "JMS_HAS_CONSUMERS",
                            "The {0} has consumers; close them first",
                            address.described()));
        }
    }

    public RecentProducers producers() {
        return producers;
    }

    /** Returns whether the destination is never deleted for being idle. */
    public boolean isDeclared() {
        return origin == Origin.DECLARED || !ownSettings().values().isEmpty();
    }
}
