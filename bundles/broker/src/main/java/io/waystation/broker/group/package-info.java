/**
 * The deterministic core of the broker. A node runs one {@link
 * io.waystation.broker.group.GroupEngine} per broker group. The engine validates commands, writes
 * their effects to the group's log through a replication strategy, and applies committed records.
 * It reaches threads, clocks, randomness and storage only through {@link
 * io.waystation.spi.env.NodeEnvironment} and {@link io.waystation.spi.store.GroupStore}, and opens
 * no sockets, so a simulator can run a whole group in one thread.
 *
 * <pre>{@code
 * SerialExecutor executor = environment.executor("group-a", 65536);
 * GroupStore store = provider.open(name, directory);
 * GroupEngine engine = new GroupEngine(setup, store, environment, executor, events);
 * engine.attach(strategy, ports);               // events.onMaster follows
 *
 * engine.send(new SendCommand("T", 0, 4, List.of(new MessageDraft(body, properties))) {
 *     public void committed() { ... messages().get(0).queueOffset() ... }
 *     public void refused(Refusal refusal) { ... }
 * });
 * engine.updateOffsets(group, new long[] {topic.queue(0)}, new long[] {5}, completion);
 * engine.view().queue(engine.view().topic("T"), 0).read(...);   // committed messages only
 *
 * engine.stop(() -> ...);                       // then close the executor and the store
 * }</pre>
 *
 * <p>Completions, replies and events are called on the group's executor, except that an immediate
 * refusal is reported on the caller's thread. They must not block.
 *
 * <p>Every state change is an entry in a batch record; {@link
 * io.waystation.broker.group.format.EntryCodec} and {@link io.waystation.spi.log.MessageEntry}
 * describe the layouts. The state is a function of the committed records only, and is kept in the
 * store's state table under the keys in {@link io.waystation.broker.group.format.StateKeys}.
 */
@NullMarked
package io.waystation.broker.group;

import org.jspecify.annotations.NullMarked;
