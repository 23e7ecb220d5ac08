package io.waystation.jmstests.differential;

import io.waystation.jmstests.differential.Step.Body;
import io.waystation.jmstests.differential.Step.Mode;
import io.waystation.jmstests.protocols.StompClient;
import io.waystation.jmstests.protocols.StompClient.Frame;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Executes a program with STOMP frames, and waits for the receipt of each. */
final class StompApplication extends Application {
    private final Map<String, Client> clients = new HashMap<>();
    private final Map<String, Consumer> consumers = new HashMap<>();
    private final Map<String, Frame> received = new HashMap<>();
    private final Map<String, String> expirations = new HashMap<>();

    private record Consumer(Client client, Deque<Frame> unread, Map<String, Frame> seen) {}

    private final class Client {
        final StompClient socket;
        final Mode mode;
        String version = "1.2";
        int transactions;
        boolean isInTransaction;

        Client(StompClient socket, Mode mode) {
            this.socket = socket;
            this.mode = mode;
        }

        /** Reads a frame, and returns whether it is another one than a message. */
        boolean read() throws IOException, Refusal {
            Frame frame = socket.read();
            if (frame.command().equals("ERROR")) {
                throw new Refusal("ERROR", frame.get("message"));
            } else if (frame.command().equals("MESSAGE")) {
                get(consumers, frame.get("subscription")).unread.add(frame);
                return false;
            }
            return true;
        }

        void call(String command, String body, List<String> headers) throws IOException, Refusal {
            socket.write(command + "\nreceipt:r", body, headers.toArray(String[]::new));
            boolean isConfirmed = false;
            while (!isConfirmed) {
                isConfirmed = read();
            }
        }

        /** Adds the frame to the client's transaction, if it uses transactions. */
        void work(String command, String body, List<String> headers) throws IOException, Refusal {
            List<String> all = new ArrayList<>(headers);
            if (mode == Mode.TRANSACTED) {
                if (!isInTransaction) {
                    call("BEGIN", "", List.of("transaction:t" + ++transactions));
                }
                isInTransaction = !command.equals("COMMIT") && !command.equals("ABORT");
                all.add("transaction:t" + transactions);
            }
            call(command, body, all);
        }

        String escape(Object value) {
            return version.equals("1.0") ? value.toString() : value.toString().replace(":", "\\c");
        }

        String unescape(String value) {
            return version.equals("1.0") ? value : value.replace("\\c", ":");
        }
    }

    StompApplication(Program program, int port) {
        super(program, port);
    }

    @Override
    void connect(Step.Connect step, int port) throws IOException, Refusal {
        Client client = new Client(new StompClient(port), step.mode());
        step.options().forEach(option -> client.version = option.replace("accept-version=", ""));
        try {
            client.socket.socket.setSoTimeout(WAIT_MS);
            client.socket.write(
                    "CONNECT",
                    "",
                    "accept-version:" + client.version,
                    "login:" + step.user(),
                    "passcode:" + Brokers.PASSWORD,
                    "client-id:" + clientIdOf(step.client()));
            client.read();
        } catch (IOException | Refusal e) {
            client.socket.close();
            throw e;
        }
        clients.put(step.client(), client);
    }

    @Override
    void disconnect(String name, boolean isDropped) throws IOException, Refusal {
        Client client = get(clients, name);
        clients.remove(name);
        try (StompClient _ = client.socket) {
            if (!isDropped) {
                client.call("DISCONNECT", "", List.of());
            }
        }
    }

    @Override
    void flush(String client) throws IOException, Refusal {
        // The broker itself acknowledges under ack:auto, possibly after it has written the message.
        get(clients, client).call("SEND", "", List.of("destination:/topic/OPEN.BARRIER"));
    }

    @Override
    void closeAll() throws IOException {
        for (Client client : clients.values()) {
            client.socket.close();
        }
    }

    @Override
    Refusal refusalOf(Exception thrown) throws Exception {
        return switch (thrown) {
            case Refusal refusal -> refusal;
            case SocketTimeoutException _ -> throw thrown;
            case IOException _ -> new Refusal("closed", thrown.toString());
            default -> throw thrown;
        };
    }

