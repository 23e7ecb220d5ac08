package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.client.Admin;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.launcher.cli.AcceptLoss;
import io.waystation.launcher.cli.ClusterCommand;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.Table;
import io.waystation.launcher.cli.messaging.undelete.UndeleteCommand;
import io.waystation.launcher.home.StartException;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The {@code waystation topic} command and its subcommands. */
@Command(
        name = "topic",
        description = "Manages topics.",
        subcommands = {
            TopicCommand.List.class,
            TopicCommand.Show.class,
            TopicCommand.Create.class,
            TopicCommand.LocalFirst.class,
            TopicCommand.DuplicateWindow.class,
            TopicCommand.Spread.class,
            TopicCommand.Delete.class
        })
public final class TopicCommand extends CommandGroup {
    private static final String DEFAULT_GROUPS =
            "Default: all except weaker ones that lack the topic.";

    /** Reports a drained topic on standard error, so that the columns stay as scripts know them. */
    private static void warnOfDraining(ClusterCommand command, String topic) {
        command.warn(
                "topic "
                        + topic
                        + " is drained: it has 0 write queues, so producers cannot send to it");
    }

    @Command(name = "list", description = "Lists the topics.")
    static final class List extends ClusterCommand {

        @Option(names = "--all", description = "Includes system, retry and dead-letter topics.")
        private boolean all;

        @Override
        public void run(Waystation client) {
            Table table = new Table("topic");
            admin(client).topics().stream()
                    .filter(topic -> all || isUserTopic(topic))
                    .sorted()
                    .forEach(table::row);
            print(table);
            admin(client).brokerGroups().reportWithoutMaster();
            // The list itself needs only a name server; scripts must not wait for the brokers.
            if (!json() && !isPiped()) {
                warnOfDrainedTopics(admin(client));
            }
        }

        private void warnOfDrainedTopics(Admin admin) {
            try {
                admin.topicSettings().values().stream()
                        .filter(topic -> topic.writeQueueNums() == 0)
                        .map(TopicConfig::topicName)
                        .filter(topic -> isUserTopic(topic) && admin.isDrained(topic))
                        .sorted()
                        .forEach(topic -> warnOfDraining(this, topic));
            } catch (WaystationException e) {
                warn("cannot check which topics are drained: " + e.getMessage());
            }
        }

        private static boolean isUserTopic(String topic) {
            return !Names.isSystemTopic(topic)
                    && !Names.isRetryTopic(topic)
                    && !Names.isDlqTopic(topic)
                    && !topic.equals(Names.TRACE_TOPIC)
                    && !topic.endsWith("_" + Names.REPLY_SUFFIX);
        }
    }

    @Command(
            name = "show",
            description = "Shows the offsets and message count of each queue of a topic.")
    static final class Show extends ClusterCommand {

        @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
        private String topic = "";

        @Override
        protected boolean printsFigures() {
            return true;
        }

        @Override
        public void run(Waystation client) {
            Table table = new Table("queue", "first", "next", "messages", "lastStored");
            admin(client)
                    .topicStats(topic)
                    .forEach((queue, offsets) ->
                            table.row(
                                    queue.brokerName() + "/" + queue.queueId(),
                                    offsets.minOffset(),
                                    offsets.maxOffset(),
                                    offsets.messageCount(),
                                    offsets.lastUpdateMs() == 0
                                            ? "-"
                                            : Instant.ofEpochMilli(offsets.lastUpdateMs())
                                                    .toString()));
            boolean isDrained = !json() && admin(client).isDrained(topic);
            print(table);
            if (isDrained) {
                warnOfDraining(this, topic);
            }
        }
    }

    @Command(
            name = "create",
            description = {
                "Creates or updates a topic on the broker groups.",
                "An existing topic keeps every setting that the command does not name."
            })
    static final class Create extends ClusterCommand {
        private static final int QUEUES = 8;

        @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
        private String topic = "";

