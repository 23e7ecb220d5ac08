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

/** Shows in the console whether there is a hold, since when, and the reason that its file gives. */
@Component
public final class HoldPanel implements ConsolePanel {
    private final Path hold;

    /** For the container, which makes one when the panel is looked at. */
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