    @Override
    Map<String, String> next(String name) throws IOException, Refusal {
        Consumer consumer = get(consumers, name);
        while (consumer.unread.isEmpty()) {
            consumer.client.read();
        }
        Frame frame = consumer.unread.remove();
        consumer.seen.put(frame.get(LABEL), frame);
        received.put(frame.get(LABEL), frame);
        Map<String, String> fields = new TreeMap<>(frame.headers());
        fields.replaceAll((header, value) ->
                switch (header) {
                    case "message-id", "ack", "timestamp" -> "set";
                    case "expires" ->
                            value.equals(expirations.getOrDefault(frame.get(LABEL), "0"))
                                    ? "as sent"
                                    : "changed";
                    default ->
                            consumer.client
                                    .unescape(value)
                                    .replaceFirst("(/remote-temp-[a-z]+/).*", "$1");
                });
        fields.put("body", shorten(frame.body()));
        return fields;
    }

    @Override
    Outcome execute(Step step) throws IOException, Refusal {
        switch (step) {
            case Step.Send send -> send(send);
            case Step.Subscribe subscribe -> subscribe(subscribe);
            case Step.Close(String name) ->
                    get(consumers, name).client.call("UNSUBSCRIBE", "", List.of("id:" + name));
            case Step.Unsubscribe(String client, String name) ->
                    get(clients, client)
                            .call(
                                    "UNSUBSCRIBE",
                                    "",
                                    List.of("id:" + name, "activemq.subscriptionName:" + name));
            case Step.Acknowledge(String name, String label) -> settle("ACK", name, label);
            case Step.Reject(String name, String label) -> settle("NACK", name, label);
            case Step.Commit(String client) -> get(clients, client).work("COMMIT", "", List.of());
            case Step.Rollback(String client) -> get(clients, client).work("ABORT", "", List.of());
            default -> throw new IllegalArgumentException(step.toString());
        }
        return Outcome.OK;
    }

    private void settle(String command, String name, String label) throws IOException, Refusal {
        Consumer consumer = get(consumers, name);
        Frame message = get(consumer.seen, label);
        consumer.client.work(
                command,
                "",
                consumer.client.version.equals("1.2")
                        ? List.of("id:" + message.get("ack"))
                        : List.of(
                                "subscription:" + name, "message-id:" + message.get("message-id")));
    }

    private void subscribe(Step.Subscribe step) throws IOException, Refusal {
        Client client = get(clients, step.client());
        List<String> headers = new ArrayList<>();
        headers.add("id:" + step.consumer());
        headers.add("destination:" + step.address());
        headers.add(
                switch (client.mode) {
                    case AUTO, DUPS_OK -> "ack:auto";
                    case CLIENT -> "ack:client";
                    case INDIVIDUAL, TRANSACTED -> "ack:client-individual";
                });
        step.options()
                .forEach((option, value) ->
                        headers.add(
                                switch (option) {
                                            case "selector", "browser", "transformation" -> option;
                                            case "durable" -> "activemq.subscriptionName";
                                            default -> "activemq." + option;
                                        }
                                        + ":"
                                        + client.escape(value)));
        consumers.put(step.consumer(), new Consumer(client, new ArrayDeque<>(), new HashMap<>()));
        client.call("SUBSCRIBE", "", headers);
    }

    private void send(Step.Send step) throws IOException, Refusal {
        Client client = get(clients, step.client());
        Map<String, Object> fields = new TreeMap<>(step.fields());
        fields.put(LABEL, step.label());
        fields.put(SENDER, userOf(step.client()));
        fields.put(
                "destination",
                step.address().startsWith("reply:")
                        ? client.unescape(
                                Objects.requireNonNull(
                                        get(received, step.address().substring("reply:".length()))
                                                .get("reply-to")))
                        : step.address());
        if (fields.remove("ttl") instanceof Integer ttlMs) {
            long expiresMs = System.currentTimeMillis() + (ttlMs == EXPIRED ? -1_000 : ttlMs);
            expirations.put(step.label(), Long.toString(expiresMs));
            fields.put("expires", expiresMs);
        }
        String body = textOf(step);
        if (step.body() == Body.BYTES) {
            body += "\0";
            fields.put("content-length", body.getBytes(StandardCharsets.UTF_8).length);
        }
        client.work(
                "SEND",
                body,
                fields.entrySet().stream()
                        .map(field -> field.getKey() + ":" + client.escape(field.getValue()))
                        .toList());
    }
}
