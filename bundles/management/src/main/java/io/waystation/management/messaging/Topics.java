package io.waystation.management.messaging;

import io.waystation.client.Admin;
import io.waystation.client.UnreadMessages;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ClientErrors;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.cluster.Zone;
import io.waystation.management.cluster.Zones;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Topic;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Deduplication;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Manages the cluster's topics on behalf of one operator. Thread-safe. */
public final class Topics {

    public static final Action SEE_TOPICS = Action.of("SEE_TOPICS", Role.VIEWER).byName();
    public static final Action CREATE_TOPIC = Action.of("CREATE_TOPIC", Role.OPERATOR).byName();
    public static final Action CHANGE_TOPIC = Action.of("CHANGE_TOPIC", Role.OPERATOR).byName();
    public static final Action CHANGE_LOCAL_FIRST =
            Action.of("CHANGE_LOCAL_FIRST", Role.OPERATOR).previewedBy(Role.VIEWER).byName();
    public static final Action DELETE_TOPIC =
            Action.of("DELETE_TOPIC", Role.OPERATOR).previewedBy(Role.VIEWER).byName();

    public static final int QUEUES_MAX = 1024;

    private final ActionContext context;
    private final Cluster cluster;
    private final GroupReader reader;
    private final Zones zones;

    public Topics(ActionContext context, Cluster cluster, GroupReader reader, Zones zones) {
        this.context = context;
        this.cluster = cluster;
        this.reader = reader;
        this.zones = zones;
    }

    /**
     * Returns the topics, sorted by name.
     *
     * @param system whether to include system, retry and dead-letter topics
     */
    @Endpoint(
            route = "GET /topics",
            action = "SEE_TOPICS",
            summary = "Lists the topics; 'system' adds system, retry and dead-letter topics")
    public List<Topic> list(@Default("false") boolean system) {
        return context.list(
                SEE_TOPICS,
                topic -> Resource.topic(topic.name()),
                () ->
                        cluster.topics().stream()
                                .filter(topic -> system || Topic.isUserTopic(topic.name()))
                                .toList());
    }

    /** Returns a topic; fails if it does not exist, or if that is unknown. */
    public Topic get(String name) {
        return context.on(Resource.topic(name))
                .read(SEE_TOPICS, () -> existing(name, Rejection.UNKNOWN_TOPIC));
    }

    public Optional<Topic> find(String name) {
        return context.on(Resource.topic(name)).read(SEE_TOPICS, () -> current(name));
    }

    /**
     * Returns the message count and rate of the named topics, omitting those that cannot be read.
     */
    public Map<String, Load> loads(Collection<String> names) {
        return context.on(names.stream().map(Resource::topic).toArray(Resource[]::new))
                .read(SEE_TOPICS, () -> cluster.topicLoads(names));
    }

    /** Returns the share of each local-first topic's traffic that stayed in the clients' zone. */
    @Endpoint(
            route = "GET /zone-traffic",
            action = "SEE_TOPICS",
            summary = "Returns the last hour's traffic of local-first topics by zone")
    public List<ZoneTraffic> zoneTraffic() {
        return context.read(
                SEE_TOPICS, () -> ZoneTraffic.of(reader.queryReplicas(ReplicaCalls.ZONE_TRAFFIC)));
    }

    private Topic existing(String name, Rejection notFound) {
        return current(name).orElseThrow(() -> cluster.absent(notFound, name));
    }

    /** Finds the topic for a change, which waits through an election. */
    private Topic awaitExisting(String name, Rejection notFound) {
        cluster.awaitMasters();
        return existing(name, notFound);
    }

    private Optional<Topic> current(String name) {
        return cluster.topics().stream().filter(topic -> topic.name().equals(name)).findFirst();
    }

    /** Returns all broker groups. {@code name} is empty for a topic that is yet to be created. */
    @Endpoint(
            route = "GET /topics/{name}/broker-groups",
            action = "SEE_TOPICS",
            summary =
                    "Lists the broker groups, whether they have a topic, and whether they are"
                            + " weaker")
    public List<TopicHost> hosts(String name) {
        return (name.isEmpty() ? context.filtered() : context.on(Resource.topic(name)))
                .read(SEE_TOPICS, () -> TopicHost.list(cluster.admin(), name));
    }

