package io.waystation.launcher;

import io.waystation.client.WaystationException;
import io.waystation.drill.api.ApiException;
import io.waystation.drill.cluster.ClusterException;
import io.waystation.launcher.cli.CompletionCommand;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.cli.HelpCommand;
import io.waystation.launcher.cli.admin.BackupCommand;
import io.waystation.launcher.cli.admin.BrokerGroupCommand;
import io.waystation.launcher.cli.admin.ClientUserCommand;
import io.waystation.launcher.cli.admin.ConfigCommand;
import io.waystation.launcher.cli.admin.DrCommand;
import io.waystation.launcher.cli.admin.GroupCommand;
import io.waystation.launcher.cli.admin.JmsCommands;
import io.waystation.launcher.cli.admin.MessageCommand;
import io.waystation.launcher.cli.admin.NodeCommand;
import io.waystation.launcher.cli.admin.QuarantineCommand;
import io.waystation.launcher.cli.admin.ReceiveCommand;
import io.waystation.launcher.cli.admin.RetentionCommand;
import io.waystation.launcher.cli.admin.SendCommand;
import io.waystation.launcher.cli.admin.TlsCommand;
import io.waystation.launcher.cli.admin.TokenCommand;
import io.waystation.launcher.cli.admin.TopicCommand;
import io.waystation.launcher.cli.admin.UpgradeCommand;
import io.waystation.launcher.cli.admin.VoterCommand;
import io.waystation.launcher.cli.node.DrillCommand;
import io.waystation.launcher.cli.node.LocalClusterCommand;
import io.waystation.launcher.cli.node.RunCommand;
import io.waystation.launcher.cli.node.SetupCodeCommand;
import io.waystation.launcher.cli.node.StartCommand;
import io.waystation.launcher.cli.node.StatusCommand;
import io.waystation.launcher.cli.node.StopCommand;
import io.waystation.launcher.cli.node.SupportBundleCommand;
import io.waystation.launcher.cli.node.VersionCommand;
import io.waystation.launcher.cli.setup.JoinCommand;
import io.waystation.launcher.cli.setup.SetupCommand;
import io.waystation.launcher.home.AlreadyRunningException;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.FileErrors;
import io.waystation.launcher.migration.ImportCommand;
import io.waystation.launcher.text.ControlCharacters;
import io.waystation.launcher.text.Terminal;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;

/** The {@code waystation} command. */
@Command(
        name = "waystation",
        description =
                "Runs and administers Waystation, a message-queue appliance for RocketMQ and JMS"
                        + " clients.",
        subcommands = {
            RunCommand.class,
            StartCommand.class,
            StopCommand.class,
            StatusCommand.class,
            SendCommand.class,
            ReceiveCommand.class,
            TopicCommand.class,
            GroupCommand.class,
            MessageCommand.class,
            JmsCommands.class,
            BrokerGroupCommand.class,
            ConfigCommand.class,
            NodeCommand.class,
            VoterCommand.class,
            RetentionCommand.class,
            UpgradeCommand.class,
            ClientUserCommand.class,
            TlsCommand.class,
            BackupCommand.class,
            QuarantineCommand.class,
            DrCommand.class,
            ImportCommand.class,
            SetupCommand.class,
            JoinCommand.class,
            SetupCodeCommand.class,
            TokenCommand.class,
            SupportBundleCommand.class,
            LocalClusterCommand.class,
            DrillCommand.class,
            VersionCommand.class,
            CompletionCommand.class,
            HelpCommand.class
        },
        versionProvider = VersionCommand.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Exit codes: 0 success, 1 failure, 2 invalid usage or configuration, 3 already"
                    + " running.",
            "Settings are described in <home>/etc/waystation.properties."
        })
public final class Main implements Runnable, GlobalOptions {

    static final String HOME_VARIABLE = "WAYSTATION_HOME";

    @Option(
            names = "--home",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description =
                    "Home directory of the node, with etc, data and log; created if it is missing."
                            + " Default: $WAYSTATION_HOME, or the installation directory.")
    private @Nullable Path home;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Shows the help for this command.")
    @SuppressWarnings("UnusedVariable") // read by the command line
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Prints the version.")
    @SuppressWarnings("UnusedVariable") // read by the command line
    private boolean version;

    /** False when {@link #execute(PrintWriter, PrintWriter, String...)} redirects the output. */
    private boolean usesStandardOutput;

    @Spec private @Nullable CommandSpec spec;

    public static void main(String[] args) {
        System.exit(execute(args));
    }

    private static int execute(String... args) {
        Main main = new Main();
        main.usesStandardOutput = true;
        return line(main).execute(args);
    }

    /**
     * Runs a command in a JVM that is there already, and returns its exit code. The JVM needs the
     * system property {@code waystation.install}: the installed tree.
     */
    public static int execute(PrintWriter out, PrintWriter err, String... args) {
        return line(new Main()).setOut(out).setErr(err).execute(args);
    }

    private static CommandLine line(Main main) {
        CommandLine line = new CommandLine(main);
        HelpCommand.joinSentences(line);
        return line.setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler(Main::explain)
                .setUsageHelpWidth(100);
    }

    /**
     * What people can do something about is a sentence; anything else is a fault of ours, with its
     * trace.
     */
    private static int explain(
            Exception exception, CommandLine line, CommandLine.ParseResult parsed) {
        PrintWriter err = line.getErr();
        return switch (exception) {
            case ConfigurationException e -> say(err, e, ExitCode.BAD_USAGE);
            case AlreadyRunningException e -> say(err, e, ExitCode.ALREADY_RUNNING);
            case StartException e -> say(err, e, ExitCode.FAILED);
            case WaystationException e -> say(err, e, ExitCode.FAILED);
            case io.waystation.spi.WaystationException e -> say(err, e, ExitCode.FAILED);
            case ApiException e -> say(err, e, ExitCode.FAILED);
            case ClusterException e -> say(err, e, ExitCode.FAILED);
            case FileSystemException e ->
                    say(err, new StartException(FileErrors.describe(e)), ExitCode.FAILED);
            default -> {
                exception.printStackTrace(err);
                yield ExitCode.FAILED;
            }
        };
    }

    private static int say(PrintWriter err, Exception exception, int exitCode) {
        Objects.requireNonNullElse(exception.getMessage(), exception.toString())
                .lines()
                .forEach(text -> err.println("waystation: " + ControlCharacters.escape(text)));
        return exitCode;
    }

    @Override
    public void run() {
        if (spec != null) {
            throw new ParameterException(
                    spec.commandLine(), "Missing command; see 'waystation help'");
        }
    }

    @Override
    public Home home() {
        Path chosen = home;
        if (chosen == null) {
            String variable = System.getenv(HOME_VARIABLE);
            chosen =
                    variable == null || variable.isEmpty()
                            ? Installation.find().root()
                            : Path.of(variable);
        }
        return new Home(chosen.toAbsolutePath().normalize());
    }

    @Override
    public boolean isPiped() {
        return usesStandardOutput && !Terminal.isAttached();
    }
}
