package io.waystation.webapp.ui.lifecycle.setup;

import io.waystation.management.service.Management;

import java.nio.file.Path;

/** Builds the command that prints this node's setup code, for any installation and home. */
final class SetupCommand {
    private SetupCommand() {}

    static String of(Management management) {
        Path program = Path.of(System.getProperty("waystation.install", "."), "bin", "waystation");
        return quoted(program) + " setup-code --home " + quoted(management.home());
    }

    private static String quoted(Path path) {
        String text = path.toAbsolutePath().normalize().toString();
        return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
