package io.waystation.jmstests.differential;

import io.waystation.jmstests.differential.Step.Event;
import io.waystation.jmstests.differential.Step.Mode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Knows which messages each consumer is owed, so that a program receives only when one must arrive.
 * It predicts nothing that is compared. A queue has one consumer at a time.
 */
final class Model {
    final List<Store> stores = new ArrayList<>();
    final List<Client> clients = new ArrayList<>();

    record Selector(String text, Predicate<Map<String, Object>> test) {
        static final Selector ALL = new Selector("", _ -> true);

        boolean matches(Step.Send message) {
            return message.fields().containsKey(Program.LAST) || test.test(message.fields());
        }

        String written() {
            return text.isEmpty() ? "" : "(" + text + ") OR " + Program.LAST + " = 'yes'";
        }
    }

    /** A queue, or the subscription of a topic. */
    static final class Store {
        final String address;

        /** The addresses whose messages it gets. */
        final List<String> sources;

        final List<Copy> copies = new ArrayList<>();

        /** For a subscription: its selector, the client whose messages it omits, and its owner. */
        Selector selector = Selector.ALL;

        String omittedClient = "";
        String durableOwner = "";

        /** Classic puts what a consumer had prefetched before what its selector had passed. */
        boolean isOrdered = true;

        @Nullable Consumer consumer;

        Store(String address, List<String> sources) {
            this.address = address;
            this.sources = sources;
        }

        boolean isQueue() {
            return address.startsWith("/queue/");
        }

        Map<String, List<Event>> histories() {
            Map<String, List<Event>> histories = new LinkedHashMap<>();
            copies.forEach(copy -> histories.put(copy.message.label(), List.copyOf(copy.history)));
            return histories;
        }
    }

    static final class Copy {
        final Step.Send message;
        final List<Event> history = new ArrayList<>();
        boolean isHeld;

        Copy(Step.Send message) {
            this.message = message;
        }
    }

    static final class Client {
        final String name;
        final String user;
        final List<Consumer> consumers = new ArrayList<>();
        final List<Step.Send> uncommitted = new ArrayList<>();
        Mode mode = Mode.AUTO;
        int prefetch;
        boolean isConnected;
        List<String> options = List.of();

        Client(String name, String user) {
            this.name = name;
            this.user = user;
        }

        boolean holdsMessages() {
            return consumers.stream().anyMatch(consumer -> !consumer.held().isEmpty());
        }
    }

    record Consumer(String name, Client client, Store store, Selector selector) {
        /** Returns the messages that the application has received, and not acknowledged. */
        List<Copy> held() {
            return store.copies.stream().filter(copy -> copy.isHeld).toList();
        }

        List<Copy> owed() {
            return store.copies.stream()
                    .filter(copy -> !copy.isHeld && selector.matches(copy.message))
                    .toList();
        }

        /** Notes that the messages that it is owed may be on their way. */
        void doubtOwed() {
            owed().forEach(copy -> copy.history.add(Event.IN_DOUBT));
        }

        void release(Event event) {
            for (Copy copy : held()) {
                copy.history.add(event);
                copy.isHeld = false;
            }
        }
    }

    Stream<Consumer> consumers() {
        return clients.stream().flatMap(client -> client.consumers.stream());
    }

    /** Returns whether an open consumer is offered what is sent to an address. */
    boolean isConsumed(String address) {
        List<String> parts = List.of(address.split(",", -1));
        return consumers().flatMap(each -> each.store().sources.stream()).anyMatch(parts::contains);
    }

    void publish(Step.Send message) {
        for (String address : message.address().split(",", -1)) {
            for (Store store : stores) {
                if (store.sources.contains(address)
                        && store.selector.matches(message)
                        && !store.omittedClient.equals(message.client())) {
                    store.copies.add(new Copy(message));
                }
            }
        }
    }

    /** A transaction's messages enter a queue at its commit, but Classic numbers them earlier. */
    private static boolean isInOrderOfSending(List<Copy> copies) {
        List<Integer> numbers =
                copies.stream()
                        .map(copy -> Integer.valueOf(copy.message.label().substring(1)))
                        .toList();
        return numbers.equals(numbers.stream().sorted().toList());
    }

    void open(Consumer consumer) {
        consumer.client.consumers.add(consumer);
        consumer.store.consumer = consumer;
    }

    void close(Consumer consumer, Event event) {
        consumer.release(event);
        List<Copy> returned = consumer.owed();
        consumer.store.isOrdered &=
                !consumer.store.isQueue()
                        || (returned.equals(consumer.store.copies.subList(0, returned.size()))
                                && isInOrderOfSending(returned));
        consumer.client.consumers.remove(consumer);
        consumer.store.consumer = null;
        if (!consumer.store.isQueue() && consumer.store.durableOwner.isEmpty()) {
            stores.remove(consumer.store);
        }
    }
}
