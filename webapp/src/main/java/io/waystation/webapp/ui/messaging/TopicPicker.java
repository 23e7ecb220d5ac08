package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.combobox.ComboBox;

import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.Links;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Selects a topic. It also accepts a typed name, such as that of a topic created a moment ago. */
final class TopicPicker extends ComboBox<String> {
    private static final long serialVersionUID = 1;

    TopicPicker(String id) {
        setId(id);
        setLabel(getTranslation("topics.name"));
        setItems(List.of());
        addCustomValueSetListener(event -> setValue(event.getDetail().strip()));
    }

    /** Loads the choices, with system topics last. */
    void load(Operator operator) {
        setItems(topics(operator).toList());
    }

    /** Loads the topics, and the JMS queues unless their broker group is unavailable. */
    void loadWithJms(Operator operator) {
        setLabel(getTranslation("messages.source"));
        setItemLabelGenerator(name ->
                JmsResults.isSource(name)
                        ? getTranslation(
                                "messages.source." + name.split(":", 2)[0], name.split(":", 2)[1])
                        : name);
        setItems(Stream.concat(topics(operator), queues(operator)).toList());
    }

    private static Stream<String> topics(Operator operator) {
        return operator.feature(Topics.class).list(true).stream()
                .map(Topic::name)
                .sorted(Comparator.comparing(name -> !Topic.isUserTopic(name)));
    }

    private static Stream<String> queues(Operator operator) {
        try {
            List<JmsDestination> all = operator.feature(JmsManagement.class).destinations();
            boolean offersScheduled =
                    operator.has(Role.VIEWER)
                            && all.stream().anyMatch(each -> each.scheduled() > 0);
            return Stream.concat(
                    offersScheduled ? Stream.of(Links.SCHEDULED) : Stream.empty(),
                    all.stream()
                            .filter(each ->
                                    each.kind() == DestinationKind.QUEUE && !each.temporary())
                            .map(each -> Links.jmsQueue(each.name())));
        } catch (ManagementException unavailable) {
            // A queue's name can still be typed, and its search then shows the cause.
            return Stream.empty();
        }
    }

    String topic() {
        return getOptionalValue().orElse("");
    }
}