        @Option(
                names = "--queues",
                paramLabel = "NUMBER",
                description = "Queues per broker group (" + QUEUES + " for a new topic).")
        private @Nullable Integer queues;

        @Option(
                names = "--write-queues",
                paramLabel = "NUMBER",
                description =
                        "Queues that producers use; 0 drains the topic. Default: all, unless the"
                                + " topic is drained or has draining queues.")
        private @Nullable Integer writeQueues;

        @Option(
                names = "--priority",
                description =
                        "Makes each queue a priority; POP consumers read the highest first. End it"
                                + " with --priority=false.")
        private @Nullable Boolean priority;

        @Option(
                names = "--groups",
                paramLabel = "GROUP",
                split = ",",
                description = "Broker groups, separated by commas. " + DEFAULT_GROUPS)
        private Set<String> groups = new LinkedHashSet<>();

        @Option(
                names = "--readable",
                description = "Lets consumers read the topic; --readable=false stops them.")
        private @Nullable Boolean readable;

        @Mixin private AcceptLoss yes = new AcceptLoss();

        @Override
        public void run(Waystation client) {
            if (queues != null && queues < 1) {
                throw new IllegalArgumentException("--queues must be positive: " + queues);
            }
            Collection<TopicConfig> stored = store(yes.applyTo(admin(client)));
            int read = stored.stream().mapToInt(TopicConfig::readQueueNums).max().orElseThrow();
            int write = stored.stream().mapToInt(TopicConfig::writeQueueNums).max().orElseThrow();
            print(new Table("topic", "queues").row(topic, read));
            if (stored.stream().anyMatch(each -> each.readQueueNums() < read) && !json()) {
                warn(
                        "topic "
                                + topic
                                + " has fewer queues in some broker groups; see 'topic show'");
            }
            if (write == 0 && !json()) {
                warnOfDraining(this, topic);
            } else if (write < read && writeQueues == null && !json()) {
                warn(
                        "topic "
                                + topic
                                + " keeps its "
                                + write
                                + " write queues; see --write-queues");
            }
        }

        private Collection<TopicConfig> store(Admin admin) {
            // Draining or closing a topic does not add it to further broker groups.
            if (queues == null && (writeQueues != null || readable != null) && groups.isEmpty()) {
                Collection<TopicConfig> changed = admin.changeTopic(topic, this::change);
                if (!changed.isEmpty()) {
                    return changed;
                }
            }
            int perm = QueueData.PERM_READ | QueueData.PERM_WRITE;
            return admin.createOrChangeTopic(
                    new TopicConfig(topic, QUEUES, QUEUES, perm, false),
                    groups,
                    queues == null && writeQueues == null && priority == null && readable == null
                            ? null
                            : this::change);
        }

        private TopicConfig change(TopicConfig now) {
            TopicConfig typed = priority == null ? now : now.withPriority(priority);
            if (readable != null) {
                int others = typed.perm() & ~QueueData.PERM_READ;
                typed =
                        typed.withAccess(
                                readable ? others | QueueData.PERM_READ : others, typed.order());
            }
            return queues == null && writeQueues == null ? typed : resize(typed);
        }

        private TopicConfig resize(TopicConfig now) {
            int read = Objects.requireNonNullElse(queues, now.readQueueNums());
            if (writeQueues != null) {
                // Consumers would not see a queue that is only written.
                return now.withQueues(
                        queues == null ? Math.max(read, writeQueues) : read, writeQueues);
            }
            boolean isDraining = now.writeQueueNums() < now.readQueueNums();
            return now.withQueues(read, isDraining ? Math.min(now.writeQueueNums(), read) : read);
        }
    }

    @Command(
            name = "local-first",
            description = {
                "Keeps a topic's clients in their own zone whenever possible.",
                "Applies immediately on every broker group that has the topic."
            })
    @Request(
            route = "POST /topics/{name}/local-first",
            unsent = "off",
            columns = {"name", "localFirst"})
    static final class LocalFirst extends RequestCommand {

        @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
        String name = "";

