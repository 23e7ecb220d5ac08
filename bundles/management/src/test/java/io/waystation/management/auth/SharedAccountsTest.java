package io.waystation.management.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.ControllerState;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Verdict;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.service.ConsoleSynchronizer;
import io.waystation.management.state.H2Database;
import io.waystation.management.state.KeyValueCache;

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

/** Two nodes of a cluster, and the rules of its controller between them. */
final class SharedAccountsTest {
    private static final String PASSWORD = "right password";

    @TempDir Path folder = Path.of("");
    private final Voters voters = new Voters();
    private H2Database first;
    private H2Database second;
    private Accounts here;
    private Accounts there;

    /** Carries out commands as voters do, in one order, while one of them leads. */
    private static final class Voters implements KeyValueCache.Original {
        private ControllerState state = ControllerState.EMPTY;
        private boolean isLed = true;
        private long request;

        @Override
        public synchronized KeyValues read() {
            if (!isLed) {
                throw new ManagementException(Reason.FAILED, "No voter leads");
            }
            return state.keyValues();
        }

        @Override
        public synchronized boolean change(long seenRevision, Map<String, String> changes) {
            KeyValues unused = read();
            ControllerState.Outcome outcome =
                    state.apply(new ChangeKeyValues(++request, seenRevision, changes));
            state = outcome.state();
            return outcome.verdict() == Verdict.CONFIRMED;
        }
    }

    @BeforeEach
    void open() {
        first = ConsoleSynchronizer.openDatabase(folder.resolve("first"));
        second = ConsoleSynchronizer.openDatabase(folder.resolve("second"));
        here = accounts(first, Optional.of(voters));
        there = accounts(second, Optional.of(voters));
    }

    private static Accounts accounts(H2Database database, Optional<KeyValueCache.Original> voters) {
        return new Accounts(
                new KeyValueCache(database, voters), new Passwords(10), InstantSource.system());
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    @Test
    void whoIsAddedAtOneNodeSignsInAtTheOther() {
        here.addFirst("ada", PASSWORD);
        assertEquals("ada", there.signIn("ada", PASSWORD).name());
        refuses(Reason.CONFLICT, () -> there.addFirst("eve", PASSWORD));
        there.add("bob", Role.ADMINISTRATOR, PASSWORD);
        here.remove("ada");
        refuses(Reason.WRONG_SECRET, () -> there.signIn("ada", PASSWORD));
        refuses(Reason.INVALID, () -> there.remove("bob"));
    }

    @Test
    void wrongPasswordsCountAtWhicheverNodeTheyAreTried() {
        here.addFirst("ada", PASSWORD);
        IntStream.range(0, Accounts.FAILURES_MAX)
                .parallel()
                .forEach(
                        i ->
                                refuses(
                                        Reason.WRONG_SECRET,
                                        () -> (i % 2 == 0 ? here : there).signIn("ada", "wrong")));
        refuses(Reason.LOCKED, () -> here.signIn("ada", PASSWORD));
        refuses(Reason.LOCKED, () -> there.signIn("ada", PASSWORD));
    }

    @Test
    void whileNoVoterLeadsKnownUsersSignInAndAreLockedOut() {
        here.addFirst("ada", PASSWORD);
        there.signIn("ada", PASSWORD);
        voters.isLed = false;
        assertEquals("ada", there.signIn("ada", PASSWORD).name());
        refuses(Reason.FAILED, () -> there.add("bob", Role.VIEWER, PASSWORD));
        for (int i = 0; i < Accounts.FAILURES_MAX; i++) {
            refuses(Reason.WRONG_SECRET, () -> there.signIn("ada", "wrong"));
        }
        refuses(Reason.LOCKED, () -> there.signIn("ada", PASSWORD));
        voters.isLed = true;
        assertEquals("ada", there.signIn("ada", PASSWORD).name());
        assertEquals("bob", there.add("bob", Role.VIEWER, PASSWORD).name());
    }

    /** What a copy knows outlives the process, and a cluster that begins takes it over. */
    @Test
    void aClusterTakesOverTheAccountsOfANodeThatWasAlone() {
        assertTrue(there.isEmpty());
        accounts(first, Optional.empty()).addFirst("ada", PASSWORD);
        Accounts joined = accounts(first, Optional.of(voters));
        assertFalse(joined.isEmpty());
        joined.signIn("ada", PASSWORD);
        assertEquals("ada", there.signIn("ada", PASSWORD).name());
    }

    private static void refuses(Reason reason, Executable call) {
        assertEquals(reason, assertThrows(ManagementException.class, call).reason());
    }
}
