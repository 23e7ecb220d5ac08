package io.waystation.management.auth;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.state.SecretFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Lets whoever restarts a node go on there without signing in again: after the restart, within a
 * quarter of an hour, while role and password stay as they are. There is one at a time. Any thread.
 */
public final class ResumeToken {

    private static final String FILE = "return-ticket";
    private static final String BETWEEN = " ";
    private static final long VALID_MS = TimeUnit.MINUTES.toMillis(15);

    /** A browser that comes back can ask for the page several times at once. */
    private static final long AGAIN_MS = TimeUnit.SECONDS.toMillis(10);

    private final Path file;
    private final InstantSource clock;
    private @Nullable Ticket ticket;

    /**
     * @param secrets of the account: one of the same name in another cluster has others
     */
    private record Ticket(String secret, String name, String secrets, long untilMs) {

        static Ticket of(String text) {
            String[] parts = text.split(BETWEEN, -1);
            return new Ticket(parts[0], parts[1], parts[2], Long.parseLong(parts[3]));
        }

        String text() {
            return String.join(BETWEEN, secret, name, secrets, Long.toString(untilMs));
        }

        boolean isRight(String tried) {
            return MessageDigest.isEqual(
                    secret.getBytes(StandardCharsets.UTF_8),
                    tried.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Takes the one that was issued before the restart. */
    public ResumeToken(Path dataFolder, InstantSource clock) {
        file = dataFolder.resolve(FILE);
        this.clock = clock;
        try {
            ticket = Files.exists(file) ? Ticket.of(Files.readString(file)) : null;
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, "Cannot use " + file + ": " + e, e);
        }
    }

    /**
     * For the next start.
     *
     * @return the secret by which the account is let in
     */
    public String issue(Account account) {
        Ticket issued =
                new Ticket(
                        SecretFile.random(),
                        account.name(),
                        secrets(account),
                        clock.millis() + VALID_MS);
        SecretFile.write(file, issued.text());
        return issued.secret();
    }

    /**
     * @param accounts by name
     * @return whose it is; empty when it is not the one, or does not count any more
     */
    public synchronized Optional<Account> redeem(
            String tried, Function<String, Optional<Account>> accounts) {
        Ticket known = ticket;
        if (known == null || !known.isRight(tried) || clock.millis() >= known.untilMs()) {
            return Optional.empty();
        }
        long untilMs = Math.min(known.untilMs(), clock.millis() + AGAIN_MS);
        ticket = new Ticket(known.secret(), known.name(), known.secrets(), untilMs);
        return accounts.apply(known.name())
                .filter(account -> secrets(account).equals(known.secrets()));
    }

    private static String secrets(Account account) {
        return account.secretsVersion() + "/" + account.passwordHash();
    }
}
