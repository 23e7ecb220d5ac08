package io.waystation.store.lmdb.env;

import static io.waystation.store.lmdb.env.LmdbFile.META_PAGES;
import static io.waystation.store.lmdb.env.LmdbFile.PAGE_HEADER_LENGTH;

import io.waystation.store.lmdb.env.LmdbFile.Meta;
import io.waystation.store.lmdb.env.LmdbFile.Tree;
import io.waystation.store.lmdb.env.PageDamage.KeyGap;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Traverses the B-trees of an LMDB file with ordinary file I/O, to find the invalid pages that a
 * cursor must not visit. If the file is being written, the caller must hold a read transaction. Not
 * thread-safe.
 */
final class PageCheck {
    private static final int DEPTH_MAX = 32;
    private static final long NO_PAGE = -1;

    private final LmdbFile file;
    private final Meta meta;
    private final long filePages;
    private final boolean freesValues;
    private final List<KeyGap> gaps = new ArrayList<>();
    private byte @Nullable [] fromKey;
    private long bytesMax = Long.MAX_VALUE;
    private long bytes;
    private byte @Nullable [] nextKey;
    private byte @Nullable [] lastIntactKey;
    private boolean isFreeTree;
    private boolean isInGap;
    private boolean isTruncated;
    private long firstBadPage = NO_PAGE;

    /**
     * Creates a check of the B-tree pages of one LMDB commit.
     *
     * @param freesValues whether large values in the file are ever replaced; only then does LMDB
     *     read the headers of their overflow pages
     */
    PageCheck(LmdbFile file, Meta meta, boolean freesValues) throws IOException {
        this.file = file;
        this.meta = meta;
        this.filePages = file.length() / meta.pageBytes();
        this.freesValues = freesValues;
    }

    /**
     * Limits the traversal to one step of an incremental check.
     *
     * @param key the key at which to start, or null for the first key
     * @param stepBytes the approximate number of bytes to read
     */
    void limit(byte @Nullable [] key, long stepBytes) {
        fromKey = key;
        bytesMax = stepBytes;
    }

    /** Traverses the trees and returns their damage, or null if they are intact. */
    @Nullable PageDamage run(Path path) throws IOException {
        if (fromKey == null) {
            isFreeTree = true;
            walk(meta.free());
            isFreeTree = false;
        }
        walk(meta.main());
        if (isInGap) {
            gaps.add(new KeyGap(lastIntactKey, null));
        }
        if (firstBadPage == NO_PAGE) {
            return null;
        }
        String what =
                isTruncated
                        ? "truncated to " + file.length() + " bytes"
                        : "page " + firstBadPage + " is invalid";
        return new PageDamage(path + " is damaged: " + what, List.copyOf(gaps), isTruncated);
    }

    /**
     * Checks only the pages that one cursor move from or to a key can visit: the paths from the
     * root to the key's leaf and to its two neighboring leaves. If they are intact, adds the leaf's
     * key range to {@code checked} and returns true.
     */
    boolean runAround(byte[] key, CheckedKeys checked) throws IOException {
        Leaf leaf = descend(key, false);
        if (leaf == null
                || (leaf.low != null && descend(leaf.low, true) == null)
                || (leaf.high != null && descend(leaf.high, false) == null)) {
            return false;
        }
        checked.add(leaf.low, leaf.high);
        return true;
    }

    /**
     * Descends the B-tree to the leaf page that covers a key. If {@code isBelow} is true, descends
     * instead to the leaf that covers the keys just below it. Returns null if a page on the path is
     * invalid.
     */
    private @Nullable Leaf descend(byte[] key, boolean isBelow) throws IOException {
        Leaf range = new Leaf();
        long number = meta.main().root();
        for (int height = meta.main().depth(); height >= 1 && height <= DEPTH_MAX; height--) {
            TreePage page = intactPage(number, height, range.low, range.high);
            if (page == null) {
                return null;
            }
            if (height == 1) {
                return hasIntactValues(page) ? range : null;
            }
            int child = page.count() - 1;
            while (child > 0 && Arrays.compareUnsigned(page.key(child), key) > (isBelow ? -1 : 0)) {
                child--;
            }
            range.low = child == 0 ? range.low : page.key(child);
            range.high = child == page.count() - 1 ? range.high : page.key(child + 1);
            number = page.child(child);
        }
        return null;
    }

    /** The key range {@code [low, high)} of a leaf page. A null bound means unbounded. */
    private static final class Leaf {
        private byte @Nullable [] low;
        private byte @Nullable [] high;
    }

    long bytes() {
        return bytes;
    }

