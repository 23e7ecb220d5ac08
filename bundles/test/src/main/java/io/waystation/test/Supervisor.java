package io.waystation.test;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The process {@code waystation local-cluster serve}, which owns the nodes. It ends them when its
 * standard input closes. Thread-safe.
 */
final class Supervisor {
    private final Path directory;
    private final Process process;
    private final BufferedReader responses;

    Supervisor(Path program, TestBrokerOptions options) {
        try {
            directory = Files.createTempDirectory("waystation-test-");
            List<String> command = new ArrayList<>();
            Collections.addAll(
                    command, program.toString(), "local-cluster", "serve", "--dir=" + directory);
            command.addAll(options.arguments());
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new IllegalStateException("Cannot start " + program + ": " + e.getMessage(), e);
        }
        responses =
                new BufferedReader(
                        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Returns the fields of the READY line. */
    synchronized String awaitReady() {
        try {
            return await("READY", "Waystation did not start");
        } catch (IllegalStateException e) {
            close();
            // The directory is still empty if the program failed before it took it over.
            boolean unused = directory.toFile().delete();
            throw e;
        }
    }

    /** Returns what follows OK in the response. */
    synchronized String request(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new IllegalStateException("The test broker has ended", e);
        }
        return await("OK", line + " failed");
    }

    private String await(String success, String failure) {
        StringBuilder output = new StringBuilder(failure).append(':');
        try {
            for (String line = responses.readLine(); line != null; line = responses.readLine()) {
                if (line.startsWith(success + " ")) {
                    return line.substring(success.length() + 1);
                }
                output.append('\n').append(line);
                if (line.startsWith("ERROR ")) {
                    break;
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(output.toString(), e);
        }
        throw new IllegalStateException(output.toString());
    }

    /** Returns the directory that has a home for each node. */
    Path directory() {
        return directory;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    void close() {
        try {
            process.getOutputStream().close();
            process.waitFor();
        } catch (IOException e) {
            process.destroy();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
