package io.waystation.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Lists the files of a working tree, relative to its root. */
record Git(Path root) {
    private static final String NO_CLONE = "Failed to list the sources; this needs a Git clone.";

    /** Returns the files that Git tracks, or would track. */
    List<String> files() throws IOException, InterruptedException {
        return list(NO_CLONE, "ls-files", "-coz", "--exclude-standard");
    }

    /** Returns the files that differ from a commit. A renamed file appears under both names. */
    SortedSet<String> changesSince(String commit) throws IOException, InterruptedException {
        SortedSet<String> files =
                new TreeSet<>(list(NO_CLONE, "ls-files", "-oz", "--exclude-standard"));
        String failure = "--since needs a commit of this clone, but '" + commit + "' is none.";
        files.addAll(
                list(
                        failure,
                        "diff",
                        "--name-only",
                        "--no-renames",
                        "-z",
                        commit + "^{commit}",
                        "--"));
        return files;
    }

    private List<String> list(String failure, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(List.of(arguments));
        Process git =
                new ProcessBuilder(command)
                        .directory(root.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String names = new String(git.getInputStream().readAllBytes(), UTF_8);
        if (git.waitFor() != 0) {
            throw new RunnerException(failure);
        }
        return Stream.of(names.split("\0", -1)).filter(name -> !name.isEmpty()).toList();
    }
}
