package io.waystation.webapp.ui.messaging;

import io.waystation.management.messaging.Topics;
import com.vaadin.flow.component.combobox.ComboBox;

import io.waystation.management.core.connect.Topic;
import io.waystation.management.service.Operator;

import java.util.Comparator;
import java.util.List;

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
        setItems(
                operator.feature(Topics.class).list(true).stream()
                        .map(Topic::name)
                        .sorted(Comparator.comparing(name -> !Topic.isUserTopic(name)))
                        .toList());
    }

    String topic() {
        return getOptionalValue().orElse("");
    }
}
