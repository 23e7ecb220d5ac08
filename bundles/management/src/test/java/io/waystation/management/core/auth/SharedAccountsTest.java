package io.waystation.management.core.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.ManualController;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.stream.IntStream;

/** Tests accounts that two nodes share through the controller's state machine. */
final class SharedAccountsTest {
    private static final String PASSWORD = "right password";

    @TempDir Path directory = Path.of("");
    private final ManualController voters = new ManualController();
    private Accounts firstAccounts;
    private Accounts secondAccounts;

    @BeforeEach
    void open(@TempDir Path second) {
        firstAccounts = accounts(voters.node(directory));
        secondAccounts = accounts(voters.node(second));
    }

    private static Accounts accounts(NodeMetadata node) {
        return new Accounts(node.store(), new Passwords(10), InstantSource.system());
    }

    @Test
    void accountAddedOnOneNodeSignsInOnAnother() {
        firstAccounts.addFirst("ada", PASSWORD);
        assertEquals("ada", secondAccounts.signIn("ada", PASSWORD).name());
        assertRejected(Reason.CONFLICT, () -> secondAccounts.addFirst("eve", PASSWORD));
        secondAccounts.add("bob", Grant.of(Role.ADMINISTRATOR), PASSWORD);
        firstAccounts.remove("ada");
        assertRejected(Reason.WRONG_SECRET, () -> secondAccounts.signIn("ada", PASSWORD));
        assertRejected(Reason.INVALID, () -> secondAccounts.remove("bob"));
    }

    @Test
    void countsFailedSignInsAcrossNodes() {
        firstAccounts.addFirst("ada", PASSWORD);
        IntStream.range(0, Accounts.FAILURES_MAX)
                .parallel()
                .forEach(i ->
                        assertRejected(
                                Reason.WRONG_SECRET,
                                () ->
                                        (i % 2 == 0 ? firstAccounts : secondAccounts)
                                                .signIn("ada", "wrong")));
        assertRejected(Reason.LOCKED, () -> firstAccounts.signIn("ada", PASSWORD));
        assertRejected(Reason.LOCKED, () -> secondAccounts.signIn("ada", PASSWORD));
    }

    @Test
    void signInAndLockoutWorkWithoutControllerLeader() {
        firstAccounts.addFirst("ada", PASSWORD);
        secondAccounts.signIn("ada", PASSWORD);
        voters.hasLeader = false;
        assertEquals("ada", secondAccounts.signIn("ada", PASSWORD).name());
        assertRejected(
                Reason.FAILED, () -> secondAccounts.add("bob", Grant.of(Role.VIEWER), PASSWORD));
        for (int i = 0; i < Accounts.FAILURES_MAX; i++) {
            assertRejected(Reason.WRONG_SECRET, () -> secondAccounts.signIn("ada", "wrong"));
        }
        assertRejected(Reason.LOCKED, () -> secondAccounts.signIn("ada", PASSWORD));
        voters.hasLeader = true;
        assertEquals("ada", secondAccounts.signIn("ada", PASSWORD).name());
        assertEquals("bob", secondAccounts.add("bob", Grant.of(Role.VIEWER), PASSWORD).name());
    }

    /** The cached accounts survive a restart, and a new cluster imports them. */
    @Test
    void clusterImportsAccountsOfStandaloneNode() {
        assertTrue(secondAccounts.isEmpty());
        accounts(NodeMetadata.standalone(directory)).addFirst("ada", PASSWORD);
        Accounts joined = accounts(voters.node(directory));
        assertFalse(joined.isEmpty());
        joined.signIn("ada", PASSWORD);
        assertEquals("ada", secondAccounts.signIn("ada", PASSWORD).name());
    }

    private static void assertRejected(Reason reason, Executable call) {
        assertEquals(reason, assertThrows(ManagementException.class, call).reason());
    }
}
