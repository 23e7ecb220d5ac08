package io.waystation.simulation;

import static org.junit.jupiter.api.Assertions.fail;

import io.waystation.internal.store.ForwardingStore;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.simulation.Violation.Rule;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicaListener;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Injects deliberate bugs into a broker group and verifies that the intended invariant check
 * detects each one.
 */
class PlantedFaultTest {
    /**
     * The maximum number of seeds to try. Some bugs appear in only one of 200 seeds, and unrelated
     * code changes can alter which seeds those are, so the limit has a wide margin.
     */
    private static final int SEEDS_MAX = 2_000;

    private static final int CHANGE_LOST_ONE_IN = 20;
    private static final int REFUSED_ONE_IN = 10;
    private static final long FAR_FUTURE_MS = 1_800_000_000_000L;
    private static final long STEP_MS = 1000;

    @Test
    void detectsReplyBeforeCommit() {
        assertDetects(
                Rule.ACKNOWLEDGED_IS_COMMITTED,
                new Faults() {
                    @Override
                    public boolean checksApplied() {
                        return false;
                    }

                    @Override
                    public ReplicationStrategy around(ReplicationStrategy real, GroupStore store) {
                        return ProxyReplica.strategy(real, EarlyReplica::new);
                    }
                });
    }

    @Test
    void detectsApplyBeforeCommit() {
        assertDetects(Rule.APPLIED_IS_COMMITTED, strategy(EarlyReplica::new));
    }

    /**
     * A deliberately faulty replica that reports a record as committed as soon as it is appended.
     */
    private static final class EarlyReplica extends ProxyReplica {
        EarlyReplica(Replica real, ReplicaContext context) {
            super(real, context);
        }

        @Override
        public void propose(Term term, BatchRecord record) {
            super.propose(term, record);
            context.listener().onCommitted(context.log().bounds().lastIndex());
        }
    }

    @Test
    void detectsUncommittedReads() {
        assertDetects(
                Rule.READ_IS_COMMITTED,
                store(real ->
                        new ForwardingStore(real) {
                            @Override
                            public QueueIndex queue(long queue) {
                                return new LeakyQueue(real, queue);
                            }
                        }));
    }

    @Test
    void detectsOverlayThatOutlivesItsMastership() {
        AtomicLong timeMs = new AtomicLong(FAR_FUTURE_MS);
        assertDetects(
                Rule.ACKNOWLEDGED_IS_COMMITTED,
                new Faults() {
                    @Override
                    public ReplicationStrategy around(ReplicationStrategy real, GroupStore store) {
                        StepDownHidingListener[] listener = new StepDownHidingListener[1];
                        ReplicationStrategy hiding =
                                ProxyReplica.withListener(
                                        real,
                                        broker -> listener[0] = new StepDownHidingListener(broker));
                        return ProxyReplica.strategy(
                                hiding,
                                (replica, context) ->
                                        new StaleProposalReplica(
                                                replica, context, listener[0], timeMs));
                    }
                });
    }

    /**
     * A deliberately faulty listener that notifies the broker of the first election only, and drops
     * all later role changes.
     */
    private static final class StepDownHidingListener extends ProxyListener {
        private Term currentTerm = Term.NONE;

        StepDownHidingListener(ReplicaListener real) {
            super(real);
        }

        @Override
        public void onMaster(Term term) {
            boolean isFirst = currentTerm.equals(Term.NONE);
            currentTerm = term;
            if (isFirst) {
                real.onMaster(term);
            }
        }

        @Override
        public void onSlave(Term term, @Nullable NodeId master) {
            // The injected bug: the broker is not notified that the replica has become a slave.
        }
    }

    /**
     * A deliberately faulty replica that accepts proposals from an earlier term as if they belonged
     * to the current one.
     */
    private static final class StaleProposalReplica extends ProxyReplica {
        private final StepDownHidingListener listener;
        private final AtomicLong timeMs;

        StaleProposalReplica(
                Replica real,
                ReplicaContext context,
                StepDownHidingListener listener,
                AtomicLong timeMs) {
            super(real, context);
            this.listener = listener;
            this.timeMs = timeMs;
        }

