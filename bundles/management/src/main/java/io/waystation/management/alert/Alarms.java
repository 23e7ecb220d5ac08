package io.waystation.management.alert;

import io.waystation.management.Action;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.auth.ActionGuard.Change;
import io.waystation.management.service.Operator;
import io.waystation.management.state.KeyValueCache;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What is wrong with the cluster, for one operator. Any thread. */
public final class Alarms {

    private static final String TEXT = "Waystation: alarms will come like this";

    private final Operator operator;
    private final AlarmBoard board;
    private final KeyValueCache settings;

    public Alarms(Operator operator, AlarmBoard board, KeyValueCache settings) {
        this.operator = operator;
        this.board = board;
        this.settings = settings;
    }

    /** Those that there are now, the most urgent kinds first. */
    public List<Alarm> list() {
        return operator.read(Action.SEE_CLUSTER, board::list);
    }

    /**
     * Tells everybody something who would be told of an alarm, as it is set now.
     *
     * @throws ManagementException INVALID when that is nobody, FAILED when somebody does not take
     *     it
     */
    public void tellTest() {
        operator.change(
                Action.TEST_NOTIFICATION,
                new Change("", "", ""),
                () -> {
                    List<AlarmReceiver> receivers =
                            AlarmReceiver.KINDS.stream()
                                    .map(kind -> kind.apply(settings.now()))
                                    .flatMap(Optional::stream)
                                    .toList();
                    if (receivers.isEmpty()) {
                        throw new ManagementException(
                                Reason.INVALID, "Nobody is to be told: save an address first");
                    }
                    receivers.forEach(
                            receiver -> receiver.tell(Map.of("text", TEXT, "event", "test")));
                });
    }
}
