package io.waystation.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Set;

final class GitTest {
    @TempDir Path root;

    @BeforeEach
    void createRepository() throws Exception {
        run(
                """
                git init -q; git config user.name Test; git config user.email test@example.com
                for name in same committed staged edited deleted old; do echo $name > $name; done
                echo ignored > .gitignore
                git add .; git commit -qm First; git tag first
                """);
    }

    @Test
    void findsCommittedUncommittedAndUntrackedChanges() throws Exception {
        run(
                """
                echo more >> committed; git mv old new; git commit -qam Second
                echo more >> staged; git add staged
                echo more >> edited; rm deleted; touch 'not tracked' ignored
                """);

        assertEquals(
                Set.of("committed", "old", "new", "staged", "edited", "deleted", "not tracked"),
                new Git(root).changesSince("first"));
    }

    @Test
    void anUnchangedTreeHasNoChanges() throws Exception {
        assertEquals(Set.of(), new Git(root).changesSince("HEAD"));
    }

    @Test
    void refusesANameThatIsNoCommit() {
        assertThrows(RunnerException.class, () -> new Git(root).changesSince("same"));
    }

    private void run(String script) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script).directory(root.toFile());
        shell.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        assertEquals(0, shell.inheritIO().start().waitFor());
    }
}
