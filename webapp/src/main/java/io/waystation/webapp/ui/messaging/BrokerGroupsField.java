package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.checkbox.CheckboxGroupVariant;

import io.waystation.management.messaging.TopicHost;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses the broker groups of a topic, and marks the weaker ones. */
final class BrokerGroupsField extends CheckboxGroup<TopicHost> {
    private static final long serialVersionUID = 1;

    BrokerGroupsField(List<TopicHost> hosts, Predicate<TopicHost> isSelected) {
        setId("topic-groups");
        setLabel(getTranslation("topics.groups"));
        addThemeVariants(CheckboxGroupVariant.LUMO_VERTICAL);
        setItemLabelGenerator(host ->
                host.weakness().isEmpty()
                        ? host.group()
                        : getTranslation("topics.weakness." + host.weakness(), host.group()));
        setItems(hosts);
        select(hosts.stream().filter(isSelected).toList());
    }

    Set<String> names() {
        return getValue().stream().map(TopicHost::group).collect(Collectors.toSet());
    }
}