    /** Creates a topic in every broker group except the weaker ones. */
    public void create(Topic topic) {
        create(topic, Set.of());
    }

    /**
     * Creates a topic.
     *
     * @param groups its broker groups; empty for all except the weaker ones
     */
    public void create(Topic topic, Set<String> groups) {
        String where = groups.isEmpty() ? "" : " groups=" + String.join("+", new TreeSet<>(groups));
        context.on(Resource.topic(topic.name()))
                .change(
                        CREATE_TOPIC,
                        new Change(topic.name(), "", topic.describe() + where),
                        () -> {
                            if (groups.isEmpty()) {
                                cluster.awaitMasters();
                            }
                            if (current(topic.name()).isPresent()
                                    && !isHalfCreated(topic, groups)) {
                                throw Rejection.ALREADY_EXISTS.exception(topic.name());
                            }
                            cluster.admin().putTopic(config(topic), groups);
                        });
    }

    /** Returns whether an equal request has reached only some of the groups that it names. */
    private boolean isHalfCreated(Topic topic, Set<String> groups) {
        if (groups.isEmpty()) {
            return false;
        }
        Set<Optional<Topic>> found =
                Set.copyOf(
                        cluster.brokerGroups()
                                .await(groups, group -> group.find(topic.name()).map(Topic::of))
                                .responses()
                                .values());
        return found.equals(Set.of(Optional.of(topic), Optional.empty()));
    }

    /** Returns the messages that consumers cannot reach with each broker group's own settings. */
    public HiddenMessages hidden(String name) {
        return context.on(Resource.topic(name))
                .read(SEE_TOPICS, () -> HiddenMessages.now(cluster.admin(), name));
    }

    /** Raises the read queues of every broker group, so that they reach all stored messages. */
    public void restoreReadQueues(String name) {
        int needed = hidden(name).queuesNeeded();
        Topic _ =
                change(name, own -> own.withReadQueues(Math.max(needed, own.readQueues())), false);
    }

    /** Returns the messages that consumers could not reach with the given settings. */
    public HiddenMessages previewChange(String name, int readQueues, boolean readable) {
        return context.on(Resource.topic(name))
                .read(
                        SEE_TOPICS,
                        () -> {
                            checkQueues(readQueues);
                            return HiddenMessages.beyond(
                                    cluster.admin(), name, readable ? readQueues : 0);
                        });
    }

    /**
     * Lowers a topic's read queues to the number of its write queues.
     *
     * @throws ManagementException CONFLICT if that would hide unread messages
     */
    @Endpoint(
            route = "POST /topics/{name}/remove-drained-queues",
            action = "CHANGE_TOPIC",
            summary =
                    "Lowers the read queues to the write queues; responds with 409 while that would"
                            + " hide unread messages")
    public Topic removeDrainedQueues(String name) {
        return context.on(Resource.topic(name))
                .apply(
                        CHANGE_TOPIC,
                        new Change(name, "", "readQueues=writeQueues"),
                        () -> {
                            Topic now = awaitExisting(name, Rejection.NO_TOPIC);
                            if (!now.hasDrainingQueues()) {
                                throw Reason.INVALID.because(
                                        "NO_DRAINING_QUEUES",
                                        "Topic {0} has no draining queues",
                                        name);
                            }
                            long unread =
                                    HiddenMessages.beyond(
                                                    cluster.completeAdmin(),
                                                    name,
                                                    now.writeQueues())
                                            .unread();
                            if (unread > 0) {
                                throw Reason.CONFLICT.because(
                                        "QUEUES_UNREAD",
                                        "The queues still have {0} unread messages; consume them"
                                                + " first",
                                        unread);
                            }
                            Topic desired = now.withReadQueues(now.writeQueues());
                            store(name, own -> own.withChanges(now, desired), false);
                            return desired;
                        });
    }

