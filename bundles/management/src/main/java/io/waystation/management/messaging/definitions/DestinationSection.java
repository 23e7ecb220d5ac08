package io.waystation.management.messaging.definitions;

import io.waystation.management.Rejection;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.EffectiveSetting;
import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.JmsAddress;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The permanent JMS queues or topics, with the settings that they do not take from a policy. */
final class DestinationSection implements Section {
    private static final String LINK = JmsDestination.ROCKETMQ_TOPIC;
    private static final String DECLARED = "declared";
    private static final List<String> KEYS =
            Stream.concat(Stream.of(NAME, LINK), JmsDestination.NUMERIC_SETTINGS.stream()).toList();

    private final DestinationKind kind;
    private final JmsManagement jms;
    private final TopicLinks links;
    private final Map<String, JmsDestination> existing = new TreeMap<>();

    DestinationSection(
            DestinationKind kind, JmsManagement jms, boolean isJmsInUse, TopicLinks links) {
        this.kind = kind;
        this.jms = jms;
        this.links = links;
        List<JmsDestination> all = isJmsInUse ? jms.destinations() : List.of();
        for (JmsDestination each : all) {
            links.addExisting(each.rocketmqTopic());
            if (each.kind() == kind && !each.temporary()) {
                existing.put(each.name(), each);
            }
        }
    }

    @Override
    public Stream<Map<String, Object>> export() {
        return Requests.map(existing.values(), each -> Section.named(each.name(), settings(each)))
                .stream();
    }

    private Map<String, Object> settings(JmsDestination destination) {
        Map<String, Object> own = new TreeMap<>();
        jms.settings(kind, destination.name()).stream()
                .filter(EffectiveSetting::setOnDestination)
                .forEach(each -> own.put(each.setting(), Long.valueOf(each.value())));
        if (!destination.rocketmqTopic().isEmpty()) {
            own.put(LINK, destination.rocketmqTopic());
        }
        return own;
    }

    @Override
    public Step plan(Fields entry) {
        entry.allowOnly(KEYS);
        String name = entry.text(NAME);
        entry.require(JmsAddress.isValidName(name), NAME, Rejection.DESTINATION_NAME.text());
        JmsDestination seen = existing.get(name);
        Map<String, Object> before = seen == null ? null : settings(seen);
        Map<String, Object> after = new TreeMap<>(before == null ? Map.of() : before);
        PolicySection.read(entry).forEach((setting, value) -> after.put(setting.key(), value));
        String linked = seen == null ? "" : seen.rocketmqTopic();
        String topic = entry.text(LINK, linked);
        Text note = Text.EMPTY;
        if (!topic.equals(linked)) {
            entry.require(
                    linked.isEmpty(),
                    LINK,
                    Text.of(
                            "DEFINITION_ENDS_LINK",
                            "Ending a link could lose the messages that have not crossed it; edit"
                                    + " the destination instead"));
            entry.check(LINK, () -> links.addNew(name, topic));
            note =
                    Text.of(
                            "LINK_GRANTS_ACCESS",
                            "The link gives the client users of each side access to the other");
            after.put(LINK, topic);
        }
        Map<String, Object> settings = Map.copyOf(after);
        // The broker deletes what a first use has created once it is idle, unless it is saved.
        if (before != null && seen != null && Boolean.FALSE.equals(seen.declared())) {
            before.put(DECLARED, false);
            after.put(DECLARED, true);
        }
        return new Step(name, before, after, note, () -> jms.put(kind, name, settings));
    }
}
