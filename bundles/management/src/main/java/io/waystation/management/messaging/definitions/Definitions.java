package io.waystation.management.messaging.definitions;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Body;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.Polling;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.input.InputBudget;
import io.waystation.management.core.input.Reservation;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.definitions.DefinitionChange.Effect;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.JmsCalls;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsMessageRoutes;
import io.waystation.management.messaging.jms.JmsPolicies;
import io.waystation.management.messaging.retention.TopicRetentionActions;
import io.waystation.management.security.acl.ClientUsers;
import io.waystation.management.security.quota.Quotas;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports and applies a definitions file for one operator. Each change goes through the feature of
 * its object, with that feature's role check and audit record. Thread-safe.
 */
public final class Definitions {
    public static final Action EXPORT_DEFINITIONS = Action.of("EXPORT_DEFINITIONS", Role.VIEWER);
    public static final Action APPLY_DEFINITIONS =
            Action.of("APPLY_DEFINITIONS", Role.OPERATOR).previewedBy(Role.VIEWER);

    /** The size of the largest file that can be applied. */
    public static final int FILE_BYTES_MAX = 8 << 20;

    private static final String VERSION = "version";

    /** The operator's features that own the objects of the file. */
    public record Owners(
            Topics topics,
            TopicRetentionActions retention,
            ConsumerGroups groups,
            JmsManagement jms,
            JmsPolicies jmsPolicies,
            JmsMessageRoutes jmsRoutes,
            Quotas quotas,
            ClientUsers clientUsers) {}

    private record Planned(DefinitionChange change, Runnable action) {}

    private final ActionContext context;
    private final Cluster cluster;
    private final Owners owners;

    public Definitions(ActionContext context, Cluster cluster, Owners owners) {
        this.context = context;
        this.cluster = cluster;
        this.owners = owners;
    }

    /** Returns the file. A comment replaces a section that the user may not read. */
    public String export() {
        return context.apply(
                EXPORT_DEFINITIONS,
                new Change("", "", ""),
                () -> {
                    StringBuilder file = new StringBuilder(VERSION + ": 1\n");
                    sections().forEach((key, section) -> file.append(format(key, section)));
                    return file.toString();
                });
    }

