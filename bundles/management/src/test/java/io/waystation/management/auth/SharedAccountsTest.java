package io.waystation.management.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Verdict;
import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.service.ConsoleSynchronizer;
import io.waystation.management.state.H2Database;
import io.waystation.management.state.KeyValueCache;
import io.waystation.management.state.ManualSubscription;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tests accounts that two nodes share through the controller's state machine. */
final class SharedAccountsTest {
    private static final String PASSWORD = "right password";

    @TempDir Path directory = Path.of("");
    private final Voters voters = new Voters();
    private H2Database first;
    private H2Database second;
    private Accounts firstAccounts;
    private Accounts secondAccounts;

    /** A fake controller that applies commands in order, and fails while it has no leader. */
    private static final class Voters implements KeyValueCache.Source {
        private ControllerState state = ControllerState.EMPTY;
        private boolean hasLeader = true;
        private long request;

        @Override
        public Subscription subscribe(MetadataListener listener) {
            return new ManualSubscription(listener, this::read);
        }

        private synchronized ControllerState read() {
            if (!hasLeader) {
                throw new ManagementException(Reason.FAILED, "No voter leads");
            }
            return state;
        }

        @Override
        public synchronized boolean change(long seenRevision, Map<String, String> changes) {
            ControllerState unused = read();
            ControllerState.Outcome outcome =
                    state.apply(new ChangeKeyValues(++request, seenRevision, changes));
            state = outcome.state();
            return outcome.verdict() == Verdict.CONFIRMED;
        }
    }

    @BeforeEach
    void open() {
        first = ConsoleSynchronizer.openDatabase(directory.resolve("first"));
        second = ConsoleSynchronizer.openDatabase(directory.resolve("second"));
        firstAccounts = accounts(first, Optional.of(voters));
        secondAccounts = accounts(second, Optional.of(voters));
    }

    private static Accounts accounts(H2Database database, Optional<KeyValueCache.Source> voters) {
        return new Accounts(
                new KeyValueCache(database, voters), new Passwords(10), InstantSource.system());
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    @Test
    void accountAddedOnOneNodeSignsInOnAnother() {
        firstAccounts.addFirst("ada", PASSWORD);
        assertEquals("ada", secondAccounts.signIn("ada", PASSWORD).name());
        assertRejected(Reason.CONFLICT, () -> secondAccounts.addFirst("eve", PASSWORD));
        secondAccounts.add("bob", Role.ADMINISTRATOR, PASSWORD);
        firstAccounts.remove("ada");
        assertRejected(Reason.WRONG_SECRET, () -> secondAccounts.signIn("ada", PASSWORD));
        assertRejected(Reason.INVALID, () -> secondAccounts.remove("bob"));
    }

    @Test
    void countsFailedSignInsAcrossNodes() {
        firstAccounts.addFirst("ada", PASSWORD);
        IntStream.range(0, Accounts.FAILURES_MAX)
                .parallel()
                .forEach(
                        i ->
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
        assertRejected(Reason.FAILED, () -> secondAccounts.add("bob", Role.VIEWER, PASSWORD));
        for (int i = 0; i < Accounts.FAILURES_MAX; i++) {
            assertRejected(Reason.WRONG_SECRET, () -> secondAccounts.signIn("ada", "wrong"));
        }
        assertRejected(Reason.LOCKED, () -> secondAccounts.signIn("ada", PASSWORD));
        voters.hasLeader = true;
        assertEquals("ada", secondAccounts.signIn("ada", PASSWORD).name());
        assertEquals("bob", secondAccounts.add("bob", Role.VIEWER, PASSWORD).name());
    }

    /** The cached accounts survive a restart, and a new cluster imports them. */
    @Test
    void clusterImportsAccountsOfStandaloneNode() {
        assertTrue(secondAccounts.isEmpty());
        accounts(first, Optional.empty()).addFirst("ada", PASSWORD);
        Accounts joined = accounts(first, Optional.of(voters));
        assertFalse(joined.isEmpty());
        joined.signIn("ada", PASSWORD);
        assertEquals("ada", secondAccounts.signIn("ada", PASSWORD).name());
    }

    private static void assertRejected(Reason reason, Executable call) {
        assertEquals(reason, assertThrows(ManagementException.class, call).reason());
    }
}
