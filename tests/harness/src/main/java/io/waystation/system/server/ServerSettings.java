package io.waystation.system.server;

import java.util.List;
import java.util.stream.Stream;

/**
 * What differs between servers of a run.
 *
 * @param autoCreateTopic whether the first send makes a topic
 * @param flush when a message counts as stored
 * @param shipped the server's own memory and flush settings as they are shipped, for measuring;
 *     otherwise small ones, so that several servers fit on a machine
 * @param smallFiles whether messages are kept in files so small that some can expire in a test
 * @param extra further settings, in the server's own form
 * @param jvmFlags further flags of the node's JVM; they win over the shipped ones
 * @param commandPrefix what the node's command line begins with, to run it in other surroundings
 */
public record ServerSettings(
        boolean autoCreateTopic,
        Flush flush,
        boolean shipped,
        boolean smallFiles,
        List<String> extra,
        List<String> jvmFlags,
        List<String> commandPrefix) {

    /** Whether an acknowledged message is forced to the device. */
    public enum Flush {
        SYNC,
        ASYNC
    }

    /** As the tests use it. */
    public static ServerSettings defaults() {
        return new ServerSettings(true, Flush.SYNC, false, false, List.of(), List.of(), List.of());
    }

    public ServerSettings withoutAutoCreate() {
        return new ServerSettings(
                false, flush, shipped, smallFiles, extra, jvmFlags, commandPrefix);
    }

    public ServerSettings flush(Flush newFlush) {
        return new ServerSettings(
                autoCreateTopic, newFlush, shipped, smallFiles, extra, jvmFlags, commandPrefix);
    }

    public ServerSettings asShipped() {
        return new ServerSettings(
                autoCreateTopic, flush, true, smallFiles, extra, jvmFlags, commandPrefix);
    }

    public ServerSettings with(List<String> newExtra) {
        return new ServerSettings(
                autoCreateTopic, flush, shipped, smallFiles, newExtra, jvmFlags, commandPrefix);
    }

    /** Leaves out the console and its HTTP API, which shortens each start. */
    public ServerSettings withoutConsole() {
        return ServerKind.chosen() == ServerKind.WAYSTATION
                ? with(
                        Stream.concat(extra.stream(), Stream.of("node.roles=nameserver,broker"))
                                .toList())
                : this;
    }

    public ServerSettings withSmallFiles() {
        return new ServerSettings(
                autoCreateTopic, flush, shipped, true, extra, jvmFlags, commandPrefix);
    }

    public ServerSettings withJvmFlags(String... flags) {
        return new ServerSettings(
                autoCreateTopic, flush, shipped, smallFiles, extra, List.of(flags), commandPrefix);
    }

    public ServerSettings startedBy(List<String> newPrefix) {
        return new ServerSettings(
                autoCreateTopic, flush, shipped, smallFiles, extra, jvmFlags, newPrefix);
    }
}
