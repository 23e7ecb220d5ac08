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
 * Opens a journal: first reads everything and changes nothing, then makes what it found the start
 * of a new life. For one thread, once.
 */
final class Opening {
    private static final Logger LOG = LoggerFactory.getLogger(Opening.class);
    private static final long FIRST_SEQUENCE = 1;

    final Path folder;
    final JournalFiles files;
    final JournalSettings settings;
    final ChainRule rule;
    final FilePool pool;
    final MetaFiles meta;

    /** The files of the log, once this has run. */
    final List<LiveFile> live = new ArrayList<>();

    /** The end of the log, once this has run. */
    Tail tail = new Tail();

    /** Files with a live name that are not part of the log, in order. */
    private final List<JournalFile> dead = new ArrayList<>();

    private final SortedMap<Long, JournalFile> named = new TreeMap<>();
    private final List<String> spares = new ArrayList<>();
    private final List<String> unfinished = new ArrayList<>();
    private @Nullable StartFile startFile;

    Opening(
            Path folder,
            JournalFiles files,
            JournalSettings settings,
            Executor background,
            ChainRule rule) {
        this.folder = folder;
        this.files = files;
        this.settings = settings;
        this.rule = rule;
        this.pool = new FilePool(folder, files, settings, background);
        this.meta = new MetaFiles(folder, files);
    }

    StartFile startFile() {
        return Objects.requireNonNull(startFile);
    }

    void run() throws IOException {
        files.createFolder(folder);
        look();
        boolean isNew = startFile == null || startFile.get().firstSequence() == 0;
        if (isNew) {
            dead.addAll(named.values());
        } else {
            recover(startFile().get());
        }
        // Nothing was changed up to here.
        for (String name : unfinished) {
            files.delete(folder.resolve(name));
        }
        for (String name : spares) {
            pool.adopt(name);
        }
        if (isNew) {
            create();
        } else {
            settle(startFile().get());
        }
    }

    private void look() throws IOException {
        boolean hasStart = false;
        for (String name : files.list(folder)) {
            if (name.equals(FileNames.START)) {
                hasStart = true;
            } else if (name.endsWith(FileNames.TEMPORARY)) {
                unfinished.add(name);
            } else if (name.startsWith(FileNames.META_PREFIX)) {
                meta.load(name);
            } else if (FileNames.spareNumber(name) >= 0) {
                spares.add(name);
            } else if (FileNames.liveSequence(name) >= 0) {
                named.put(FileNames.liveSequence(name), files.open(folder.resolve(name)));
            }
        }
        if (hasStart) {
            startFile = StartFile.open(folder, files);
        } else if (!named.isEmpty()) {
            throw Damage.in(folder.resolve(FileNames.START), "the file is missing");
        }
    }

    private void recover(Start start) throws IOException {
        dead.addAll(named.headMap(start.firstSequence()).values());
        List<LiveFile> found = new ArrayList<>();
        for (var entry : named.tailMap(start.firstSequence()).entrySet()) {
            long sequence = entry.getKey();
            JournalFile file = entry.getValue();
            if (!found.isEmpty() && found.getLast().header.sequence() != sequence - 1) {
                throw Damage.in(
                        folder.resolve(FileNames.live(sequence - 1)),
                        "the file is missing, but later files exist");
            }
            found.add(new LiveFile(file, headerOf(file, sequence, start)));
        }
        if (found.isEmpty()) {
            throw Damage.in(
                    folder.resolve(FileNames.live(start.firstSequence())), "the file is missing");
        }
        Recovery recovery = new Recovery(start, rule, found);
        int used = recovery.run();
        tail = recovery.tail();
        live.addAll(found.subList(0, used));
        for (LiveFile file : found.subList(used, found.size())) {
            dead.add(file.file);
        }
    }

    private static FileHeader headerOf(JournalFile file, long sequence, Start start)
            throws IOException {
        ByteBuffer block = ByteBuffer.allocateDirect(FileHeader.LENGTH);
        file.read(block, 0);
        FileHeader.rejectNewer(block.flip(), file.path());
        FileHeader header = FileHeader.header(block);
        if (header == null) {
            throw Damage.at(file.path(), 0, 0, "the header is damaged");
        }
        if (header.sequence() != sequence) {
            throw Damage.in(file.path(), "this is file " + FileNames.live(header.sequence()));
        }
        if (file.size() < header.size()) {
            throw Damage.in(
                    file.path(),
                    "truncated from " + header.size() + " to " + file.size() + " bytes");
        }
        if (header.life() > start.life()) {
            throw Damage.in(
                    file.path().resolveSibling(FileNames.START),
                    "older than " + file.path().getFileName());
        }
        return header;
    }

    private void create() throws IOException {
        if (startFile == null) {
            long life = rule.nextLife(0);
            long seed = FrameHeader.chain(0, 0, life);
            startFile =
                    StartFile.create(folder, files, new Start(1, life, 0, seed, 0, 0, 0, false));
        }
        recycleDead();
        Start start = startFile.get();
        JournalFile spare = pool.take(settings.firstFileBytes());
        tail.chain = start.keptChain();
        tail.life = start.life();
        tail.offset = FileHeader.LENGTH;
        FileHeader header = Appender.headerFor(tail, FIRST_SEQUENCE, 0, spare.size());
        live.add(LiveFile.begin(folder, files, spare, header));
        startFile.put(start.withFirstSequence(FIRST_SEQUENCE));
    }

    /** Makes what was found durable, and only then the start of a new life. */
    private void settle(Start before) throws IOException {
        if (!before.isStopped() && tail.index >= before.keptIndex()) {
            LOG.info("Journal {} recovered up to index {}", folder, tail.index);
        }
        for (LiveFile file : live) {
            if (file.lastIndex() >= before.keptIndex()) {
                file.file.force();
            }
        }
        files.force(folder);
        long firstSequence = live.getFirst().header.sequence();
        startFile().put(before.next(rule.nextLife(before.life()), tail, firstSequence));
        tail.life = startFile().get().life();
        recycleDead();
    }

    /** The newest first, so that a crash never leaves a gap. */
    private void recycleDead() throws IOException {
        for (JournalFile file : dead.reversed()) {
            pool.recycle(file);
        }
        dead.clear();
    }

    /** Closes what was opened. */
    void abandon() {
        try {
            pool.close();
            for (JournalFile file : named.values()) {
                file.close();
            }
            for (LiveFile file : live) {
                file.file.close();
            }
            if (startFile != null) {
                startFile.close();
            }
        } catch (IOException e) {
            LOG.warn("Closing the files of {} failed: {}", folder, e.getMessage());
        }
    }
}
