package io.waystation.broker.group.produce;

import io.waystation.spi.log.BatchBuilder;

/**
 * A state change that is written atomically with the messages of a send, in the same record.
 * Confined to the group's executor.
 */
public interface SendEffect {
    /** The effect of a send that changes no other state. */
    SendEffect NONE =
            new SendEffect() {
                @Override
                public int lengthMax() {
                    return 0;
                }

                @Override
                public boolean isObsolete() {
                    return false;
                }

                @Override
                public void write(BatchBuilder batch) {
                    // There is no entry to write.
                }
            };

    int lengthMax();

    /**
     * Returns whether the change no longer applies, in which case the messages are not written
     * either.
     */
    boolean isObsolete();

    void write(BatchBuilder batch);
}
