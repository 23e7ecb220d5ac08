/**
 * The write-ahead journal, which stores checksum-chained frames in preallocated, recycled files. It
 * is the only storage that an acknowledgement waits for. {@link
 * io.waystation.store.lmdb.journal.Journal} is the entry point; {@code FileHeader}, {@code
 * FrameHeader} and {@code StartRecord} describe the file formats.
 */
@NullMarked
package io.waystation.store.lmdb.journal;

import org.jspecify.annotations.NullMarked;