        @Override
        public void propose(Term term, BatchRecord record) {
            long end = context.log().bounds().endPosition();
            // The store time is advanced so that the run fails on the intended invariant, and not
            // on the check that store times never decrease.
            real.propose(
                    listener.currentTerm,
                    new RecordEdit(record)
                            .moveTo(end)
                            .storeTime(timeMs.addAndGet(STEP_MS))
                            .finish());
        }
    }

    @Test
    void detectsUncommittedTailAppliedAtStart() {
        assertDetects(
                Rule.APPLIED_IS_COMMITTED,
                strategy((real, context) ->
                        new ProxyReplica(real, context) {
                            @Override
                            public void start() {
                                long last = context.log().bounds().lastIndex();
                                context.listener().onCommitted(last);
                                super.start();
                            }
                        }));
    }

    @Test
    void detectsOffsetsAssignedFromAppliedState() {
        assertDetects(
                Rule.OFFSETS_ARE_DENSE,
                new Faults() {
                    @Override
                    public ReplicationStrategy around(ReplicationStrategy real, GroupStore store) {
                        return ProxyReplica.strategy(
                                real,
                                (replica, context) ->
                                        editing(
                                                replica,
                                                context,
                                                record ->
                                                        new RecordEdit(record)
                                                                .offsets(queue ->
                                                                        store.queue(queue)
                                                                                .nextOffset())
                                                                .finish()));
                    }
                });
    }

    @Test
    void detectsDecreasingStoreTimes() {
        assertDetects(
                Rule.TIME_GOES_ON,
                strategy((real, context) ->
                        editing(
                                real,
                                context,
                                record ->
                                        new RecordEdit(record)
                                                .storeTime(context.environment().clock().wallMs())
                                                .finish())));
    }

    @Test
    void detectsLostStateChange() {
        AtomicInteger changes = new AtomicInteger();
        assertDetects(
                Rule.STATE_IS_REPLAY,
                store(real ->
                        new ForwardingStore(real) {
                            @Override
                            public void apply(
                                    long index, @Nullable BatchRecord record, StateChanges all) {
                                StateChanges some = new StateChanges();
                                all.forEach((key, value) -> {
                                    if (changes.incrementAndGet() % CHANGE_LOST_ONE_IN == 0) {
                                        return;
                                    }
                                    if (value == null) {
                                        some.delete(key);
                                    } else {
                                        some.put(key, value);
                                    }
                                });
                                real.apply(index, record, some);
                            }
                        }));
    }

    @Test
    void detectsEarlyTimerDelivery() {
        assertDetects(Rule.WAITS_UNSEEN, store(real -> withState(real, new EarlyTimerTable(real))));
    }

    /**
     * A deliberately faulty state table that reports each scheduled message as due earlier than it
     * is.
     */
    private record EarlyTimerTable(GroupStore store) implements StateTable {
        private static final byte TIMER = 'd';
        private static final int EARLY_MS = 150;

        @Override
        public byte @Nullable [] get(byte[] key) {
            return store.state().get(key);
        }

        @Override
        public void scan(byte[] prefix, byte[] from, Visitor visitor) {
            store.state()
                    .scan(
                            prefix,
                            from,
                            (key, value) -> {
                                if (key[0] == TIMER && prefix.length == 1) {
                                    ByteBuffer bytes = ByteBuffer.wrap(key);
                                    bytes.putLong(1, bytes.getLong(1) - EARLY_MS);
                                }
                                return visitor.visit(key, value);
                            });
        }
    }

    @Test
    void detectsDuplicateTimerDelivery() {
        assertDetects(Rule.WAITS_UNSEEN, store(real -> withoutDeletionsOf(real, (byte) 'd')));
    }

    @Test
    void detectsUndeletedHalfMessages() {
        assertDetects(Rule.WAITS_UNSEEN, store(real -> withoutDeletionsOf(real, (byte) 'r')));
    }

    private static GroupStore withoutDeletionsOf(GroupStore real, byte keyPrefix) {
        return new ForwardingStore(real) {
            @Override
            public void apply(long index, @Nullable BatchRecord record, StateChanges all) {
                StateChanges some = new StateChanges();
                all.forEach((key, value) -> {
                    if (value != null) {
                        some.put(key, value);
                    } else if (key[0] != keyPrefix) {
                        some.delete(key);
                    }
                });
                real.apply(index, record, some);
            }
        };
    }

