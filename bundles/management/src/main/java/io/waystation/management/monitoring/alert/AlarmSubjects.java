package io.waystation.management.monitoring.alert;

import io.waystation.management.Resource;
import io.waystation.management.monitoring.alert.AlarmType.Owner;
import io.waystation.management.monitoring.alert.AlarmType.Scope;
import io.waystation.spi.alarm.AlarmSubject;
import io.waystation.spi.alarm.AlarmSubject.Kind;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives types to the names that identify an alarm, as its {@link AlarmType} declares them. It never
 * reads a sentence. Stateless.
 */
final class AlarmSubjects {
    private AlarmSubjects() {}

    /**
     * Returns the subjects of an alarm: where it occurs, and then what it concerns there.
     *
     * @param reported the subjects that a replica has sent with the alarm
     */
    static List<AlarmSubject> of(
            AlarmType type, String of, String item, List<AlarmSubject> reported) {
        String name = type.scope() == Scope.QUEUE ? of : withoutGroup(type, of, item);
        return Stream.concat(
                        places(type, of, item).stream(),
                        owners(type.owner(), name, reported).stream())
                .filter(subject -> !subject.name().isEmpty())
                .toList();
    }

    /** A node that reports for its replica starts the item with the broker group. */
    static String withoutGroup(AlarmType type, String of, String item) {
        return isRelayed(type, of) ? item.replaceFirst("^\\S+ ?", "") : item;
    }

    private static boolean isRelayed(AlarmType type, String of) {
        return type.scope() == Scope.REPLICA && !of.contains("@");
    }

    private static List<AlarmSubject> places(AlarmType type, String of, String item) {
        int at = of.indexOf('@');
        String group =
                isRelayed(type, of) ? item.split(" ", 2)[0] : of.substring(0, Math.max(0, at));
        return switch (type.scope()) {
            case NODE, REPLICA ->
                    List.of(Kind.NODE.named(of.substring(at + 1)), Kind.BROKER_GROUP.named(group));
            case GROUP -> List.of(Kind.BROKER_GROUP.named(of));
            case CLUSTER, QUEUE -> List.of();
        };
    }

    private static List<AlarmSubject> owners(
            Owner owner, String name, List<AlarmSubject> reported) {
        return switch (owner) {
            case CLUSTER, APPLICATION -> List.of();
            case TOPIC -> List.of(Kind.TOPIC.named(name));
            case CONSUMER_GROUP -> List.of(Kind.CONSUMER_GROUP.named(name.split("@", 2)[0]));
            case JMS_QUEUE -> List.of(Kind.JMS_QUEUE.named(name));
            case DESTINATION -> destination(name);
            case REPORTED -> reported;
        };
    }

    /** A temporary destination belongs to no role. */
    private static List<AlarmSubject> destination(String address) {
        String name = address.substring(address.indexOf(' ') + 1);
        if (address.startsWith("queue ")) {
            return List.of(Kind.JMS_QUEUE.named(name));
        }
        return address.startsWith("topic ") ? List.of(Kind.JMS_TOPIC.named(name)) : List.of();
    }

    /** Returns what a role must cover to see a subject; empty if it only says where an alarm is. */
    static Optional<Resource> resource(AlarmSubject subject) {
        return switch (subject.kind()) {
            case NODE, BROKER_GROUP -> Optional.empty();
            case TOPIC -> Optional.of(Resource.topic(subject.name()));
            case CONSUMER_GROUP -> Optional.of(Resource.group(subject.name()));
            case JMS_QUEUE, JMS_TOPIC -> Optional.of(Resource.destination(subject.name()));
        };
    }
}
