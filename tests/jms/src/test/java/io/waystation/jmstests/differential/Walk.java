package io.waystation.jmstests.differential;

import io.waystation.jmstests.differential.Model.Client;
import io.waystation.jmstests.differential.Model.Consumer;
import io.waystation.jmstests.differential.Model.Copy;
import io.waystation.jmstests.differential.Model.Selector;
import io.waystation.jmstests.differential.Model.Store;
import io.waystation.jmstests.differential.Step.Body;
import io.waystation.jmstests.differential.Step.Event;
import io.waystation.jmstests.differential.Step.Mode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes the first part of a program: two users take random steps on a few destinations, and then
 * everything that is left is drained.
 */
final class Walk {
    private static final int STEPS = 60;

    /** Keeps a message far from the brokers' limits on deliveries, and its pauses short. */
    private static final int RETRIES_MAX = 3;

    private static final String DURABLE = "durable";

    private static final List<Selector> SELECTORS =
            List.of(
                    Selector.ALL,
                    Selector.ALL,
                    Selector.ALL,
                    new Selector("color = 'red'", fields -> "red".equals(fields.get("color"))),
                    new Selector("JMSType IS NULL", fields -> !fields.containsKey("type")),
                    new Selector(
                            "amount > 50",
                            fields -> fields.get("amount") instanceof Integer n && n > 50));

    private final Program program;
    private final Choices choose;
    private final Model model = new Model();
    private final boolean isStomp;
    private final List<String> topics;
    private final List<String> targets = new ArrayList<>();

    Walk(Program program, Choices choose) {
        this.program = program;
        this.choose = choose;
        isStomp = program.protocol == Protocol.STOMP;
        topics = List.of(program.newTopic(), program.newTopic());
    }

    void write() {
        createDestinations();
        for (String user : List.of(Brokers.ALICE, Brokers.BOB)) {
            model.clients.add(new Client(user, user));
        }
        int end = program.steps.size() + STEPS;
        while (program.steps.size() < end) {
            step(choose.of(model.clients));
            model.stores.stream().filter(store -> !store.isOrdered).forEach(this::drain);
        }
        model.consumers().toList().stream().filter(_ -> choose.oneIn(2)).forEach(this::flush);
        model.clients.stream().filter(client -> client.isConnected).forEach(this::disconnect);
        model.stores.forEach(this::drain);
    }

    private void createDestinations() {
        String queue = program.newQueue();
        model.stores.add(new Store(queue, List.of(queue)));
        targets.addAll(List.of(queue, queue, queue, topics.getFirst(), choose.of(topics)));
        if (choose.oneIn(2)) {
            String second = program.newQueue();
            model.stores.add(new Store(second, List.of(second)));
            targets.addAll(List.of(second, queue + "," + second));
        } else {
            String topic = "VirtualTopic." + program.name;
            String virtual = "/queue/Consumer.A." + topic;
            model.stores.add(new Store(virtual, List.of(virtual, "/topic/" + topic)));
            program.add(new Step.Close(program.subscribe(Program.MAIN, virtual)));
            targets.addAll(List.of("/topic/" + topic, "/topic/" + topic));
        }
    }

    private void step(Client client) {
        if (!client.isConnected) {
            connect(client);
            return;
        }
        int kind = choose.below(40);
        if (kind < 11) {
            send(client);
        } else if (kind < 15) {
            subscribe(client);
        } else if (kind < 16) {
            browse(client);
        } else if (kind < 17) {
            unsubscribe(client);
        } else if (kind < 20 && client.mode == Mode.TRANSACTED) {
            endTransaction(client);
        } else if (client.consumers.isEmpty()) {
            subscribe(client);
        } else if (kind < 31) {
            receive(choose.of(client.consumers));
        } else if (kind < 35) {
            acknowledge(choose.of(client.consumers));
        } else if (kind < 37) {
            recover(client);
        } else if (kind < 39) {
            close(choose.of(client.consumers));
        } else if (choose.oneIn(2) || client.mode == Mode.DUPS_OK) {
            // With DUPS_OK, the model does not know what the client has acknowledged.
            disconnect(client);
        } else {
            drop(client);
        }
    }

