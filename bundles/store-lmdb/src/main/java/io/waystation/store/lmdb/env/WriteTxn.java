package io.waystation.store.lmdb.env;

import org.lmdbjava.Dbi;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

import java.nio.ByteBuffer;

/** A change of an environment, as one step. Without {@link #commit} it never was. */
public final class WriteTxn extends View {

    WriteTxn(PageGuard guard, Dbi<ByteBuffer> database, Txn<ByteBuffer> txn) {
        super(guard, database, txn);
    }

    public void put(ByteBuffer key, ByteBuffer value) {
        database.put(txn, key, value);
    }

    /** Room for a value, to be filled before the next operation. */
    public ByteBuffer reserve(ByteBuffer key, int length) {
        return database.reserve(txn, key, length);
    }

    /** As {@link #reserve}, for a key behind all others. */
    public ByteBuffer append(ByteBuffer key, int length) {
        return database.reserve(txn, key, length, PutFlags.MDB_APPEND);
    }

    public boolean delete(ByteBuffer key) {
        return database.delete(txn, key);
    }

    /** Removes every key. */
    public void clear() {
        database.drop(txn);
    }

    /** Durable on return, with the flags that an environment is opened with. */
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
