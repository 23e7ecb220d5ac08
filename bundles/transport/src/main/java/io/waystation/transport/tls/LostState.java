package io.waystation.transport.tls;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.file.Marker;
import io.waystation.internal.store.StagedRestore;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;

/**
 * Keeps a node that has lost its TLS state from starting in plaintext. It uses a temporary CA until
 * a peer or an offline restore supplies the real one.
 *
 * @param data the node's data directory
 */
record LostState(TlsDirectory directory, Path data, InstantSource clock) {
    /** Returns the stored state, or the one that replaces it. */
    @Nullable SharedState orReplacement(@Nullable SharedState stored) {
        SharedState state =
                stored == null && Marker.TLS.isSet(data)
                        ? SharedState.temporary(TlsPolicy.ENFORCING, directory.createAuthority())
                        : stored;
        Path restored = data.resolve(StagedRestore.TLS);
        if (Files.notExists(restored)) {
            return state;
        }
        try {
            if (state == null || state.authority().isTemporary()) {
                SharedState saved = SharedState.decode(Files.readString(restored));
                TlsPolicy mode = state == null ? saved.mode() : saved.mode().atLeast(state.mode());
                state = mode == saved.mode() ? saved : saved.with(mode, clock.millis());
                directory.writeState(state);
            }
            DurableFiles.delete(restored);
            return state;
        } catch (IOException e) {
            throw new WaystationException(
                    WaystationException.Category.ERROR, "Cannot apply " + restored + ": " + e, e);
        }
    }
}
