package io.waystation.store.lmdb.journal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * Opens a journal in two phases. It first reads and validates all files without changing anything.
 * It then starts a new journal incarnation (see {@link StartRecord}) at the recovered end of the
 * log. An instance is used once, by one thread.
 */
final class JournalLoader {
    private static final Logger LOG = LoggerFactory.getLogger(JournalLoader.class);
    private static final long FIRST_SEQUENCE = 1;

    final Path directory;
    final JournalFiles files;
    final JournalSettings settings;
    final ChainRule rule;
    final FilePool pool;
    final MetaFiles meta;

    /** The journal files that contain the log's frames, set by {@link #run}. */
    final List<LiveFile> live = new ArrayList<>();

    /** The end of the log, set by {@link #run}. */
    LogEnd tail = new LogEnd();

    /**
     * The files that are named {@code journal-<sequence>.log} but are no longer part of the log, in
     * sequence order.
     */
    private final List<JournalFile> stale = new ArrayList<>();

    private final SortedMap<Long, JournalFile> filesBySequence = new TreeMap<>();
    private final List<String> spares = new ArrayList<>();
    private final List<String> unfinished = new ArrayList<>();
    private @Nullable StartFile startFile;

    JournalLoader(
            Path directory,
            JournalFiles files,
            JournalSettings settings,
            Executor background,
            ChainRule rule) {
        this.directory = directory;
        this.files = files;
        this.settings = settings;
        this.rule = rule;
        this.pool = new FilePool(directory, files, settings, background);
        this.meta = new MetaFiles(directory, files);
    }

    StartFile startFile() {
        return Objects.requireNonNull(startFile);
    }

    void run() throws IOException {
        files.createDirectory(directory);
        scanDirectory();
        boolean isNew = startFile == null || startFile.get().firstSequence() == 0;
        if (isNew) {
            stale.addAll(filesBySequence.values());
        } else {
            recover(startFile().get());
        }
        // All validation is complete, so the directory may be modified from here on.
        for (String name : unfinished) {
            files.delete(directory.resolve(name));
        }
        for (String name : spares) {
            pool.adopt(name);
        }
        if (isNew) {
            create();
        } else {
            startIncarnation(startFile().get());
        }
    }

    private void scanDirectory() throws IOException {
        boolean hasStart = false;
        for (String name : files.list(directory)) {
            if (name.equals(FileNames.START)) {
                hasStart = true;
            } else if (name.endsWith(FileNames.TEMPORARY)) {
                unfinished.add(name);
            } else if (name.startsWith(FileNames.META_PREFIX)) {
                meta.load(name);
            } else if (FileNames.spareNumber(name) >= 0) {
                spares.add(name);
            } else if (FileNames.liveSequence(name) >= 0) {
                filesBySequence.put(
                        FileNames.liveSequence(name), files.open(directory.resolve(name)));
            }
        }
        if (hasStart) {
            startFile = StartFile.open(directory, files);
        } else if (!filesBySequence.isEmpty()) {
            throw JournalErrors.damaged(directory.resolve(FileNames.START), "the file is missing");
        }
    }

    private void recover(StartRecord start) throws IOException {
        stale.addAll(filesBySequence.headMap(start.firstSequence()).values());
        List<LiveFile> found = new ArrayList<>();
        for (var entry : filesBySequence.tailMap(start.firstSequence()).entrySet()) {
            long sequence = entry.getKey();
            JournalFile file = entry.getValue();
            if (!found.isEmpty() && found.getLast().header.sequence() != sequence - 1) {
                throw JournalErrors.damaged(
                        directory.resolve(FileNames.live(sequence - 1)),
                        "the file is missing, but later files exist");
            }
            found.add(new LiveFile(file, headerOf(file, sequence, start)));
        }
        if (found.isEmpty()) {
            throw JournalErrors.damaged(
                    directory.resolve(FileNames.live(start.firstSequence())),
                    "the file is missing");
        }
        Recovery recovery = new Recovery(start, rule, found);
        int used = recovery.run();
        tail = recovery.tail();
        live.addAll(found.subList(0, used));
        for (LiveFile file : found.subList(used, found.size())) {
            stale.add(file.file);
        }
    }

    private static FileHeader headerOf(JournalFile file, long sequence, StartRecord start)
            throws IOException {
        ByteBuffer block = ByteBuffer.allocateDirect(FileHeader.LENGTH);
        file.read(block, 0);
        FileHeader.rejectNewer(block.flip(), file.path());
        FileHeader header = FileHeader.header(block);
        if (header == null) {
            throw JournalErrors.damagedAt(file.path(), 0, 0, "the header is damaged");
        }
        if (header.sequence() != sequence) {
            throw JournalErrors.damaged(
                    file.path(), "this is file " + FileNames.live(header.sequence()));
        }
        if (file.size() < header.size()) {
            throw JournalErrors.damaged(
                    file.path(),
                    "truncated from " + header.size() + " to " + file.size() + " bytes");
        }
        if (header.incarnation() > start.incarnation()) {
            throw JournalErrors.damaged(
                    file.path().resolveSibling(FileNames.START),
                    "older than " + file.path().getFileName());
        }
        return header;
    }

    private void create() throws IOException {
        if (startFile == null) {
            long incarnation = rule.nextIncarnation(0);
            long seed = FrameHeader.chain(0, 0, incarnation);
            startFile =
                    StartFile.create(
                            directory,
                            files,
                            new StartRecord(1, incarnation, 0, seed, 0, 0, 0, false));
        }
        recycleStale();
        StartRecord start = startFile.get();
        JournalFile spare = pool.take(settings.firstFileBytes());
        tail.chain = start.keptChain();
        tail.incarnation = start.incarnation();
        tail.offset = FileHeader.LENGTH;
        FileHeader header = Appender.headerFor(tail, FIRST_SEQUENCE, 0, spare.size());
        live.add(LiveFile.begin(directory, files, spare, header));
        startFile.put(start.withFirstSequence(FIRST_SEQUENCE));
    }

    /**
     * Fsyncs the recovered log, and only then starts a new journal incarnation (see {@link
     * StartRecord}).
     */
    private void startIncarnation(StartRecord before) throws IOException {
        if (!before.isStopped() && tail.index >= before.keptIndex()) {
            LOG.info("Journal {} recovered up to index {}", directory, tail.index);
        }
        for (LiveFile file : live) {
            if (file.lastIndex() >= before.keptIndex()) {
                file.file.force();
            }
        }
        files.force(directory);
        long firstSequence = live.getFirst().header.sequence();
        startFile()
                .put(before.next(rule.nextIncarnation(before.incarnation()), tail, firstSequence));
        tail.incarnation = startFile().get().incarnation();
        recycleStale();
    }

    /**
     * Recycles the stale files, newest first, so that a crash never leaves a gap in the sequence.
     */
    private void recycleStale() throws IOException {
        for (JournalFile file : stale.reversed()) {
            pool.recycle(file);
        }
        stale.clear();
    }

    /** Closes all files opened so far, after a failure. */
    void abandon() {
        try {
            pool.close();
            for (JournalFile file : filesBySequence.values()) {
                file.close();
            }
            for (LiveFile file : live) {
                file.file.close();
            }
            if (startFile != null) {
                startFile.close();
            }
        } catch (IOException e) {
            LOG.warn("Closing the files of {} failed: {}", directory, e.getMessage());
        }
    }
}
