package io.waystation.benchmark;

/** A store under test that writes messages in group commits. Not thread-safe. */
interface GroupCommits extends AutoCloseable {

    /**
     * Stores the given number of messages of {@link SendLoad#BODY_BYTES} bytes each. On return,
     * they are as durable as the store's flush mode guarantees.
     */
    void commit(int messages);

    /** Returns the total time that commits have waited for the background writer. */
    long waitedNs();

    @Override
    void close();
}
