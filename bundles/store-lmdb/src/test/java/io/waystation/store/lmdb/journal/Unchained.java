package io.waystation.store.lmdb.journal;

import java.nio.file.Path;
import java.util.concurrent.Executor;

/**
 * Opens journals without validating the checksum chain between frames, so that recovery accepts any
 * intact frame with the expected index.
 */
public final class Unchained {
    private Unchained() {}

    /** A rule that accepts every frame. Tests use it to show that the chain check is necessary. */
    static final class NoChain extends ChainRule {
        @Override
        boolean continues(FrameHeader frame, LogEnd tail, StartRecord start) {
            return true;
        }
    }

    public static Journal open(Path directory, JournalSettings settings, Executor background) {
        return Journal.open(directory, new ChannelFiles(), settings, background, new NoChain());
    }
}
