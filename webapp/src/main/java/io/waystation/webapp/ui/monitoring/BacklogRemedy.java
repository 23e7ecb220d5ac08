package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.Component;

import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.retention.RetentionEffect;
import io.waystation.management.messaging.retention.TopicRetentionActions;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;

import java.util.Optional;

/** Offers the action that frees the backlog which an alarm names. */
record BacklogRemedy(AlarmRemedies remedies) {

    /**
     * Returns the remedy for a subject such as {@code group billing} or {@code topic orders}. Any
     * other subject leads to the storage page.
     */
    Optional<Component> of(String subject) {
        String name = subject.substring(subject.indexOf(' ') + 1);
        if (subject.startsWith("group ")) {
            return remedies.offer(
                    ConsumerGroups.DELETE_GROUP, "delete-holder", () -> deleteGroup(name));
        }
        return subject.startsWith("topic ")
                ? remedies.offer(
                        TopicRetentionActions.PURGE_TOPIC, "purge-holder", () -> purge(name))
                : remedies.linkTo(Links.STORAGE);
    }

    private void deleteGroup(String group) {
        ConsoleView view = remedies.view();
        ConsumerGroups groups = view.operator().feature(ConsumerGroups.class);
        // A group with consumers is slow and not abandoned. Its page shows why.
        if (!groups.members(group).isEmpty()) {
            Links.open(Links.consumerGroup(group));
            return;
        }
        view.confirm(
                "delete-holder",
                view.getTranslation("groups.delete", group),
                ErrorMessages.append(
                        view.getTranslation("retention.holder.delete"),
                        groups.previewDelete(group)),
                () ->
                        view.inBackground(
                                () -> groups.delete(group, true),
                                view.getTranslation("retention.released")));
    }

    private void purge(String topic) {
        ConsoleView view = remedies.view();
        TopicRetentionActions retention = view.operator().feature(TopicRetentionActions.class);
        RetentionEffect effect = retention.previewPurge(topic);
        view.confirm(
                "purge-holder",
                view.getTranslation("retention.purge", topic),
                view.getTranslation(
                        "retention.holder.purge",
                        effect.messages(),
                        Formats.bytes(effect.bytes()),
                        effect.unread()),
                () ->
                        view.inBackground(
                                () -> retention.purge(topic, effect.positions(), true),
                                view.getTranslation("retention.released")));
    }
}
