package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.Anchor;

import io.waystation.internal.call.RetentionReport;
import io.waystation.management.Action;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.retention.RetentionActions;
import io.waystation.management.monitoring.alert.Alarm;
import io.waystation.management.monitoring.alert.AlarmType;
import io.waystation.spi.alarm.AlarmSubject.Kind;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DetailView;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Creates the button or link that an alarm declares as its remedy. */
record AlarmRemedies(ConsoleView view) {
    /** Returns a text that is equal for the occurrences that have the same remedy. */
    static String target(Alarm alarm) {
        if (alarm.type().owner() == AlarmType.Owner.REPORTED) {
            return first(alarm, Kind.CONSUMER_GROUP, Links::consumerGroup)
                    .or(() -> first(alarm, Kind.TOPIC, Links::topic))
                    .orElse(alarm.type().page());
        }
        if (alarm.type().button().equals("jms-open")) {
            return first(
                            alarm,
                            Kind.JMS_QUEUE,
                            name -> Links.jmsDestination(DestinationKind.QUEUE, name))
                    .or(() ->
                            first(
                                    alarm,
                                    Kind.JMS_TOPIC,
                                    name -> Links.jmsDestination(DestinationKind.TOPIC, name)))
                    .orElse("");
        }
        if (alarm.type().button().equals("free-backlog")) {
            return alarm.item();
        }
        return alarm.type().button().isEmpty()
                ? alarm.fill(
                        alarm.type().page(),
                        text -> URLEncoder.encode(text, StandardCharsets.UTF_8))
                : alarm.group();
    }

    /** Returns the remedy, unless there is none in the console or the user may not apply it. */
    Optional<Component> of(Alarm alarm) {
        String id = alarm.type().button();
        String target = target(alarm);
        return switch (id) {
            case "" -> linkTo(target);
            case "jms-open" ->
                    Optional.of(target)
                            .filter(this::isElsewhere)
                            .map(url -> view.button(id, () -> Links.open(url)));
            case "free-backlog" -> new BacklogRemedy(this).of(target);
            case "release-space" ->
                    offer(RetentionActions.RELEASE_SPACE, id, () -> releaseSpace(target));
            case "resume-retention" ->
                    offer(RetentionActions.RESUME_RETENTION, id, () -> resumeRetention(target));
            case "confirm-retention" ->
                    offer(RetentionActions.CONFIRM_RETENTION, id, () -> confirmRetention(target));
            default -> throw new IllegalStateException("There is no button " + id);
        };
    }

    /** Returns a link to a page, unless that is the current one. */
    Optional<Component> linkTo(String url) {
        return !url.isEmpty() && isElsewhere(url) ? Optional.of(link(url)) : Optional.empty();
    }

    private boolean isElsewhere(String url) {
        return !(view instanceof DetailView<?> page && page.isAt(url));
    }

    private Anchor link(String url) {
        Anchor link = new Anchor(url, view.getTranslation("alarm.open"));
        link.addClassName("remedy");
        return link;
    }

    /** Returns a button if the user may run its action. */
    Optional<Component> offer(Action action, String id, Runnable onClick) {
        return view.operator().may(action)
                ? Optional.of(view.button(id, onClick))
                : Optional.empty();
    }

    /** Returns the page of an alarm's first subject of a kind. */
    private static Optional<String> first(Alarm alarm, Kind kind, UnaryOperator<String> page) {
        return alarm.names(kind).stream().findFirst().map(page);
    }

    private void releaseSpace(String group) {
        RetentionActions retention = view.operator().feature(RetentionActions.class);
        RetentionReport preview = retention.status(group);
        view.confirm(
                "release-space",
                view.getTranslation("retention.release", group),
                view.getTranslation(
                        "retention.release.effect",
                        Formats.bytes(preview.releaseBytes()),
                        preview.releaseUnread(),
                        preview.releaseBacklogs()),
                () ->
                        view.inBackground(
                                () -> retention.release(group, preview.releasePosition()),
                                view.getTranslation("retention.released")));
    }

    private void confirmRetention(String group) {
        RetentionActions retention = view.operator().feature(RetentionActions.class);
        RetentionReport preview = retention.status(group);
        view.confirm(
                "confirm-retention",
                view.getTranslation("retention.confirm", group),
                view.getTranslation(
                        "retention.confirm.effect",
                        preview.confirmUnread(),
                        preview.confirmBacklogs()),
                () ->
                        view.inBackground(
                                () -> retention.confirm(group),
                                view.getTranslation("retention.confirmed")));
    }

    private void resumeRetention(String group) {
        RetentionActions retention = view.operator().feature(RetentionActions.class);
        RetentionReport preview = retention.status(group);
        view.confirm(
                "resume-retention",
                view.getTranslation("retention.resume", group),
                view.getTranslation(
                        "retention.resume.effect",
                        preview.resumeUnread(),
                        preview.resumeBacklogs()),
                () ->
                        view.inBackground(
                                () -> retention.resume(group),
                                view.getTranslation("retention.resumed")));
    }
}