        @Option(names = "--off", description = "Disables local-first routing.")
        boolean off;

        @Override
        protected Map<String, ?> computedFields() {
            return Map.of("on", !off);
        }
    }

    @Command(
            name = "duplicate-window",
            description = "Sets the time within which a repeated send to a topic is stored once.")
    @Request(
            route = "POST /topics/{name}",
            columns = {"name", "duplicateWindowSeconds"})
    static final class DuplicateWindow extends RequestCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
        String name = "";

        @Parameters(
                index = "1",
                paramLabel = "SECONDS",
                converter = DurationIn.Seconds.class,
                description = "Up to 28800; 0 turns it off.")
        int duplicateWindowSeconds;
    }

    @Command(
            name = "spread",
            description = {
                "Assigns topics and their consumer groups to broker groups.",
                "With --groups, a topic becomes read-only on all other broker groups and is removed"
                        + " from them once it is fully consumed. Exits with 1 while a removal is"
                        + " pending; repeat the command later."
            })
    static final class Spread extends ConsoleCommand {

        @ArgGroup(multiplicity = "1")
        private Selection selection = new Selection();

        private static final class Selection {
            @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
            private @Nullable String topic;

            @Option(names = "--all", required = true, description = "All topics.")
            private boolean all;
        }

        @Option(
                names = "--groups",
                paramLabel = "GROUP",
                split = ",",
                description = "Broker groups, separated by commas. " + DEFAULT_GROUPS)
        private String[] groups = {};

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        private boolean isDryRun;

        @Override
        public void run(ApiClient client) {
            String query = "?groups=" + ApiClient.encoded(String.join(",", groups));
            String topic = selection.topic;
            if (isDryRun) {
                show(client.get((topic == null ? "" : path(topic)) + "/spread" + query));
                return;
            }
            Set<String> topics = new LinkedHashSet<>();
            if (topic == null) {
                client.get("/spread" + query).forEach(it -> topics.add(it.path("topic").asText()));
            } else {
                topics.add(topic);
            }
            ArrayNode results = JsonNodeFactory.instance.arrayNode();
            for (String each : topics) {
                if (selection.all) {
                    err().println(each);
                    err().flush();
                }
                client.post(path(each) + "/spread", Map.of("groups", String.join(",", groups)))
                        .forEach(results::add);
            }
            show(results);
        }

        private static String path(String topic) {
            return "/topics/" + ApiClient.encoded(topic);
        }

        private void show(JsonNode moves) {
            print(moves, "topic", "group", "kind", "obstacle");
            for (JsonNode move : moves) {
                if (!move.path("possible").asBoolean()) {
                    throw new StartException(
                            "Topic %s stays in group %s for now"
                                    .formatted(
                                            move.path("topic").asText(),
                                            move.path("group").asText()));
                }
            }
        }
    }

    @Command(
            name = "delete",
            description = {"Deletes a topic with its messages.", UndeleteCommand.HINT})
    static final class Delete extends ClusterCommand {

        @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
        private String topic = "";

        @Option(
                names = "--dry-run",
                description = "Shows what would be deleted, and changes nothing.")
        private boolean isDryRun;

        @Mixin private AcceptLoss yes = new AcceptLoss();

        @Override
        public void run(Waystation client) {
            // This also fails for an unknown topic, which would otherwise be reported as deleted.
            long messages =
                    client.admin().requiringAllGroups().topicStats(topic).values().stream()
                            .mapToLong(queue -> queue.messageCount())
                            .sum();
            if (!isDryRun) {
                yes.applyTo(admin(client)).deleteTopic(topic);
            }
            print(
                    isDryRun
                            ? new Table("topic", "messages").row(topic, messages)
                            : new Table("deleted").row(topic));
            if (!json()) {
                UndeleteCommand.printOutcome(
                        spec(),
                        isDryRun,
                        "topic",
                        topic,
                        messages + " messages in its queues, and any scheduled ones");
            }
        }
    }
}
