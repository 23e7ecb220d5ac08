package com.example.waystation.hold;

import io.waystation.spi.console.ConsolePanel;
import io.waystation.spi.console.PanelPart;
import io.waystation.spi.console.PanelPart.Paragraph;
import io.waystation.spi.console.PanelPart.Table;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * A console panel that shows whether a maintenance hold is blocking writes, when it started, and
 * the reason from the hold file.
 */
@Component
public final class HoldPanel implements ConsolePanel {
    private final Path hold;

    /**
     * Creates the panel. The OSGi container calls this constructor when the panel is first
     * displayed.
     */
    @Activate
    public HoldPanel(BundleContext context) {
        hold = HoldStrategy.holdBeside(context);
    }

    @Override
    public String title() {
        return "Maintenance hold";
    }

    @Override
    public List<PanelPart> parts() throws IOException {
        if (!Files.exists(hold)) {
            return List.of(new Paragraph("No hold: there is no file " + hold));
        }
        Instant since = Files.getLastModifiedTime(hold).toInstant().truncatedTo(ChronoUnit.SECONDS);
        return List.of(
                new Paragraph("Groups of strategy hold reject writes while " + hold + " exists"),
                new Table(
                        List.of("Since", "Reason"),
                        List.of(List.of(since.toString(), Files.readString(hold)))));
    }
}
