package io.waystation.importer;

import io.waystation.client.Admin;
import io.waystation.client.WaystationException;
import io.waystation.importer.ImportItem.Group;
import io.waystation.importer.ImportItem.Topic;
import io.waystation.importer.ImportItem.User;
import io.waystation.importer.ImportReport.Result;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Imports the settings, topics, consumer groups and users of an {@link ImportPlan}. Existing
 * definitions are never changed, so an interrupted import can be repeated.
 *
 * @param refusal the exception with which the destination rejects an item
 */
public record Importer(ImportPlan plan, Class<? extends RuntimeException> refusal) {

    private static final int BATCH_USERS = 1_000;

    public void preview() {
        plan.items().forEach(item -> report(item, Result.READY, item.detail()));
    }

    /** Creates the missing users. {@code add} must create all the users of a list, or none. */
    public void importUsers(Set<String> existing, Consumer<List<User>> add) {
        List<User> missing = new ArrayList<>();
        for (User user : plan.items(User.class)) {
            if (existing.contains(user.name())) {
                report(user, Result.KEPT, "already exists; its keys and permissions are unchanged");
            } else {
                missing.add(user);
            }
        }
        for (int from = 0; from < missing.size(); from += BATCH_USERS) {
            createUsers(add, missing.subList(from, Math.min(missing.size(), from + BATCH_USERS)));
        }
    }

    /** Creates users in one change. If that is refused, it is split to find the users at fault. */
    private void createUsers(Consumer<List<User>> add, List<User> users) {
        if (users.size() == 1) {
            create(users.getFirst(), null, () -> add.accept(users));
            return;
        }
        try {
            add.accept(users);
            users.forEach(user -> report(user, Result.IMPORTED, user.detail()));
        } catch (RuntimeException e) {
            rethrowUnlessRefusal(e);
            createUsers(add, users.subList(0, users.size() / 2));
            createUsers(add, users.subList(users.size() / 2, users.size()));
        }
    }

    public void importTopicsAndGroups(Admin admin) {
        if (plan.items(Topic.class).isEmpty() && plan.items(Group.class).isEmpty()) {
            return;
        }
        Map<String, TopicConfig> topics = admin.requiringAllGroups().topicSettings();
        Map<String, SubscriptionGroupConfig> groups = admin.requiringAllGroups().groups();
        for (Topic topic : plan.items(Topic.class)) {
            TopicConfig existing = topics.get(topic.name());
            create(
                    topic,
                    existing == null ? null : new Topic(existing),
                    () -> admin.putTopic(topic.config()));
        }
        for (Group group : plan.items(Group.class)) {
            SubscriptionGroupConfig existing = groups.get(group.name());
            create(
                    group,
                    existing == null ? null : new Group(existing),
                    () -> admin.putGroup(group.config()));
        }
    }

    /**
     * Creates an imported item, unless it already exists with a different definition. An identical
     * item is written again, because an earlier import may not have reached every broker group.
     */
    public void create(ImportItem item, @Nullable ImportItem existing, Runnable write) {
        if (existing != null && !existing.matches(item)) {
            report(
                    item,
                    Result.KEPT,
                    "exists with " + existing.detail() + "; RocketMQ has " + item.detail());
            return;
        }
        try {
            write.run();
            report(item, Result.IMPORTED, item.detail());
        } catch (RuntimeException e) {
            rethrowUnlessRefusal(e);
            report(item, Result.FAILED, String.valueOf(e.getMessage()));
        }
    }

    private void rethrowUnlessRefusal(RuntimeException e) {
        if (!(refusal.isInstance(e)
                || e instanceof WaystationException
                || e instanceof IllegalArgumentException
                || e instanceof UncheckedIOException)) {
            throw e;
        }
    }

    private void report(ImportItem item, Result result, String detail) {
        plan.report().add(item.kind(), item.name(), result, detail);
    }
}