    @Endpoint(
            route = "GET /definitions",
            action = "EXPORT_DEFINITIONS",
            summary = "Returns topics, groups, JMS objects, quotas and permissions as YAML")
    void download(OutputStream out) throws IOException {
        out.write(export().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a file with the entries of each section. Empty sections are omitted. */
    public static String format(Map<String, List<Map<String, Object>>> sections) {
        Map<String, Object> file = new LinkedHashMap<>(Map.of(VERSION, 1));
        file.putAll(sections);
        file.values().removeIf(List.of()::equals);
        return YamlText.format(file);
    }

    private static String format(String key, Supplier<Section> section) {
        try {
            return section.get()
                    .export()
                    .map(entry -> YamlText.format(List.of(entry)))
                    .collect(Collectors.joining("", "\n" + key + ":\n", ""));
        } catch (ManagementException e) {
            if (e.reason() != Reason.NOT_ALLOWED) {
                throw e;
            }
            return "\n# warning: " + key + " are omitted. " + e.getMessage() + "\n";
        }
    }

    /**
     * Checks a whole file and then, unless {@code preview} is set, applies it.
     *
     * @return the entries that change something or have a note
     * @throws ManagementException with the line and the cause. Nothing has changed, unless the
     *     message says how many changes were made
     */
    @Endpoint(
            route = "POST /definitions",
            action = "APPLY_DEFINITIONS",
            summary = "Creates and changes the objects of a YAML file, and deletes nothing")
    public List<DefinitionChange> apply(@Body byte[] file, @Default("false") boolean preview) {
        return preview
                ? context.preview(APPLY_DEFINITIONS, () -> run(file, true))
                : context.apply(
                        APPLY_DEFINITIONS,
                        new Change(file.length + " bytes", "", ""),
                        () -> run(file, false));
    }

    private List<DefinitionChange> run(byte[] file, boolean isPreview) {
        if (file.length > FILE_BYTES_MAX) {
            throw Rejection.REQUEST_SIZE.exception((FILE_BYTES_MAX >> 20) + " MiB");
        }
        try (Reservation memory = InputBudget.ofProcess().admit()) {
            List<Planned> plan = plan(new Fields(YamlText.parse(file, memory)));
            if (!isPreview) {
                execute(
                        plan.stream()
                                .filter(each -> each.change().effect() != Effect.NONE)
                                .toList());
            }
            return plan.stream()
                    .map(Planned::change)
                    .filter(change -> change.effect() != Effect.NONE || !change.note().isEmpty())
                    .toList();
        } catch (LineException e) {
            throw e.forUser();
        }
    }

    private List<Planned> plan(Fields file) {
        file.require(
                file.text(VERSION, "1").equals("1"),
                VERSION,
                Text.of("DEFINITIONS_VERSION", "This release reads only version 1"));
        Map<String, Supplier<Section>> sections = sections();
        file.allowOnly(Stream.concat(Stream.of(VERSION), sections.keySet().stream()).toList());
        List<Planned> plan = new ArrayList<>();
        sections.forEach((key, section) -> {
            List<Fields> entries = file.list(key);
            if (!entries.isEmpty()) {
                plan.addAll(plan(key, file.at(key, section), entries));
            }
        });
        return plan;
    }

    private static List<Planned> plan(String key, Section section, List<Fields> entries) {
        List<Planned> plan = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (Fields entry : entries) {
            Step step = entry.at(Section.NAME, () -> section.plan(entry));
            entry.require(
                    names.add(step.name()),
                    Section.NAME,
                    Rejection.DEFINED_TWICE.text(step.name()));
            plan.add(new Planned(step.describe(key, entry.line()), step.action()));
        }
        section.checkAll();
        return plan;
    }

    private void execute(List<Planned> plan) {
        for (int done = 0; done < plan.size(); done++) {
            try {
                plan.get(done).action().run();
            } catch (ManagementException e) {
                throw new LineException(
                        plan.get(done).change().line(),
                        e.reason(),
                        Text.concat(
                                e.text(),
                                "\n",
                                Text.of(
                                        "DEFINITIONS_INCOMPLETE",
                                        "{0} of {1} changes were made; apply the file again to"
                                                + " continue",
                                        done,
                                        plan.size())));
            }
        }
        if (plan.stream().anyMatch(each -> each.change().section().startsWith("jms"))) {
            // Until the first use of JMS is in the routes, an export would omit these objects.
            boolean _ =
                    Polling.until(this::isJmsInUse, Boolean::booleanValue, JmsCalls.ROUTE_WAIT_NS);
        }
    }

    /** Returns the sections in the order in which they are applied. Each is read only if needed. */
    private Map<String, Supplier<Section>> sections() {
        checkCluster();
        JmsManagement jms = owners.jms();
        TopicLinks links = new TopicLinks(cluster, jms);
        Map<String, Supplier<Section>> sections = new LinkedHashMap<>();
        sections.put("topics", () -> new TopicSection(owners.topics(), links));
        sections.put("topicPolicies", () -> new TopicPolicySection(owners.retention()));
        sections.put("groups", () -> new GroupSection(owners.groups(), cluster));
        sections.put(
                "jmsPolicies", () -> new PolicySection(owners.jmsPolicies(), jms, isJmsInUse()));
        sections.put(
                "jmsQueues",
                () -> new DestinationSection(DestinationKind.QUEUE, jms, isJmsInUse(), links));
        sections.put(
                "jmsTopics",
                () -> new DestinationSection(DestinationKind.TOPIC, jms, isJmsInUse(), links));
        sections.put("jmsRoutes", () -> new RouteSection(owners.jmsRoutes(), jms, isJmsInUse()));
        sections.put("quotas", () -> new QuotaSection(owners.quotas()));
        sections.put("permissions", () -> new PermissionSection(owners.clientUsers()));
        return sections;
    }

    /** Any other JMS query would make a broker group the JMS home for good. */
    private boolean isJmsInUse() {
        return Polling.until(() -> cluster.admin().isJmsInUse(), _ -> true, JmsCalls.ROUTE_WAIT_NS);
    }

    private void checkCluster() {
        // The objects of a group that cannot be asked would seem not to exist.
        cluster.brokerGroups().requireAll();
    }
}
