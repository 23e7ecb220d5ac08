package io.waystation.store.lmdb.env;

import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

import java.nio.ByteBuffer;

/**
 * An atomic write transaction. Closing it without {@link #commit} discards its changes. Not
 * thread-safe.
 */
public final class WriteTxn extends View {

    WriteTxn(PageGuard guard, Dbi<ByteBuffer> database, Txn<ByteBuffer> txn) {
        super(guard, database, txn);
    }

    public void put(ByteBuffer key, ByteBuffer value) {
        database.put(txn, key, value);
    }

    /**
     * Reserves space for a value. The caller must fill the returned buffer before the next
     * operation.
     */
    public ByteBuffer reserve(ByteBuffer key, int length) {
        return database.reserve(txn, key, length);
    }

    /** Reserves space like {@link #reserve}, for a key that is greater than all existing keys. */
    public ByteBuffer append(ByteBuffer key, int length) {
        return database.reserve(txn, key, length, PutFlags.MDB_APPEND);
    }

    public boolean delete(ByteBuffer key) {
        return database.delete(txn, key);
    }

    /**
     * Reserves space like {@link #reserve}, and moves the cursor to the key. That spares the search
     * from the root if the key is on the cursor's page, as sorted keys often are.
     */
    public ByteBuffer reserveAtCursor(ByteBuffer key, int length) {
        return cursor.reserve(key, length);
    }

    /** Deletes a key if it exists, and moves the cursor as {@link #reserveAtCursor} does. */
    public void deleteAtCursor(ByteBuffer key) {
        if (cursor.get(key, GetOp.MDB_SET)) {
            cursor.delete();
        }
    }

    /** Removes every key. */
    public void clear() {
        database.drop(txn);
    }

    /**
     * Commits the transaction. It is durable on return, because environments use LMDB's default
     * flags.
     */
    public void commit() {
        cursor.close();
        txn.commit();
    }

    @Override
    public void close() {
        cursor.close();
        txn.close();
    }
}
