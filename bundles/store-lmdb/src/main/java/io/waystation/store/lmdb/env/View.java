package io.waystation.store.lmdb.env;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.PageDamage.Move;

import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.SeekOp;
import org.lmdbjava.Txn;

import java.nio.ByteBuffer;

/**
 * A cursor over the keys that a transaction sees, in unsigned byte order. A successful search
 * positions the cursor at the key found. {@link #key} and {@link #value} return buffers over LMDB's
 * memory that are valid until the next search; slices of them are valid until the view is closed.
 * Only one thread at a time may use a view.
 */
public abstract sealed class View implements AutoCloseable permits ReadView, WriteTxn {
    private static final int KEY_BYTES_MAX = 511;

    private final PageGuard guard;
    final Dbi<ByteBuffer> database;
    final Txn<ByteBuffer> txn;
    final Cursor<ByteBuffer> cursor;
    private final ByteBuffer keyBuffer = ByteBuffer.allocateDirect(KEY_BYTES_MAX);

    View(PageGuard guard, Dbi<ByteBuffer> database, Txn<ByteBuffer> txn) {
        this.guard = guard;
        this.database = database;
        this.txn = txn;
        this.cursor = database.openCursor(txn);
    }

    /**
     * Clears and returns this view's reusable key buffer. Flip it before passing it to a search.
     */
    public final ByteBuffer newKey() {
        return keyBuffer.clear();
    }

    /** Moves to the given key, and returns whether it exists. */
    public final boolean exact(ByteBuffer key) {
        return get(key, GetOp.MDB_SET_KEY);
    }

    /**
     * Moves to the greatest key less than or equal to the given key. Returns whether there is one
     * that shares its first {@code prefixLength} bytes.
     */
    public final boolean floor(ByteBuffer key, int prefixLength) {
        if (get(key, GetOp.MDB_SET_RANGE)) {
            if (cursor.key().equals(key)) {
                return true;
            }
            return seek(SeekOp.MDB_PREV) && hasPrefixOf(key, prefixLength);
        }
        return seek(SeekOp.MDB_LAST) && hasPrefixOf(key, prefixLength);
    }

    /**
     * Moves to the smallest key greater than or equal to the given key. Returns whether there is
     * one that shares its first {@code prefixLength} bytes.
     */
    public final boolean ceiling(ByteBuffer key, int prefixLength) {
        return get(key, GetOp.MDB_SET_RANGE) && hasPrefixOf(key, prefixLength);
    }

    /**
     * Moves to the next key. Returns whether there is one that shares its first {@code
     * prefixLength} bytes with the given key.
     */
    public final boolean next(ByteBuffer key, int prefixLength) {
        return seek(SeekOp.MDB_NEXT) && hasPrefixOf(key, prefixLength);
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
        // MDB_LAST needs no page check. It is used only after a search beyond the last key, and
        // that search has checked the same pages.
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
        return LmdbErrors.isDamage(failed)
                ? damaged(String.valueOf(failed.getMessage()))
                : new WaystationException(
                        Category.ERROR,
                        "Cannot read " + guard.directory() + ": " + failed.getMessage(),
                        failed);
    }

    /** Records that this view's file is damaged, and returns the exception to throw. */
    public final StoreDamagedException damaged(String problem) {
        return guard.damaged(problem);
    }

    public final ByteBuffer key() {
        return cursor.key();
    }

    public final ByteBuffer value() {
        return cursor.val();
    }

    private boolean hasPrefixOf(ByteBuffer key, int prefixLength) {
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
