package io.waystation.simulation;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.pop.PopExpired;
import io.waystation.internal.store.ForwardingStore;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateTable;
import io.waystation.simulation.Violation.Rule;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Injects deliberate bugs into POP consumption and verifies that the invariant checks detect them.
 */
class PlantedPopFaultTest {

    @Test
    void detectsMissingRedelivery() {
        PlantedFaultTest.assertDetects(
                Rule.POP_LOSES_NOTHING,
                new Faults() {
                    @Override
                    public Incarnation.Listener around(Incarnation.Listener listener) {
                        return new ForwardingListener(listener) {
                            @Override
                            public void onPopExpired(Incarnation incarnation, PopExpired expired) {
                                PopReceipt receipt = expired.receipt();
                                incarnation
                                        .engine()
                                        .pops()
                                        .acknowledge(
                                                receipt.group(), List.of(receipt), ignoredReply());
                            }
                        };
                    }
                });
    }

    @Test
    void detectsDeliveriesLostOnRestart() {
        PlantedFaultTest.assertDetects(Rule.POP_GIVES_TO_ONE, losingPopState());
        PlantedFaultTest.assertDetects(Rule.POP_SETTLES_ONCE, losingPopState());
    }

    private static Faults losingPopState() {
        return new Faults() {
            @Override
            public GroupStore around(GroupStore real) {
                return new PopStateHidingStore(real);
            }
        };
    }

    /**
     * A deliberately faulty store that hides the persisted POP state from prefix scans, so that a
     * restart loses that state.
     */
    private static final class PopStateHidingStore extends ForwardingStore {
        PopStateHidingStore(GroupStore real) {
            super(real);
        }

        @Override
        public StateTable state() {
            StateTable all = super.state();
            return new StateTable() {
                @Override
                public byte @Nullable [] get(byte[] key) {
                    return all.get(key);
                }

                @Override
                public void scan(byte[] prefix, byte[] from, Visitor visitor) {
                    if (prefix.length == 0 || (prefix[0] != 'p' && prefix[0] != 'q')) {
                        all.scan(prefix, from, visitor);
                    }
                }
            };
        }
    }

    private static Reply<Integer> ignoredReply() {
        return new Reply<>() {
            @Override
            public void done(Integer settled) {
                // The test does not need the result of the command.
            }

            @Override
            public void refused(Refusal refusal) {
                // The test does not need to know whether the command was refused.
            }
        };
    }

    private static class ForwardingListener implements Incarnation.Listener {
        private final Incarnation.Listener real;

        ForwardingListener(Incarnation.Listener real) {
            this.real = real;
        }

        @Override
        public void onMaster() {
            real.onMaster();
        }

        @Override
        public void onPopExpired(Incarnation incarnation, PopExpired expired) {
            real.onPopExpired(incarnation, expired);
        }
    }
}
