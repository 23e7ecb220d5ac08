package io.waystation.store.lmdb.env;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.store.StoreDamagedException;
import io.waystation.store.lmdb.env.PageDamage.Move;

import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.SeekOp;
import org.lmdbjava.Txn;

import java.nio.ByteBuffer;

/**
 * What a transaction sees of its environment: keys in unsigned byte order. A search leaves the view
 * at the key it found; {@link #key} and {@link #value} are memory of LMDB, to be read only until
 * the next search, and slices of them until the view is closed. For one thread at a time.
 */
public abstract sealed class View implements AutoCloseable permits ReadView, WriteTxn {
    private static final int KEY_BYTES_MAX = 511;

    private final PageGuard guard;
    final Dbi<ByteBuffer> database;
    final Txn<ByteBuffer> txn;
    final Cursor<ByteBuffer> cursor;
    private final ByteBuffer sought = ByteBuffer.allocateDirect(KEY_BYTES_MAX);

    View(PageGuard guard, Dbi<ByteBuffer> database, Txn<ByteBuffer> txn) {
        this.guard = guard;
        this.database = database;
        this.txn = txn;
        this.cursor = database.openCursor(txn);
    }

    /** This view's buffer for the next key, cleared; the searches take it flipped. */
    public final ByteBuffer newKey() {
        return sought.clear();
    }

    /** Goes to exactly this key. */
    public final boolean exact(ByteBuffer key) {
        return get(key, GetOp.MDB_SET_KEY);
    }

    /** Goes to the greatest key at or before this one, if it starts as this one does. */
    public final boolean floor(ByteBuffer key, int prefixLength) {
        if (get(key, GetOp.MDB_SET_RANGE)) {
            if (cursor.key().equals(key)) {
                return true;
            }
            return seek(SeekOp.MDB_PREV) && startsAs(key, prefixLength);
        }
        return seek(SeekOp.MDB_LAST) && startsAs(key, prefixLength);
    }

    /** Goes to the smallest key at or behind this one, if it starts as this one does. */
    public final boolean ceiling(ByteBuffer key, int prefixLength) {
        return get(key, GetOp.MDB_SET_RANGE) && startsAs(key, prefixLength);
    }

    /** Goes to the next key, if it starts as the given one does. */
    public final boolean next(ByteBuffer key, int prefixLength) {
        return seek(SeekOp.MDB_NEXT) && startsAs(key, prefixLength);
    }

    private boolean get(ByteBuffer key, GetOp operation) {
        guard.checkMove(Move.SEARCH, key);
        try {
            return cursor.get(key, operation);
        } catch (LmdbException failed) {
            throw unreadable(failed);
        }
    }

    private boolean seek(SeekOp operation) {
        // The last key is sought only after a search behind it, which has been checked.
        if (guard.checksMoves() && operation != SeekOp.MDB_LAST) {
            guard.checkMove(operation == SeekOp.MDB_NEXT ? Move.NEXT : Move.PREVIOUS, cursor.key());
        }
        try {
            return cursor.seek(operation);
        } catch (LmdbException failed) {
            throw unreadable(failed);
        }
    }

    private WaystationException unreadable(LmdbException failed) {
        return Failures.isDamage(failed)
                ? damaged(String.valueOf(failed.getMessage()))
                : new WaystationException(
                        Category.ERROR,
                        "Cannot read " + guard.directory() + ": " + failed.getMessage(),
                        failed);
    }

    /** Records that this view's file is damaged, and returns the error. */
    public final StoreDamagedException damaged(String what) {
        return guard.damaged(what);
    }

    public final ByteBuffer key() {
        return cursor.key();
    }

    public final ByteBuffer value() {
        return cursor.val();
    }

    private boolean startsAs(ByteBuffer key, int prefixLength) {
        ByteBuffer found = cursor.key();
        if (found.remaining() < prefixLength) {
            return false;
        }
        for (int i = 0; i < prefixLength; i++) {
            if (found.get(i) != key.get(i)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public abstract void close();
}