    /**
     * Returns the key from which the next step of an incremental traversal continues, or null if
     * the traversal is complete.
     */
    byte @Nullable [] nextKey() {
        return nextKey;
    }

    private void walk(Tree tree) throws IOException {
        if (tree.root() == NO_PAGE && tree.depth() == 0) {
            return;
        }
        if (tree.depth() < 1 || tree.depth() > DEPTH_MAX) {
            unreadable(0);
        } else {
            visit(tree.root(), tree.depth(), null, null);
        }
    }

    private void visit(long number, int height, byte @Nullable [] low, byte @Nullable [] high)
            throws IOException {
        TreePage page = intactPage(number, height, low, high);
        if (page == null) {
            unreadable(number);
        } else if (height > 1) {
            visitChildren(page, height - 1, low, high);
        } else {
            visitLeaf(number, page);
        }
    }

    private @Nullable TreePage intactPage(
            long number, int height, byte @Nullable [] low, byte @Nullable [] high)
            throws IOException {
        if (!exists(number, 1)) {
            return null;
        }
        TreePage page = new TreePage(read(number, meta.pageBytes()), height == 1);
        // Skip the key order and child count checks for LMDB's free-page tree. Its keys are
        // native-endian integers, and its branch pages may have a single child.
        boolean isIntact =
                page.isWellFormed(number)
                        && (isFreeTree
                                || (page.isOrdered(low, high)
                                        && (height == 1 || page.count() >= 2)));
        return isIntact ? page : null;
    }

    private void visitChildren(
            TreePage page, int height, byte @Nullable [] low, byte @Nullable [] high)
            throws IOException {
        for (int i = 0; i < page.count() && nextKey == null; i++) {
            byte[] from = i == 0 ? low : page.key(i);
            byte[] to = i == page.count() - 1 ? high : page.key(i + 1);
            if (bytes >= bytesMax && lastIntactKey != null && from != null) {
                nextKey = from;
            } else if (to == null || Arrays.compareUnsigned(fromKey, to) < 0) {
                visit(page.child(i), height, from, to);
            }
        }
    }

    private void visitLeaf(long number, TreePage page) throws IOException {
        if (!hasIntactValues(page)) {
            unreadable(number);
        } else if (!isFreeTree) {
            if (isInGap) {
                gaps.add(new KeyGap(lastIntactKey, page.key(0)));
            }
            isInGap = false;
            lastIntactKey = page.key(page.count() - 1);
        }
    }

    private boolean hasIntactValues(TreePage leaf) throws IOException {
        for (int i = 0; i < leaf.count(); i++) {
            if (!isIntactValue(leaf, i)) {
                return false;
            }
        }
        return true;
    }

    private boolean isIntactValue(TreePage page, int index) throws IOException {
        if (!page.overflows(index)) {
            return !isFreeTree || isFreeList(page.data(index));
        }
        long first = page.data(index).getLong(0);
        long length = PAGE_HEADER_LENGTH + page.dataLength(index);
        long pages = Math.ceilDiv(length, meta.pageBytes());
        if (length > Integer.MAX_VALUE || !exists(first, pages)) {
            return false;
        }
        if (!isFreeTree && !freesValues) {
            return true;
        }
        ByteBuffer run = read(first, isFreeTree ? (int) length : PAGE_HEADER_LENGTH);
        return TreePage.isOverflow(run, first, pages, meta.lastPage() + 1 - first)
                && (!isFreeTree
                        || isFreeList(run.position(PAGE_HEADER_LENGTH).slice().order(run.order())));
    }

    /**
     * Returns whether a value is a valid free list: a count followed by that many descending page
     * numbers.
     */
    private boolean isFreeList(ByteBuffer list) {
        long count = list.limit() < Long.BYTES ? -1 : list.getLong(0);
        if (count < 0 || count >= list.limit() / Long.BYTES) {
            return false;
        }
        long previous = meta.lastPage() + 1;
        for (int i = 1; i <= count; i++) {
            long number = list.getLong(i * Long.BYTES);
            if (number < META_PAGES || number >= previous) {
                return false;
            }
            previous = number;
        }
        return true;
    }

    private boolean exists(long first, long pages) {
        if (first < META_PAGES || first > meta.lastPage() - pages + 1) {
            return false;
        }
        isTruncated |= first + pages > filePages;
        return first + pages <= filePages;
    }

    private ByteBuffer read(long number, int length) throws IOException {
        bytes += Math.max(length, meta.pageBytes());
        return file.read(number * meta.pageBytes(), length);
    }

    private void unreadable(long number) {
        firstBadPage = firstBadPage == NO_PAGE ? Math.max(0, number) : firstBadPage;
        isInGap |= !isFreeTree;
    }
}
