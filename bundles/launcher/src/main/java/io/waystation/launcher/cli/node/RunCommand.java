package io.waystation.launcher.cli.node;

import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.cli.SettingOptions;
import io.waystation.launcher.cli.lifecycle.setup.EnvironmentSetup;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.node.Node;
import io.waystation.launcher.node.ProcessHost;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** The {@code waystation run} command. */
@Command(
        name = "run",
        description = {
            "Runs a node in the foreground until Ctrl-C or SIGTERM.",
            "Prints one line beginning with READY once its ports are open and its roles run."
        })
public final class RunCommand implements Callable<Integer> {

    @Spec private @Nullable CommandSpec spec;

    @Mixin private SettingOptions settings = new SettingOptions();

    @Option(
            names = "--from-environment",
            description =
                    "Takes settings and the keys of 'waystation setup' from variables: node.id from"
                            + " WAYSTATION_NODE_ID.")
    private boolean usesEnvironment;

    @Override
    public Integer call() throws Exception {
        Installation installation = Installation.find();
        Home home = GlobalOptions.of(spec).home();
        Map<String, String> overrides = new TreeMap<>();
        if (usesEnvironment) {
            overrides.putAll(EnvironmentSetup.begin(installation, home));
        }
        overrides.putAll(settings.overrides());
        return Node.run(installation, home, overrides, new ProcessHost(), System.out);
    }
}
