package io.waystation.test;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The process {@code waystation local-cluster serve}, which owns the nodes. It ends them when its
 * standard input closes. Thread-safe.
 */
final class Supervisor {
    /**
     * The nodes start faster, and accept messages on a disk that other files have nearly filled.
     */
    private static final String NODE_OPTIONS =
            "-XX:TieredStopAtLevel=1 -Dwaystation.disk.usedBytesMax=1073741824";

    private final Process process;
    private final BufferedReader responses;

    Supervisor(Path program, int nodes) {
        try {
            String directory = Files.createTempDirectory("waystation-test-").toString();
            ProcessBuilder builder =
                    new ProcessBuilder(
                                    program.toString(),
                                    "local-cluster",
                                    "serve",
                                    "--dir",
                                    directory,
                                    "--nodes",
                                    Integer.toString(nodes))
                            .redirectErrorStream(true);
            builder.environment()
                    .merge("WAYSTATION_JVM_OPTIONS", NODE_OPTIONS, (own, ours) -> ours + " " + own);
            process = builder.start();
        } catch (IOException e) {
            throw new IllegalStateException("Cannot start " + program + ": " + e.getMessage(), e);
        }
        responses =
                new BufferedReader(
                        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Returns the fields of the READY line. */
    synchronized String awaitReady() {
        return await("READY", "Waystation did not start");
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
