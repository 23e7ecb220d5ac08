package io.waystation.launcher.cli.node;

import io.waystation.launcher.Main;
import io.waystation.launcher.cli.Commands;
import io.waystation.launcher.cli.SettingOptions;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.node.Node;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

@Command(
        name = "run",
        description = {
            "Runs a node in the foreground until Ctrl-C or SIGTERM.",
            "Prints one line beginning with READY once its ports are open and its roles run."
        })
public final class RunCommand implements Callable<Integer> {

    @ParentCommand private @Nullable Main main;

    @Mixin private SettingOptions settings = new SettingOptions();

    /** What runs a node like that. */
    public static List<String> line(
            Installation installation, Home home, Map<String, String> overrides) {
        List<String> line = new ArrayList<>();
        line.add(installation.script().toString());
        line.addAll(List.of("run", "--home", home.root().toString()));
        overrides.forEach((key, value) -> line.addAll(List.of("-D", key + "=" + value)));
        return line;
    }

    @Override
    public Integer call() throws Exception {
        Installation installation = Installation.find();
        Home home = Commands.main(main).home(installation);
        return Node.run(installation, home, settings.overrides(), System.out);
    }
}
