package io.waystation.raft;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A state machine that records the applied commands in order. */
final class RecordingStateMachine implements RaftStateMachine {
    /** A command that only a later release can apply. */
    static final String NEWER = "newer";

    private final List<String> commands = new ArrayList<>();
    private volatile long term;
    private volatile int loads;
    private volatile int saves;
    private volatile @Nullable WaystationException failure;

    @Override
    public synchronized void apply(long index, ByteBuffer command) {
        String text = StandardCharsets.UTF_8.decode(command).toString();
        FormatVersion.check("A command", text.equals(NEWER) ? 2 : 1, 1);
        commands.add(text);
    }

    @Override
    public void leaderStarted(long newTerm) {
        term = newTerm;
    }

    @Override
    public void leaderStopped() {
        term = 0;
    }

    @Override
    public synchronized void saveSnapshot(Path directory) throws IOException {
        Files.write(directory.resolve("commands"), commands);
        saves++;
    }

    @Override
    public synchronized void loadSnapshot(Path directory) throws IOException {
        commands.clear();
        commands.addAll(Files.readAllLines(directory.resolve("commands")));
        loads++;
    }

    @Override
    public void failed(WaystationException cause) {
        failure = cause;
    }

    synchronized List<String> commands() {
        return List.copyOf(commands);
    }

    long term() {
        return term;
    }

    int loads() {
        return loads;
    }

    int saves() {
        return saves;
    }

    @Nullable WaystationException failure() {
        return failure;
    }
}
