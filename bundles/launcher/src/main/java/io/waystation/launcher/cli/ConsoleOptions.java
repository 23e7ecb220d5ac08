package io.waystation.launcher.cli;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/** The options that select a node's HTTP API and the account to use. */
public final class ConsoleOptions {

    private static final String PASSWORD = "WAYSTATION_PASSWORD";
    private static final String TOKEN = "WAYSTATION_TOKEN";

    @Option(
            names = "--console",
            paramLabel = "URL",
            description =
                    "URL of a node's console; requires --user or an API token in $WAYSTATION_TOKEN."
                            + " Default: the node in --home, with the operator role.")
    private @Nullable String console;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Console user; the password is read from $WAYSTATION_PASSWORD.")
    private @Nullable String user;

    @Option(
            names = "--console-ca",
            paramLabel = "FILE",
            description = "PEM file with the certificate or CA of an https:// --console.")
    private @Nullable Path authorities;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    /**
     * Returns whether the command signs in to the local node with the API key from the node's data
     * directory, instead of with a user account. That key grants the operator role.
     */
    public boolean isLocal() {
        return console == null && user == null;
    }

    /**
     * Signs in to the node's HTTP API and returns a client. The timeout applies to each request.
     */
    public ApiClient connect(Duration timeout) throws IOException {
        if (isLocal()) {
            return LocalApi.connect(GlobalOptions.of(spec).home(), timeout);
        }
        String token = System.getenv(TOKEN);
        if (console != null && user == null && token != null) {
            return ApiClient.withToken(console, token, timeout, authorities);
        }
        if (console == null || user == null) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    "--console and --user must be specified together");
        }
        return ApiClient.of(console, user, password(), timeout, authorities);
    }

    private String password() {
        String given = System.getenv(PASSWORD);
        if (given == null) {
            throw new StartException("Missing password: set $" + PASSWORD);
        }
        return given;
    }
}
