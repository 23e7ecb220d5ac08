package io.waystation.webapp.ui.messaging;

import io.waystation.management.messaging.TopicHost;
import io.waystation.management.messaging.TopicMove;
import io.waystation.management.messaging.Topics;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The dialog that adds a topic to broker groups and removes it from others. Callers must hold the
 * session lock.
 */
record TopicGroupsForm(ConsoleView view, String topic) {
    void open() {
        BrokerGroupsField groups =
                new BrokerGroupsField(
                        view.operator().feature(Topics.class).hosts(topic), TopicHost::hasTopic);
        groups.setHelperText(view.getTranslation("topics.groupsHelp"));
        new Form(view, topic)
                .with(groups)
                .require(groups)
                .open("button.save", () -> preview(groups.names()));
    }

    private void preview(Set<String> groups) {
        List<TopicMove> moves = view.operator().feature(Topics.class).previewSpread(topic, groups);
        if (!moves.isEmpty()) {
            view.confirm(
                    "apply-change",
                    view.getTranslation("topics.confirmChange", topic),
                    describe(moves),
                    () -> {
                        view.showInfo(
                                describe(
                                        view.operator()
                                                .feature(Topics.class)
                                                .spread(topic, groups)));
                        view.refresh();
                    });
        }
    }

    private String describe(List<TopicMove> moves) {
        return moves.stream()
                .map(move ->
                        view.getTranslation(
                                "topics.move." + (move.isPossible() ? move.kind() : "WAIT"),
                                move.group(),
                                ErrorMessages.translate(move.obstacle())))
                .collect(Collectors.joining(" "));
    }
}
