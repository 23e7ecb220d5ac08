package io.waystation.management.alert;

import io.waystation.management.ManagementException;
import io.waystation.management.alert.Alarm.Cause;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Tells somebody when an alarm begins and when it is over: of the nodes that reach each other one
 * does. What could not be told is told the next time, if it is still so. One thread; waits for
 * nobody.
 */
public final class Notifier {

    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);

    private final String node;
    private final Supplier<Optional<AlarmReceiver>> receiver;
    private final BooleanSupplier isTeller;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /** Of whoever is busy. */
    private final Map<Cause, Alarm> told = new HashMap<>();

    /**
     * @param receiver as it is set now
     * @param isTeller whether it is this node that tells; the others assume that it is told
     */
    public Notifier(
            String node, Supplier<Optional<AlarmReceiver>> receiver, BooleanSupplier isTeller) {
        this.node = node;
        this.receiver = receiver;
        this.isTeller = isTeller;
    }

    /**
     * @param alarms all that there are now
     */
    public void look(List<Alarm> alarms) {
        receiver.get()
                .filter(set -> isBusy.compareAndSet(false, true))
                .ifPresent(
                        set -> {
                            Thread unused =
                                    Thread.ofVirtual()
                                            .name("alarms")
                                            .start(() -> tell(set, alarms));
                        });
    }

    private void tell(AlarmReceiver to, List<Alarm> alarms) {
        try {
            Map<Cause, Alarm> now =
                    alarms.stream().collect(Collectors.toMap(Alarm::cause, alarm -> alarm));
            if (!isTeller.getAsBoolean()) {
                told.clear();
                told.putAll(now);
            }
            for (Alarm alarm : alarms) {
                if (!told.containsKey(alarm.cause())) {
                    to.tell(facts("begun", alarm));
                    told.put(alarm.cause(), alarm);
                }
            }
            for (Alarm alarm : List.copyOf(told.values())) {
                if (!now.containsKey(alarm.cause())) {
                    to.tell(facts("over", alarm));
                    told.remove(alarm.cause());
                }
            }
        } catch (ManagementException e) {
            LOG.warn("Failed to send alert notification: {}", e.getMessage());
        } finally {
            isBusy.set(false);
        }
    }

    private Map<String, Object> facts(String event, Alarm alarm) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("text", "Waystation, seen by %s: %s: %s".formatted(node, event, text(alarm)));
        facts.put("node", node);
        facts.put("event", event);
        facts.put("alarm", alarm.kind());
        facts.put("of", alarm.of());
        facts.put("subject", alarm.subject());
        facts.put("value", alarm.value());
        facts.put("since", Instant.ofEpochMilli(alarm.sinceMs()).toString());
        return facts;
    }

    private static String text(Alarm alarm) {
        String of = alarm.of();
        return switch (alarm.kind()) {
            case NO_NAME_SERVER -> "no name server is reachable";
            case NO_CONTROLLER -> "the controller has no leader";
            case NO_MASTER -> "broker group " + of + " has no master";
            case NODE_SILENT -> "node " + of + " does not respond";
            case REPLICA_BEHIND ->
                    "replica %s is out of sync or lagging: %d bytes".formatted(of, alarm.value());
            case DISK -> "the disk of node " + of + " is " + alarm.value() + " % full";
            case BACKLOG ->
                    "consumer group " + of + " has " + alarm.value() + " messages to consume";
            case BACKUP_FAILED -> "the last backup of broker group " + of + " failed";
            case BACKUP_OLD ->
                    alarm.value() == 0
                            ? "broker group " + of + " was never backed up"
                            : "the last backup of broker group %s is %d hours old"
                                    .formatted(of, alarm.value());
            case CERTIFICATE_URGENT, CERTIFICATE_ENDS ->
                    alarm.value() == 0
                            ? "a certificate of node " + of + " has expired or expires today"
                            : "a certificate of node %s expires in %d days"
                                    .formatted(of, alarm.value());
            case PLUGIN ->
                    "plugin %s on node %s: %s".formatted(alarm.subject(), of, alarm.detail());
            default -> "replica " + of + ": " + alarm.detail();
        };
    }
}