    private void connect(Client client) {
        client.mode = choose.mode();
        client.prefetch = choose.of(isStomp ? 3 : 0, 1, 2, 1_000, 1_000);
        client.isConnected = true;
        List<String> options = choose.tuning();
        client.options = options;
        if (!isStomp) {
            options.add("jms.prefetchPolicy.all=" + client.prefetch);
        }
        program.add(new Step.Connect(client.name, client.user, client.mode, options));
    }

    private void send(Client client) {
        Map<String, Object> fields = choose.fields();
        int kind = choose.below(20);
        if (kind == 0) {
            fields.put("ttl", Application.EXPIRED);
        } else if (kind == 1) {
            fields.put(Application.DELAY, 3_600_000L);
        } else if (kind == 2 && !isStomp && client.user.equals(Brokers.BOB)) {
            program.send(client.name, "/queue/READ." + program.name, Body.TEXT, fields);
            return;
        }
        String target = choose.of(targets);
        Body body = choose.body();
        if (kind == 0 && model.isConsumed(target)) {
            // A race would decide whether Classic dispatches it, and its client can then hang.
            return;
        }
        Step.Send send = program.send(client.name, target, body, fields);
        if (kind >= 2 && client.mode == Mode.TRANSACTED) {
            client.uncommitted.add(send);
        } else if (kind >= 2) {
            model.publish(send);
        }
        if (client.mode == Mode.TRANSACTED && send.body() == Body.LARGE) {
            // A subscription that began before the commit would show a listed difference.
            commit(client);
        }
    }

    private void subscribe(Client client) {
        if (client.consumers.size() == 2) {
            return;
        }
        Selector selector = choose.of(SELECTORS);
        Map<String, String> options = new TreeMap<>();
        Store store =
                choose.oneIn(3)
                        ? subscription(client, selector, options)
                        : choose.of(model.stores.stream().filter(Store::isQueue).toList());
        if (store.consumer != null) {
            return;
        }
        if (!store.isQueue()) {
            selector = store.selector;
        }
        if (!selector.text().isEmpty()) {
            options.put("selector", selector.written());
        }
        if (isStomp) {
            options.put("prefetchSize", Integer.toString(client.prefetch));
        }
        String name = program.subscribe(client.name, store.address, options);
        model.open(new Consumer(name, client, store, selector));
    }

    /** Returns a new subscription, or the client's durable one. */
    private Store subscription(Client client, Selector selector, Map<String, String> options) {
        boolean isDurable = choose.oneIn(2);
        String topic = choose.oneIn(4) ? topics.getLast() : topics.getFirst();
        // Classic stores a durable subscription for each topic, and keeps no order among them.
        Store store =
                !isDurable && choose.oneIn(3)
                        ? new Store("/topic/OPEN." + program.name + choose.of(".*", ".>"), topics)
                        : new Store(topic, List.of(topic));
        store.selector = selector;
        if (isDurable) {
            options.put(DURABLE, DURABLE);
            store.durableOwner = client.name;
            for (Store former : durableOf(client)) {
                if (former.consumer != null
                        || !choose.oneIn(4)
                        || (former.address.equals(store.address)
                                && former.selector.equals(selector))) {
                    return former;
                }
                // Another topic or selector replaces the subscription.
                model.stores.remove(former);
            }
        } else if (choose.oneIn(3)) {
            options.put("noLocal", "true");
            store.omittedClient = client.name;
        }
        model.stores.add(store);
        return store;
    }

    private List<Store> durableOf(Client client) {
        return model.stores.stream().filter(each -> each.durableOwner.equals(client.name)).toList();
    }

    private void unsubscribe(Client client) {
        for (Store store : durableOf(client)) {
            if (store.consumer == null) {
                program.add(new Step.Unsubscribe(client.name, DURABLE));
                model.stores.remove(store);
            }
        }
    }

