package io.waystation.launcher.cli;

import io.waystation.apiclient.LocalTrust;
import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.UnknownGroups;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.internal.store.BackupSettings;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.FileErrors;
import io.waystation.launcher.node.HealthFile;
import io.waystation.launcher.node.NodeState;
import io.waystation.launcher.text.ControlCharacters;
import io.waystation.launcher.text.Terminal;
import io.waystation.wire.Credentials;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Base class of commands that connect to the cluster as a messaging client. They exit with code 1
 * if the cluster rejects a request.
 */
public abstract class ClusterCommand implements Callable<Integer> {

    private static final int CONNECT_MS_MAX = 3_000;

    @Option(
            names = "--nameserver",
            paramLabel = "HOST:PORT",
            description = "Name servers, separated by ';'. Default: those of the node in --home.")
    private @Nullable String nameServer;

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description =
                    "File with a client user's keys, as printed by 'client-user create'. Default"
                            + " without --nameserver: the keys of the node in --home.")
    private @Nullable Path keys;

    @Option(
            names = "--tls",
            description =
                    "Use TLS and trust Java's authorities. Without --nameserver, the node's own TLS"
                            + " mode applies.")
    private boolean usesTls;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "Use TLS and trust the certificates in this file, as printed by 'tls ca'.")
    private @Nullable Path authorities;

    @Option(
            names = "--certificate",
            paramLabel = "FILE",
            description =
                    "Present this client certificate: PKCS #12, JKS, or PEM with the key. Requires"
                            + " --ca or --tls.")
    private @Nullable Path certificate;

    @Option(
            names = "--certificate-password-file",
            paramLabel = "FILE",
            description = "File whose first line is the password of --certificate.")
    private @Nullable Path certificatePassword;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            converter = DurationIn.Seconds.class,
            defaultValue = "5",
            description = "Request timeout (${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    private final UnknownGroups unknownGroups = new UnknownGroups();

    @Spec private @Nullable CommandSpec spec;

    /** Runs the command with a connected client. */
    public abstract void run(Waystation client) throws Exception;

    @Override
    public final Integer call() throws Exception {
        Logging.mute();
        try (Waystation client = Waystation.connect(options())) {
            run(client);
            if (unknownGroups.isEmpty()) {
                return ExitCode.OK;
            }
            warn(Commands.omission(unknownGroups.names()));
            return printsFigures() ? ExitCode.FAILED : ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec().commandLine(), String.valueOf(e.getMessage()));
        } catch (WaystationException e) {
            warnOfNodeProblem(e);
            throw e;
        }
    }

    /** Returns the administration. The command ends by naming the broker groups that it omitted. */
    protected final Admin admin(Waystation client) {
        return client.admin().reportingTo(unknownGroups);
    }

    /** Returns whether scripts add the output up, so that the command fails if that is partial. */
    protected boolean printsFigures() {
        return false;
    }

    /**
     * Prints a warning if the local node is degraded. The node's problem may be the cause of the
     * failure, and the client's error would not show it.
     */
    private void warnOfNodeProblem(WaystationException failure) {
        try {
            String problem =
                    nameServer == null && NodeLock.isHeld(home()) ? HealthFile.read(home()) : "";
            if (!problem.isEmpty()) {
                warn("this node is degraded: " + problem);
            }
        } catch (IOException | StartException e) {
            failure.addSuppressed(e);
        }
    }

    /** Returns whether the command follows a migration's routes to RocketMQ, as applications do. */
    protected boolean isApplication() {
        return false;
    }

    private ClientOptions options() throws IOException {
        int timeoutMs = timeoutMs();
        String chosen = nameServer == null ? localNameServers() : nameServer;
        Optional<Credentials> credentials = credentials();
        return ClientOptions.of(chosen)
                .tls(withCertificate(tls()))
                .credentials(() -> credentials)
                .ownBrokersOnly(!isApplication())
                .callTimeoutMs(timeoutMs)
                .connectTimeoutMs(Math.min(timeoutMs, CONNECT_MS_MAX));
    }

    /** Returns the TLS options and credentials for a connection of the command's own. */
    protected final RemotingOptions remotingOptions() throws IOException {
        Optional<Credentials> credentials = credentials();
        return new RemotingOptions().tls(withCertificate(tls())).credentials(() -> credentials);
    }

    private TlsOptions withCertificate(TlsOptions tls) throws IOException {
        if (certificate == null) {
            if (certificatePassword != null) {
                throw new IllegalArgumentException(
                        "--certificate-password-file requires --certificate");
            }
            return tls;
        }
        if (authorities == null && !usesTls) {
            throw new IllegalArgumentException("--certificate requires --ca or --tls");
        }
        return tls.presenting(
                certificate,
                certificatePassword == null
                        ? null
                        : BackupSettings.readPassphrase(certificatePassword));
    }

    private TlsOptions tls() {
        if (authorities != null) {
            return TlsOptions.trusting(authorities);
        }
        if (usesTls) {
            return TlsOptions.systemTrust();
        }
        return nameServer == null
                ? LocalTrust.of(home().data()).clientTls()
                : TlsOptions.disabled();
    }

    private Optional<Credentials> credentials() throws IOException {
        if (keys != null) {
            return Optional.of(readKeys(keys));
        }
        if (nameServer != null || certificate != null) {
            return Optional.empty();
        }
        Path own = home().commandKeys();
        return Files.isReadable(own) ? Optional.of(Credentials.read(own)) : Optional.empty();
    }

    private Credentials readKeys(Path file) {
        try {
            return Credentials.read(file);
        } catch (IOException e) {
            throw new StartException("Cannot read --keys: " + FileErrors.describe(e), e);
        }
    }

    public final void warn(String warning) {
        PrintWriter err = err();
        err.println("waystation: warning: " + ControlCharacters.escape(warning));
        err.flush();
    }

    public final boolean isPiped() {
        return GlobalOptions.of(spec).isPiped();
    }

    protected final Home home() {
        return GlobalOptions.of(spec).home();
    }

    /**
     * Returns the default name server addresses. They come from {@code nameserver.list} if it is
     * set. Otherwise the local node's name server is used, at its actual address if the node is
     * running and at its configured address if not.
     */
    private String localNameServers() throws IOException {
        Home home = home();
        Settings settings = Settings.load(home.settings(), Map.of());
        String[] list = (String[]) settings.value("nameserver.list");
        if (list.length > 0) {
            return String.join(";", list);
        }
        String port = settings.advertisedAddress() + ":" + settings.port("nameserver.port");
        return NodeLock.isHeld(home)
                ? NodeState.read(home)
                        .map(state -> state.roles().get(Role.NAMESERVER.label()))
                        .orElse(port)
                : port;
    }

    public final int timeoutMs() {
        if (timeoutSeconds < 1 || timeoutSeconds > Integer.MAX_VALUE / 1_000) {
            throw new IllegalArgumentException("--timeout must be positive: " + timeoutSeconds);
        }
        return timeoutSeconds * 1_000;
    }

    public final boolean json() {
        return json;
    }

    public final PrintWriter out() {
        return Terminal.guard(spec().commandLine().getOut());
    }

    public final void print(Table table) {
        out().print(json ? table.json() : table.text());
        out().flush();
    }

    /** Returns the writer for notes and warnings. */
    public final PrintWriter err() {
        return spec().commandLine().getErr();
    }

    /** Returns whether the user gave an option, as opposed to relying on its default. */
    protected final boolean isGiven(String option) {
        return spec().commandLine().getParseResult().hasMatchedOption(option);
    }

    /** Returns the model of this command, which holds its parsed arguments. */
    protected final CommandSpec spec() {
        CommandSpec set = spec;
        if (set == null) {
            throw new IllegalStateException("not called by the command line");
        }
        return set;
    }
}