    /**
     * Changes a topic in the broker groups that host it. Each keeps its own value of a setting that
     * is the same in {@code seen} and {@code desired}.
     *
     * @param seen the topic as the operator last saw it
     * @throws ManagementException CONFLICT if the topic has changed since, or if the change would
     *     hide unread messages without {@code acceptLoss}
     */
    public void change(Topic seen, Topic desired, boolean acceptLoss) {
        Topic _ = change(CHANGE_TOPIC, seen, own -> own.withChanges(seen, desired), acceptLoss);
    }

    /** Applies an edit to each broker group's own settings, and returns those of the first. */
    Topic change(String name, UnaryOperator<Topic> edit, boolean acceptLoss) {
        return change(CHANGE_TOPIC, awaitSeen(name), edit, acceptLoss);
    }

    private Topic awaitSeen(String name) {
        return context.on(Resource.topic(name))
                .read(SEE_TOPICS, () -> awaitExisting(name, Rejection.UNKNOWN_TOPIC));
    }

    private Topic change(Action action, Topic seen, UnaryOperator<Topic> edit, boolean acceptLoss) {
        String name = seen.name();
        Topic desired = edit.apply(seen).withoutHiddenWrites(seen);
        context.on(Resource.topic(name))
                .change(
                        action,
                        new Change(name, seen.describe(), desired.describe()),
                        () -> {
                            Topic now = awaitExisting(name, Rejection.UNKNOWN_TOPIC);
                            // A repeated change may find its first part done.
                            if (!now.equals(seen) && !now.equals(desired)) {
                                throw Rejection.MODIFIED.exception(now.describe());
                            }
                            store(name, edit, acceptLoss);
                        });
        return desired;
    }

    private void store(String name, UnaryOperator<Topic> edit, boolean acceptLoss) {
        admin(acceptLoss)
                .changeTopic(
                        name,
                        own ->
                                config(
                                        own,
                                        edit.apply(Topic.of(own))
                                                .withoutHiddenWrites(Topic.of(own))));
    }

    /**
     * Previews enabling local-first routing. Returns the client zones, each with the broker groups
     * to which the producers in that zone would write.
     */
    public List<Zone> previewLocalFirst() {
        return context.preview(
                CHANGE_LOCAL_FIRST,
                () -> zones.list().stream().filter(zone -> !zone.name().isEmpty()).toList());
    }

    /**
     * Sets whether clients write and read a topic in their own zone whenever possible.
     *
     * @return the updated topic
     */
    @Endpoint(
            route = "POST /topics/{name}/local-first",
            action = "CHANGE_LOCAL_FIRST",
            summary = "Sets whether clients prefer their own zone for a topic")
    public Topic localFirst(String name, boolean on) {
        return change(CHANGE_LOCAL_FIRST, awaitSeen(name), own -> own.withLocalFirst(on), false);
    }

    private Admin admin(boolean acceptLoss) {
        return cluster.admin().withConsent(ConsumerGroups.consent(context, acceptLoss));
    }

    /**
     * Describes the unread messages that {@link #delete} would discard; empty if there are none.
     */
    public Text previewDelete(String name) {
        return context.on(Resource.topic(name))
                .preview(
                        DELETE_TOPIC,
                        () ->
                                ClientErrors.text(
                                        ConsumerGroups.consent(context, false)
                                                .describe(
                                                        UnreadMessages.ofTopic(
                                                                cluster.completeAdmin(),
                                                                name,
                                                                cluster.brokerGroups()
                                                                        .requireAll()
                                                                        .values()))));
    }

    /** Deletes a topic with its messages. */
    @Endpoint(
            route = "DELETE /topics/{name}",
            action = "DELETE_TOPIC",
            summary = "Deletes a topic and its messages")
    public void delete(String name, @Default("false") boolean acceptLoss) {
        context.on(Resource.topic(name))
                .change(
                        DELETE_TOPIC,
                        new Change(name, "", ""),
                        () -> {
                            if (!Topic.isUserTopic(name)) {
                                throw Rejection.UNKNOWN_TOPIC.exception(name);
                            }
                            Topic _ = awaitExisting(name, Rejection.UNKNOWN_TOPIC);
                            admin(acceptLoss).deleteTopic(name);
                        });
    }

