package io.waystation.store.lmdb.env;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.internal.store.StoreScrub;
import io.waystation.store.lmdb.env.LmdbFile.Meta;
import io.waystation.store.lmdb.env.PageDamage.Move;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps LMDB from accessing the invalid pages of one file, which would abort the process. A file
 * with invalid pages is no longer written, but the keys on its other pages remain readable.
 * Thread-safe.
 */
public final class PageGuard {
    private final Path path;
    private final StoreHealth health;
    private final boolean freesValues;
    private volatile @Nullable PageDamage damage;

    /**
     * The key ranges checked so far. It is non-null only while pages are checked lazily, by each
     * read.
     */
    private volatile @Nullable CheckedKeys checkedKeys;

    private volatile boolean isChecked;
    private volatile boolean isClosed;

    /**
     * Creates the page guard for the LMDB environment in a directory.
     *
     * @param freesValues whether large values in the environment are ever replaced or deleted
     */
    public PageGuard(Path directory, StoreHealth health, boolean freesValues) {
        this.path = directory.resolve(Environment.DATA_FILE);
        this.health = health;
        this.freesValues = freesValues;
    }

    Path directory() {
        return Directories.parent(path);
    }

    /** Records that the guarded file is damaged, and returns the exception to throw. */
    public StoreDamagedException damaged(String problem) {
        return health.damaged(path + " is damaged: " + problem);
    }

    public boolean hasInvalidPages() {
        return damage != null;
    }

    /** Marks the file as closed, so that its later deletion is not reported as damage. */
    public void close() {
        isClosed = true;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Throws a {@link StoreDamagedException} if invalid pages have been found. */
    public void requireIntact() {
        PageDamage known = damage;
        if (known != null) {
            throw health.damaged(known.problem());
        }
    }

    /**
     * Returns whether cursor moves must be validated with {@link #checkMove}, because pages are
     * checked lazily or damage has been found.
     */
    boolean checksMoves() {
        return checkedKeys != null || damage != null;
    }

    void checkMove(Move move, ByteBuffer key) {
        CheckedKeys checked = checkedKeys;
        if (checked != null) {
            checkAround(key, checked);
        }
        PageDamage known = damage;
        if (known != null && known.blocks(move, key)) {
            throw health.damaged(known.problem());
        }
    }

    private void checkAround(ByteBuffer key, CheckedKeys checked) {
        byte[] bytes = new byte[key.remaining()];
        key.get(key.position(), bytes);
        if (isClosed || checked.contains(bytes)) {
            return;
        }
        try (LmdbFile file = LmdbFile.open(path)) {
            Meta meta = meta(file);
            if (!new PageCheck(file, meta, freesValues).runAround(bytes, checked)) {
                // Check the entire file, because only a complete traversal finds all damaged key
                // ranges.
                checkAll(file, meta);
            }
        } catch (IOException e) {
            if (!isClosed) {
                throw unreadable(e);
            }
        }
    }

    /**
     * Checks the meta pages and, if {@link StoreHealth} requires it, the B-trees. A large read-only
     * file is checked lazily as it is read, because such files are opened on the threads that serve
     * clients.
     */
    void checkBeforeOpen(boolean isReadOnly) {
        PageDamage known = damage;
        if (known == null || !known.isTruncated()) {
            try (LmdbFile file = LmdbFile.open(path)) {
                Meta meta = meta(file);
                // A file that ends before its last allocated page may still be intact. LMDB does
                // not write pages that were freed in the transaction that allocated them.
                boolean isShort = meta.lastPage() >= file.length() / meta.pageBytes();
                boolean isRequired = isShort || (!isChecked && health.isSuspect());
                long pages = meta.main().pages() + meta.free().pages();
                if ((!isChecked && health.takeRoutinePages(pages)) || (isRequired && !isReadOnly)) {
                    checkAll(file, meta);
                } else if (isRequired) {
                    checkedKeys = new CheckedKeys();
                }
            } catch (IOException e) {
                throw unreadable(e);
            }
            known = damage;
        }
        if (known != null && known.isTruncated()) {
            throw health.damaged(known.problem());
        }
    }

    private void checkAll(LmdbFile file, Meta meta) throws IOException {
        PageDamage found = new PageCheck(file, meta, freesValues).run(path);
        isChecked = true;
        damage = found;
        checkedKeys = null;
        if (found != null) {
            var _ = health.damaged(found.problem());
        }
    }

    private Meta meta(LmdbFile file) throws IOException {
        Meta meta = file.meta();
        if (meta == null) {
            throw damaged("its header is invalid");
        }
        return meta;
    }

    private StoreDamagedException unreadable(IOException e) {
        return Files.notExists(path)
                ? health.damaged(path + " is missing")
                : damaged("it cannot be read (" + e + ")");
    }

    /**
     * Starts an incremental check of the file's B-trees. The caller must hold a read transaction
     * during each step.
     */
    public StoreScrub scrub() {
        return new Pass();
    }

    private final class Pass implements StoreScrub {
        private byte @Nullable [] nextKey;
        private boolean isDone;

        @Override
        public long step() {
            requireIntact();
            if (isDone) {
                return DONE;
            }
            try (LmdbFile file = LmdbFile.open(path)) {
                Meta meta = file.meta();
                if (meta == null) {
                    damage = PageDamage.total(path + " is damaged: its header is invalid");
                    requireIntact();
                    return DONE;
                }
                PageCheck check = new PageCheck(file, meta, freesValues);
                check.limit(nextKey, ValueScrub.STEP_BYTES);
                if (check.run(path) != null) {
                    // Check the entire file, because only a complete traversal finds all damaged
                    // key ranges.
                    checkAll(file, meta);
                    requireIntact();
                }
                nextKey = check.nextKey();
                isDone = nextKey == null;
                return check.bytes();
            } catch (IOException e) {
                if (isClosed) {
                    return DONE;
                }
                throw unreadable(e);
            }
        }
    }
}
