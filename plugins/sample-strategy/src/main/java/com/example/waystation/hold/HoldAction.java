package com.example.waystation.hold;

import io.waystation.spi.management.PluginAction;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A plugin action that lets an operator start a maintenance hold, which blocks writes, without
 * access to the node's files.
 */
@Component
public final class HoldAction implements PluginAction {
    private final Path hold;

    @Activate
    public HoldAction(BundleContext context) {
        hold = HoldStrategy.holdBeside(context);
    }

    @Override
    public String name() {
        return "hold";
    }

    @Override
    public String summary() {
        return "Suspends writes; an empty reason resumes them.";
    }

    @Override
    public List<String> parameters() {
        return List.of("reason");
    }

    @Override
    public String run(Map<String, String> arguments) throws IOException {
        String reason = arguments.getOrDefault("reason", "");
        if (reason.isEmpty()) {
            Files.deleteIfExists(hold);
            return "Writes are resumed.";
        }
        Files.writeString(hold, reason);
        return "Writes are suspended.";
    }
}