    private void browse(Client client) {
        Store queue = choose.of(model.stores.stream().filter(Store::isQueue).toList());
        Consumer consumer = queue.consumer;
        boolean isPartlyAcknowledged =
                consumer != null
                        && !consumer.held().isEmpty()
                        && consumer.client().mode == Mode.TRANSACTED
                        && !Collections.disjoint(
                                consumer.client().options, Choices.EARLY_ACKNOWLEDGEMENTS);
        // In a client that sorts, the end of a browse can overtake messages of a low priority.
        boolean sorts = client.options.contains("jms.messagePrioritySupported=true");
        if (!isStomp && !isPartlyAcknowledged && !sorts) {
            program.add(
                    new Step.Browse(client.name, queue.address, choose.of(SELECTORS).written()));
        }
    }

    /** Receives a message if one must arrive, and returns whether it did. */
    private boolean receive(Consumer consumer) {
        Client client = consumer.client();
        if (consumer.owed().isEmpty() || isWindowFull(consumer)) {
            return false;
        }
        Copy copy = consumer.owed().getFirst();
        program.add(new Step.Receive(consumer.name(), List.copyOf(copy.history)));
        copy.isHeld = true;
        if (client.mode == Mode.AUTO || client.mode == Mode.DUPS_OK) {
            consumer.store().copies.remove(copy);
        } else if (isStomp && client.mode == Mode.TRANSACTED) {
            program.add(new Step.Acknowledge(consumer.name(), copy.message.label()));
        }
        return true;
    }

    /** A JMS client widens its window as it receives, but Classic forgets that at a rollback. */
    private boolean isWindowFull(Consumer consumer) {
        int prefetch = consumer.client().prefetch;
        List<Copy> held = consumer.held();
        boolean isFixed =
                isStomp
                        || (program.protocol == Protocol.OPENWIRE
                                && held.stream()
                                        .flatMap(copy -> copy.history.stream())
                                        .anyMatch(Event::isRetry));
        return isFixed && prefetch > 0 && held.size() >= prefetch;
    }

    private void acknowledge(Consumer consumer) {
        Client client = consumer.client();
        List<Copy> held = consumer.held();
        if (held.isEmpty()) {
            return;
        } else if (client.mode == Mode.TRANSACTED) {
            commit(client);
            return;
        }
        Copy named = choose.of(held);
        List<Copy> earlier = held.subList(0, held.indexOf(named));
        program.add(new Step.Acknowledge(consumer.name(), named.message.label()));
        consumer.store().copies.remove(named);
        if (client.mode == Mode.CLIENT && isStomp) {
            consumer.store().copies.removeAll(earlier);
        } else if (client.mode == Mode.CLIENT) {
            removeHeld(client);
        }
    }

    private static void removeHeld(Client client) {
        client.consumers.forEach(consumer -> consumer.store().copies.removeAll(consumer.held()));
    }

    private void commit(Client client) {
        program.add(new Step.Commit(client.name));
        removeHeld(client);
        client.uncommitted.forEach(model::publish);
        client.uncommitted.clear();
    }

    private void endTransaction(Client client) {
        if (choose.oneIn(2)) {
            commit(client);
        } else {
            recover(client);
        }
    }

    private void recover(Client client) {
        if (client.consumers.stream()
                .flatMap(consumer -> consumer.held().stream())
                .anyMatch(copy -> copy.history.size() >= RETRIES_MAX)) {
            return;
        }
        // On Classic, a waiting message can overtake one that an AMQP transaction returns.
        if (program.protocol == Protocol.AMQP
                && client.mode == Mode.TRANSACTED
                && client.consumers.stream()
                        .anyMatch(each ->
                                !each.held().isEmpty() && each.owed().size() > client.prefetch)) {
            return;
        }
        if (client.mode == Mode.TRANSACTED) {
            program.add(new Step.Rollback(client.name));
            client.uncommitted.clear();
            if (isStomp && client.holdsMessages()) {
                // An ABORT redelivers nothing. The messages return when their subscriptions end.
                List.copyOf(client.consumers).forEach(this::closeNow);
            }
            client.consumers.forEach(consumer -> consumer.release(Event.ROLLED_BACK));
        } else if (!isStomp && client.holdsMessages()) {
            program.add(new Step.Recover(client.name));
            client.consumers.forEach(consumer -> consumer.release(Event.RECOVERED));
        }
    }

