package io.waystation.management.recovery.backup.repository;

import io.waystation.internal.store.BackupLog;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSink;
import io.waystation.management.core.state.Sha256;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Stores one group's backup in a series. Files are split into blobs, so their size is not limited
 * by the target. A blob that the base backup has is shared instead of stored again. Every blob, new
 * or shared, is read back from the target, so damage to the base does not spread. Not thread-safe.
 */
public final class GroupUpload implements BackupSink {

    private final Series series;
    private final String run;
    private final Map<String, Blob> baseByHash = new HashMap<>();
    private final List<GroupIndex.Entry> files = new ArrayList<>();
    private final Optional<Resumption> resumption;
    private long bytesAdded;
    private BackupLog log = BackupLog.UNKNOWN;

    /**
     * Prepares the upload.
     *
     * @param base the group's copy in the newest backup of the series. Older backups must not be
     *     used, because they may be deleted at any time
     */
    public GroupUpload(Series series, String run, Optional<GroupCopy> base) {
        this.series = series;
        this.run = run;
        resumption = series.resumes() ? Optional.of(new Resumption(series, run)) : Optional.empty();
        base.flatMap(series::index).stream()
                .flatMap(GroupIndex::blobs)
                .forEach(blob -> baseByHash.put(blob.sha256(), blob));
    }

    @Override
    public String add(String name, Path file, IntConsumer progress) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        BlobStream blobs =
                new BlobStream(part -> {
                    digest.update(part);
                    Blob blob = store(part);
                    progress.accept(part.length);
                    return blob;
                });
        Files.copy(file, blobs);
        files.add(new GroupIndex.Entry(name, blobs.finish()));
        return HexFormat.of().formatHex(digest.digest());
    }

    @Override
    public void describe(BackupLog replayable) {
        log = replayable;
    }

    private Blob store(byte[] content) {
        String sha256 = Sha256.hex(content);
        Optional<Blob> shared =
                Optional.ofNullable(baseByHash.get(sha256))
                        .filter(blob -> series.read(blob).isPresent())
                        .or(() ->
                                resumption.flatMap(
                                        uploaded -> uploaded.find(content.length, sha256)));
        if (shared.isPresent()) {
            return shared.get();
        }
        bytesAdded += content.length;
        return resumption.isPresent()
                ? resumption.get().add(content, sha256)
                : series.add(run, content);
    }

    /** Stores the index of the files that were added, and returns the finished copy. */
    public GroupCopy finish(BackupSink.Result result) {
        GroupIndex index = new GroupIndex(files);
        BackupOrigin origin = result.origin();
        return new GroupCopy(
                origin.group().value(),
                origin.node().value(),
                origin.strategy(),
                origin.timeMs(),
                result.position(),
                index.blobs().mapToLong(Blob::bytes).sum(),
                bytesAdded,
                origin.isConfirmed(),
                series.add(run, Series.json(index)),
                log.fromPosition(),
                log.lastRecordMs());
    }
}