    @Test
    void detectsVisibleHalfMessages() {
        assertDetects(
                Rule.WAITS_UNSEEN,
                store(real ->
                        new ForwardingStore(real) {
                            @Override
                            public MessageFinder finder() {
                                return new LeakyFinder(real.finder());
                            }
                        }));
    }

    private static GroupStore withState(GroupStore real, StateTable table) {
        return new ForwardingStore(real) {
            @Override
            public StateTable state() {
                return table;
            }
        };
    }

    @Test
    void detectsCommandsWithoutReply() {
        assertDetects(
                Rule.ONE_REPLY,
                new Faults() {
                    @Override
                    public ReplicationStrategy around(ReplicationStrategy real, GroupStore store) {
                        return ProxyReplica.withListener(real, SilentListener::new);
                    }
                });
    }

    /**
     * A deliberately faulty listener that drops all role and commit events once the replica has
     * lost mastership for the first time.
     */
    private static final class SilentListener extends ProxyListener {
        private boolean wasMaster;
        private boolean isSilent;

        SilentListener(ReplicaListener real) {
            super(real);
        }

        @Override
        public void onMaster(Term term) {
            wasMaster = true;
            if (!isSilent) {
                super.onMaster(term);
            }
        }

        @Override
        public void onSlave(Term term, @Nullable NodeId master) {
            isSilent = isSilent || wasMaster;
            if (!isSilent) {
                super.onSlave(term, master);
            }
        }

        @Override
        public void onCommitted(long index) {
            if (!isSilent) {
                super.onCommitted(index);
            }
        }
    }

    @Test
    void detectsStoredRefusedMessages() {
        AtomicInteger proposals = new AtomicInteger();
        assertDetects(
                Rule.REFUSED_IS_NOT_STORED,
                strategy((real, context) ->
                        new ProxyReplica(real, context) {
                            @Override
                            public void propose(Term term, BatchRecord record) {
                                super.propose(term, record);
                                if (proposals.incrementAndGet() % REFUSED_ONE_IN == 0) {
                                    throw new WaystationException(
                                            Category.RETRY, "Refused although appended");
                                }
                            }
                        }));
    }

    @Test
    void detectsGroupThatStaysDown() {
        assertDetects(
                Rule.GROUP_LIVES,
                new Faults() {
                    @Override
                    public ReplicationStrategy around(ReplicationStrategy real, GroupStore store) {
                        return ProxyReplica.withListener(
                                real,
                                broker ->
                                        new ProxyListener(broker) {
                                            @Override
                                            public void onMaster(Term term) {
                                                // The injected bug: the broker is never notified
                                                // that the replica has become master.
                                            }
                                        });
                    }
                });
    }

    private static Replica editing(
            Replica real, ReplicaContext context, Function<BatchRecord, BatchRecord> edit) {
        return new ProxyReplica(real, context) {
            @Override
            public void propose(Term term, BatchRecord record) {
                super.propose(term, edit.apply(record));
            }
        };
    }

    private interface ReplicaFault {
        Replica around(Replica real, ReplicaContext context);
    }

    private static Faults strategy(ReplicaFault fault) {
        return new Faults() {
            @Override
            public ReplicationStrategy around(ReplicationStrategy real, GroupStore store) {
                return ProxyReplica.strategy(real, fault::around);
            }
        };
    }

    private static Faults store(Function<GroupStore, GroupStore> fault) {
        return new Faults() {
            @Override
            public GroupStore around(GroupStore real) {
                return fault.apply(real);
            }
        };
    }

    /**
     * Asserts that the simulation reports a violation of the given rule for at least one of the
     * first {@code SEEDS_MAX} seeds.
     */
    static void assertDetects(Rule rule, Faults faults) {
        Map<Long, Rule> found = new TreeMap<>();
        for (long seed = 1; seed <= SEEDS_MAX; seed++) {
            try {
                new Simulation(seed, faults).run();
            } catch (Violation violation) {
                if (violation.rule() == rule) {
                    return;
                }
                found.put(seed, violation.rule());
            }
        }
        fail("not found in " + SEEDS_MAX + " seeds; found was " + found);
    }
}