    private void close(Consumer consumer) {
        Client client = consumer.client();
        if (program.protocol == Protocol.AMQP && !consumer.store().isQueue()) {
            // Classic marks the prefetch of a durable subscription, although the client releases
            // it.
            consumer.doubtOwed();
        }
        boolean isDeferred =
                client.mode == Mode.TRANSACTED
                        || (program.protocol == Protocol.AMQP && !consumer.held().isEmpty());
        if (!isDeferred) {
            closeNow(consumer);
        } else if (isStomp) {
            commit(client);
            closeNow(consumer);
        } else if (client.mode == Mode.TRANSACTED) {
            // The clients keep such a consumer open until its messages are settled.
            program.add(new Step.Close(consumer.name()));
            boolean isCommit = choose.oneIn(2);
            if (isCommit) {
                commit(client);
            } else {
                program.add(new Step.Rollback(client.name));
                client.uncommitted.clear();
                client.consumers.forEach(each -> each.release(Event.ROLLED_BACK));
            }
            model.close(consumer, Event.HELD_AT_CLOSE);
        } else {
            program.add(new Step.Close(consumer.name()));
            disconnect(client);
        }
    }

    private void closeNow(Consumer consumer) {
        receivePushed(consumer);
        program.add(new Step.Close(consumer.name()));
        model.close(consumer, Event.HELD_AT_CLOSE);
    }

    /** A STOMP application gets whatever the broker writes, so it must wait for all of that. */
    private void receivePushed(Consumer consumer) {
        if (isStomp && consumer.client().mode == Mode.TRANSACTED) {
            consumer.doubtOwed();
        } else if (isStomp) {
            boolean hasReceived = true;
            while (hasReceived) {
                hasReceived = receive(consumer);
            }
        }
    }

    private void disconnect(Client client) {
        // OpenWire names only the last delivery of all consumers, and AMQP names none.
        boolean isInDoubt =
                program.protocol == Protocol.AMQP || (!isStomp && client.consumers.size() > 1);
        end(client, new Step.Disconnect(client.name), Event.HELD_AT_DISCONNECT, isInDoubt);
    }

    private void drop(Client client) {
        end(client, new Step.Drop(client.name), Event.HELD_AT_DROP, !isStomp);
    }

    private void end(Client client, Step step, Event event, boolean isInDoubt) {
        for (Consumer consumer : List.copyOf(client.consumers)) {
            receivePushed(consumer);
            if (program.protocol == Protocol.AMQP && client.mode == Mode.TRANSACTED) {
                // Qpid JMS rolls back while its links are open, so the messages may arrive once
                // more.
                consumer.release(event);
            }
            if (isInDoubt) {
                consumer.doubtOwed();
            }
            model.close(consumer, event);
        }
        program.add(step);
        client.uncommitted.clear();
        client.isConnected = false;
    }

    /** Receives up to a sentinel, which shows any message that the consumer was not owed. */
    private void flush(Consumer consumer) {
        String source = consumer.store().sources.getFirst();
        model.publish(program.send(Program.MAIN, source, Body.TEXT, Map.of(Program.LAST, "yes")));
        while (!consumer.owed().isEmpty()) {
            if (!receive(consumer)) {
                acknowledge(consumer);
            }
        }
    }

    private void drain(Store store) {
        if (store.isQueue()) {
            program.drainQueue(store.address, store.histories(), store.isOrdered);
            store.copies.clear();
            store.isOrdered = true;
            return;
        }
        String owner = store.durableOwner;
        program.add(new Step.Connect(owner, owner, Mode.AUTO, List.of()));
        Map<String, String> options = new TreeMap<>(Map.of(DURABLE, DURABLE));
        if (!store.selector.text().isEmpty()) {
            options.put("selector", store.selector.written());
        }
        String consumer = program.subscribe(owner, store.address, options);
        program.drain(consumer, store.sources.getFirst(), store.histories(), true);
        program.add(new Step.Disconnect(owner));
    }
}
