package io.waystation.jmstests.differential;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jmstests.differential.Step.Event;

import jakarta.jms.JMSException;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Executes one program against one broker. A subclass speaks the protocol. */
abstract class Application {
    /** The longest wait for something that must happen. */
    static final int WAIT_MS = Integer.getInteger("jms.waitMs", 30_000);

    /** The fields of a {@link Step.Send} that are no properties. */
    static final Set<String> HEADERS =
            Set.of("persistent", "priority", "ttl", "delay", "type", "correlation-id", "reply-to");

    /** The time to live of a message that has expired when its send returns. */
    static final int EXPIRED = 1;

    static final String DELAY = "AMQ_SCHEDULED_DELAY";

    /** Properties that each message has. */
    static final String LABEL = "label";

    static final String SENDER = "sender";

    /** Fields that each protocol reports under these names. */
    static final String REDELIVERED = "redelivered";

    static final String COUNT = "JMSXDeliveryCount";

    private static final Comparator<Map<String, String>> BY_LABEL =
            Comparator.comparing(message -> get(message, LABEL));

    final Program program;
    private final int port;
    private final Map<String, Step.Connect> logins = new HashMap<>();
    private final Map<String, TcpRelay> relays = new HashMap<>();
    private final Map<String, Long> dueMs = new HashMap<>();

    /** A broker or a client has refused a step. */
    static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;

        final String kind;

        Refusal(String kind, String detail) {
            super(detail);
            this.kind = kind;
        }
    }

    Application(Program program, int port) {
        this.program = program;
        this.port = port;
    }

    /** Returns the outcome of each step, up to one that stops the program. */
    static List<Outcome> run(Program program, int port) throws Exception {
        Application application =
                program.protocol == Protocol.STOMP
                        ? new StompApplication(program, port)
                        : new JmsApplication(program, port);
        List<Outcome> trace = new ArrayList<>();
        try {
            for (Step step : program.steps) {
                trace.add(application.outcomeOf(step));
                if (trace.getLast().result().equals(Outcome.STOPPED)) {
                    break;
                }
            }
        } finally {
            application.closeAll();
            for (TcpRelay relay : application.relays.values()) {
                relay.close();
            }
        }
        return trace;
    }

    abstract void connect(Step.Connect step, int port) throws Exception;

    /** Closes a connection in order, or frees what is left of one that has been dropped. */
    abstract void disconnect(String client, boolean isDropped) throws Exception;

    /** Waits for a consumer's next message, and returns its fields. */
    abstract Map<String, String> next(String consumer) throws Exception;

    /** Executes any other step. */
    abstract Outcome execute(Step step) throws Exception;

    /** Returns the refusal that an exception stands for, or rethrows it. */
    abstract Refusal refusalOf(Exception thrown) throws Exception;

    abstract void closeAll() throws Exception;

    /** Waits until the broker has executed all that a client has written. */
    abstract void flush(String client) throws Exception;

    final String userOf(String client) {
        return get(logins, client).user();
    }

    final String clientIdOf(String client) {
        return program.name + "-" + client;
    }

    /** Returns what an earlier step has created, unless that step was refused. */
    static <T> T get(Map<String, T> created, String name) {
        return Objects.requireNonNull(created.get(name), name);
    }

    static String textOf(Step.Send send) {
        return switch (send.body()) {
            case EMPTY, NONE -> "";
            case LARGE -> send.label().repeat(70_000);
            default -> "Grüße 订单 " + send.label();
        };
    }

    static String shorten(String body) {
        return body.length() < 100 ? body : body.length() + " characters, hash " + body.hashCode();
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMillis(WAIT_MS));
    }

    /** Some calls of the clients have no timeout of their own. */
    private Outcome outcomeOf(Step step) throws InterruptedException {
        FutureTask<Outcome> task = new FutureTask<>(() -> attempt(step));
        Thread thread = Thread.startVirtualThread(task);
        try {
            return task.get(2L * WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            return new Outcome(Outcome.STOPPED, Arrays.toString(thread.getStackTrace()), List.of());
        } catch (ExecutionException e) {
            return new Outcome(Outcome.STOPPED, String.valueOf(e.getCause()), List.of());
        } finally {
            task.cancel(true);
        }
    }

    private Outcome attempt(Step step) throws Exception {
        try {
            return dispatch(step);
        } catch (Exception e) {
            Refusal refusal = refusalOf(e);
            return new Outcome(refusal.kind, String.valueOf(refusal.getMessage()), List.of());
        }
    }

    private Outcome dispatch(Step step) throws Exception {
        List<Map<String, String>> messages = new ArrayList<>();
        switch (step) {
            case Step.Connect connect -> {
                connect(connect, portFor(connect.client()));
                logins.put(connect.client(), connect);
                return Outcome.OK;
            }
            case Step.Disconnect(String client) -> {
                disconnect(client, false);
                return Outcome.OK;
            }
            case Step.Drop(String client) -> {
                flush(client);
                get(relays, client).reset();
                disconnect(client, true);
                await().until(() -> isFree(get(logins, client)));
                return Outcome.OK;
            }
            case Step.Send send -> {
                if (send.fields().getOrDefault(DELAY, send.fields().get("delay"))
                        instanceof Long delayMs) {
                    dueMs.put(send.label(), System.currentTimeMillis() + delayMs);
                }
                return execute(send);
            }
            case Step.Subscribe subscribe when subscribe.options().containsKey("priority") -> {
                execute(subscribe);
                // A consumer gets its credit after it has been confirmed.
                flush(subscribe.client());
                return Outcome.OK;
            }
            case Step.Receive receive ->
                    messages.add(determined(receive(receive.consumer()), receive.history()));
            case Step.Collect collect -> {
                while (messages.size() < collect.count()) {
                    messages.add(receive(collect.consumer()));
                }
                messages.sort(BY_LABEL);
            }
            case Step.Drain drain -> {
                String label = "";
                while (!label.equals(drain.sentinel())) {
                    Map<String, String> message = receive(drain.consumer());
                    label = get(message, LABEL);
                    messages.add(
                            determined(message, drain.histories().getOrDefault(label, List.of())));
                }
                if (!drain.isOrdered()) {
                    messages.sort(BY_LABEL);
                }
            }
            default -> {
                return execute(step);
            }
        }
        return Outcome.of(messages);
    }

    private Map<String, String> receive(String consumer) throws Exception {
        Map<String, String> message = next(consumer);
        Long due = dueMs.get(message.get(LABEL));
        if (due != null) {
            message.put("early", Boolean.toString(System.currentTimeMillis() < due));
        }
        return message;
    }

    private static Map<String, String> determined(
            Map<String, String> message, List<Event> history) {
        if (history.contains(Event.IN_DOUBT)) {
            message.remove(COUNT);
            if (history.stream().allMatch(Event.IN_DOUBT::equals)) {
                message.remove(REDELIVERED);
            }
        }
        return message;
    }

    /** Only a client whose socket is cut needs a relay. */
    private int portFor(String client) throws IOException {
        if (!program.steps.contains(new Step.Drop(client))) {
            return port;
        }
        if (!relays.containsKey(client)) {
            relays.put(client, new TcpRelay(port));
        }
        return get(relays, client).port();
    }

    private boolean isFree(Step.Connect login) throws Exception {
        try {
            connect(login, port);
        } catch (JMSException | Refusal _) {
            return false;
        }
        disconnect(login.client(), false);
        return true;
    }
}
