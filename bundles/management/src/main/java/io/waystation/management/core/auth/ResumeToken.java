package io.waystation.management.core.auth;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.SecretFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets the user who restarts a node resume their session there without signing in again. The token
 * can be used only after the restart. It expires 15 minutes after it was issued, or when the user's
 * role or password changes. At most one token exists at a time. Thread-safe.
 */
public final class ResumeToken {

    private static final String FILE = "return-ticket";
    private static final String SEPARATOR = " ";
    private static final long VALID_MS = TimeUnit.MINUTES.toMillis(15);

    /**
     * How long the token stays valid after its first use, because a reconnecting browser may send
     * several requests at once.
     */
    private static final long REUSE_MS = TimeUnit.SECONDS.toMillis(10);

    private final Path file;
    private final InstantSource clock;
    private @Nullable Ticket ticket;

    /**
     * The persisted form of a resume token.
     *
     * @param secrets the account's credentials version and password hash, which distinguish it from
     *     an account of the same name in another cluster; for an identity provider's user, the
     *     encoded identity
     */
    private record Ticket(String secret, String name, String secrets, long untilMs) {

        static Ticket of(String text) {
            String[] parts = text.split(SEPARATOR, -1);
            return new Ticket(parts[0], parts[1], parts[2], Long.parseLong(parts[3]));
        }

        String text() {
            return String.join(SEPARATOR, secret, name, secrets, Long.toString(untilMs));
        }

        ExternalIdentity identity() {
            List<String> parts =
                    Stream.of(secrets.split("/", -1))
                            .map(part -> URLDecoder.decode(part, StandardCharsets.UTF_8))
                            .toList();
            return new ExternalIdentity(
                    parts.get(0), parts.get(1), parts.get(2), Grant.parse(parts.get(3)));
        }

        boolean matches(String candidate) {
            return MessageDigest.isEqual(
                    secret.getBytes(StandardCharsets.UTF_8),
                    candidate.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Loads the token that was issued before the restart, if any, and deletes its file. */
    public ResumeToken(Path dataDirectory, InstantSource clock) {
        file = dataDirectory.resolve(FILE);
        this.clock = clock;
        try {
            ticket = Files.exists(file) ? Ticket.of(Files.readString(file)) : null;
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw Reason.FAILED
                    .because("FILE_UNUSABLE", "Cannot use {0}: {1}", file, e)
                    .causedBy(e);
        }
    }

    /**
     * Issues a token that is valid after the node's next start.
     *
     * @return the secret that resumes the account's session
     */
    public String issue(Account account) {
        return issue(account.name(), account.credentials());
    }

    /** Issues a token for an identity provider's user, whom the provider must then confirm. */
    public String issue(ExternalIdentity user) {
        return issue(
                user.who(),
                Stream.of(user.provider(), user.name(), user.subject(), user.grant().toString())
                        .map(part -> URLEncoder.encode(part, StandardCharsets.UTF_8))
                        .collect(Collectors.joining("/")));
    }

    private String issue(String name, String secrets) {
        Ticket issued = new Ticket(SecretFile.random(), name, secrets, clock.millis() + VALID_MS);
        SecretFile.write(file, issued.text());
        return issued.secret();
    }

    /**
     * Redeems the token.
     *
     * @param accounts looks up an account by name
     * @return the token's account, or empty if the secret is wrong or the token is no longer valid
     */
    public Optional<Account> redeem(
            String candidate, Function<String, Optional<Account>> accounts) {
        return use(candidate)
                .flatMap(known ->
                        accounts.apply(known.name())
                                .filter(found -> found.credentials().equals(known.secrets())));
    }

    /** Redeems a token that was issued to an identity provider's user. */
    Optional<ExternalIdentity> redeemExternal(String candidate) {
        return use(candidate).filter(known -> known.name().contains(":")).map(Ticket::identity);
    }

    private synchronized Optional<Ticket> use(String candidate) {
        Ticket known = ticket;
        if (known == null || !known.matches(candidate) || clock.millis() >= known.untilMs()) {
            return Optional.empty();
        }
        long untilMs = Math.min(known.untilMs(), clock.millis() + REUSE_MS);
        ticket = new Ticket(known.secret(), known.name(), known.secrets(), untilMs);
        return Optional.of(known);
    }
}
