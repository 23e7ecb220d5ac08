package io.waystation.simulation.jms;

import io.waystation.broker.jms.store.Table;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.StateTable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Counts the payloads and message rows that a node reads from its store. */
final class StoreReads {
    /** The value of {@link #payloadReads} at each read on the group's executor. */
    final List<Integer> readsOnExecutor = new ArrayList<>();

    /** Runs once, in the next payload read of a background scan. */
    Runnable duringScan = () -> {};

    int payloadReads;
    int rowsScanned;

    private final JmsNode node;

    StoreReads(JmsNode node) {
        this.node = node;
    }

    void crashAndCountReads() {
        node.storeFault =
                real -> {
                    MessageFinder finder = counting(real.finder());
                    StateTable state = counting(real.state());
                    GroupStore store =
                            JmsNode.replacing(GroupStore.class, real, "finder", () -> finder);
                    return JmsNode.replacing(GroupStore.class, store, "state", () -> state);
                };
        node.crash();
    }

    private MessageFinder counting(MessageFinder real) {
        return (MessageFinder)
                Proxy.newProxyInstance(
                        MessageFinder.class.getClassLoader(),
                        new Class<?>[] {MessageFinder.class},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals("openEntries")) {
                                // The default reader calls entryAt, which counts.
                                return InvocationHandler.invokeDefault(proxy, method);
                            }
                            if (method.getName().equals("entryAt")) {
                                payloadReads++;
                                if (node.executor.inExecutor()) {
                                    readsOnExecutor.add(payloadReads);
                                } else {
                                    duringScan.run();
                                    duringScan = () -> {};
                                }
                            }
                            return method.invoke(real, arguments);
                        });
    }

    private StateTable counting(StateTable real) {
        return new StateTable() {
            @Override
            public byte[] get(byte[] key) {
                return real.get(key);
            }

            @Override
            public void scan(byte[] prefix, byte[] from, Visitor visitor) {
                real.scan(
                        prefix,
                        from,
                        (key, value) -> {
                            boolean isMessage =
                                    key.length > 1
                                            && Stream.of(
                                                            Table.AVAILABLE,
                                                            Table.INDEX,
                                                            Table.RUN,
                                                            Table.RUN_INDEX)
                                                    .anyMatch(table -> table.contains(key));
                            rowsScanned += isMessage ? 1 : 0;
                            return visitor.visit(key, value);
                        });
            }
        };
    }
}
