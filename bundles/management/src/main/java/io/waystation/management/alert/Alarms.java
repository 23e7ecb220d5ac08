package io.waystation.management.alert;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.connect.ClusterStatus;
import io.waystation.management.state.KeyValueCache;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What is wrong with the cluster, for one operator. Any thread. */
public final class Alarms {

    public static final Action TEST_NOTIFICATION =
            Action.of("TEST_NOTIFICATION", Role.ADMINISTRATOR);

    private static final String TEXT = "Waystation: test notification";

    private final ActionContext context;
    private final AlarmBoard board;
    private final KeyValueCache settings;

    public Alarms(ActionContext context, AlarmBoard board, KeyValueCache settings) {
        this.context = context;
        this.board = board;
        this.settings = settings;
    }

    /** Those that there are now, the most urgent kinds first. */
    public List<Alarm> list() {
        return context.read(ClusterStatus.SEE_CLUSTER, board::list);
    }

    /**
     * Tells everybody something who would be told of an alarm, as it is set now.
     *
     * @throws ManagementException INVALID when that is nobody, FAILED when somebody does not take
     *     it
     */
    public void tellTest() {
        context.change(
                TEST_NOTIFICATION,
                new Change("", "", ""),
                () -> {
                    List<AlarmReceiver> receivers =
                            AlarmReceiver.KINDS.stream()
                                    .map(kind -> kind.apply(settings.now()))
                                    .flatMap(Optional::stream)
                                    .toList();
                    if (receivers.isEmpty()) {
                        throw Rejection.NO_RECEIVERS.exception();
                    }
                    receivers.forEach(
                            receiver -> receiver.tell(Map.of("text", TEXT, "event", "test")));
                });
    }

    /**
     * Returns the number of active alarms. It skips the session check, so that polling does not
     * keep an idle session alive.
     */
    public int count() {
        return board.list().size();
    }
}