    /**
     * Previews assigning a topic to exactly the given broker groups.
     *
     * @param groups the target groups; empty for all except the weaker ones that lack the topic
     * @throws ManagementException NOT_FOUND if the topic or a group does not exist
     */
    @Endpoint(
            route = "GET /topics/{name}/spread",
            action = "SEE_TOPICS",
            summary =
                    "Previews assigning a topic to broker groups (default: all except weaker ones)")
    public List<TopicMove> previewSpread(String name, @Default("") Set<String> groups) {
        return context.on(Resource.topic(name)).read(SEE_TOPICS, () -> spread(groups).plan(name));
    }

    /**
     * Previews assigning all user topics to the given broker groups, without checking for
     * unconsumed messages.
     */
    @Endpoint(
            route = "GET /spread",
            action = "SEE_TOPICS",
            summary =
                    "Previews assigning all topics to broker groups (default: all except weaker"
                            + " ones)")
    public List<TopicMove> previewSpread(@Default("") Set<String> groups) {
        return context.read(SEE_TOPICS, () -> spread(groups).plan(Topic::isUserTopic));
    }

    /**
     * Assigns a topic to exactly the given broker groups. In every other broker group the topic
     * becomes read-only, and it is deleted there once all its consumer groups have consumed it.
     * Call this method repeatedly until no removal is pending.
     *
     * @return the moves, as in {@link #previewSpread(String, Set)}; the {@code obstacle} of a
     *     pending removal gives the reason
     */
    @Endpoint(
            route = "POST /topics/{name}/spread",
            action = "CHANGE_TOPIC",
            summary = "Assigns a topic to broker groups, and removes it elsewhere once consumed")
    public List<TopicMove> spread(String name, @Default("") Set<String> groups) {
        String to = groups.isEmpty() ? "all" : String.join("+", new TreeSet<>(groups));
        return context.on(Resource.topic(name))
                .apply(
                        CHANGE_TOPIC,
                        new Change(name, "", "groups=" + to),
                        () -> {
                            checkName(name);
                            return spread(groups).apply(name);
                        });
    }

    private TopicAssignment spread(Set<String> groups) {
        return new TopicAssignment(cluster, groups, context.permitted(ConsumerGroups.SEE_GROUPS));
    }

    private static void checkName(String topic) {
        if (!Topic.isUserTopic(topic)) {
            throw Rejection.RESERVED_TOPIC.exception(topic);
        }
    }

    private static TopicConfig config(Topic topic) {
        return config(new TopicConfig(topic.name(), 0, 0, 0, false), topic);
    }

    /** Returns a broker's settings of a topic, with those replaced that an operator can change. */
    private static TopicConfig config(TopicConfig stored, Topic topic) {
        checkName(topic.name());
        checkQueues(topic.readQueues());
        if (topic.writeQueues() != 0) {
            checkQueues(topic.writeQueues());
        }
        int window = topic.duplicateWindowSeconds();
        if (window < 0 || window > Topic.DUPLICATE_WINDOW_SECONDS_MAX) {
            throw Reason.INVALID
                    .because(
                            "DUPLICATE_WINDOW",
                            "The duplicate window must be 0 to {0} seconds",
                            Topic.DUPLICATE_WINDOW_SECONDS_MAX)
                    .at("duplicateWindowSeconds");
        }
        int perm =
                (stored.perm() & ~(QueueData.PERM_READ | QueueData.PERM_WRITE))
                        | (topic.readable() ? QueueData.PERM_READ : 0)
                        | (topic.writable() ? QueueData.PERM_WRITE : 0);
        return stored.withQueues(topic.readQueues(), topic.writeQueues())
                .withAccess(perm, topic.ordered())
                .withPriority(topic.priority())
                .with(TopicConfig.LOCAL_FIRST, Boolean.toString(topic.localFirst()))
                .with(
                        Deduplication.WINDOW_ATTRIBUTE,
                        Integer.toString(topic.duplicateWindowSeconds()));
    }

    private static void checkQueues(int queues) {
        if (queues < 1 || queues > QUEUES_MAX) {
            throw Reason.INVALID.because(
                    "QUEUE_COUNT", "A topic must have 1 to {0} queues", QUEUES_MAX);
        }
    }
}
