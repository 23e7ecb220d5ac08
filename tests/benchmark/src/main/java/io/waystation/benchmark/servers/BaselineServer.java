package io.waystation.benchmark.servers;

import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerProcess;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The limit for one sender that waits: a thread that reads a body from a socket, writes it into a
 * preallocated file, syncs that, and answers with one byte. It serves one connection at a time.
 */
final class BaselineServer implements Servers {
    private static final int FILE_BYTES = 64 << 20;
    private static final int PAGE_BYTES = 4 << 10;

    private final Path directory = Locations.servers().resolve("baseline-" + UUID.randomUUID());
    private final List<String> jvmFlags;
    private @Nullable ServerProcess process;
    private String address = "";

    BaselineServer(List<String> jvmFlags) {
        this.jvmFlags = jvmFlags;
    }

    public static void main(String[] arguments) throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                FileChannel file =
                        FileChannel.open(
                                Path.of("journal"),
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.WRITE)) {
            // Larger writes would create large pages in the cache, which each sync has to scan.
            while (file.position() < FILE_BYTES) {
                file.write(ByteBuffer.allocate(PAGE_BYTES));
            }
            file.force(true);
            System.out.println("READY " + port.getLocalPort());
            while (true) {
                try (Socket socket = port.accept()) {
                    serve(socket, file);
                } catch (EOFException closed) {
                    // The client has finished.
                }
            }
        }
    }

    private static void serve(Socket socket, FileChannel file) throws IOException {
        socket.setTcpNoDelay(true);
        var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        for (long position = 0; ; position %= FILE_BYTES) {
            ByteBuffer body = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            while (body.hasRemaining()) {
                position += file.write(body, position);
            }
            file.force(false);
            socket.getOutputStream().write(1);
        }
    }

    @Override
    public void start(List<String> topics) throws IOException {
        Files.createDirectories(directory);
        List<String> command =
                new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(jvmFlags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), getClass().getName()));
        Pattern ready = Pattern.compile("^READY (\\d+)$");
        process =
                ServerProcess.start(
                        new ServerProcess.Launch("baseline", command, Map.of(), directory, ready));
        address = "127.0.0.1:" + process.awaitReady(Duration.ofMinutes(1)).group(1);
    }

    @Override
    public String address(String protocol) {
        return address;
    }

    @Override
    public List<Long> pids() {
        return Objects.requireNonNull(process).pids();
    }

    @Override
    public boolean defersWrites() {
        return false;
    }

    @Override
    public void close() {
        if (process != null) {
            process.kill();
        }
        Directories.delete(directory);
    }
}
