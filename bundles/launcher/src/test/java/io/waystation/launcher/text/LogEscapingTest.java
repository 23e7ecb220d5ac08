package io.waystation.launcher.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;

class LogEscapingTest {
    @Test
    void neitherArgumentsNorExceptionsCanForgeALine() {
        LogEscaping.install();
        LoggerContext context = new LoggerContext();
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern("%level %msg%n%ex");
        layout.start();
        String name = "张三\r\nINFO \033[2J";

        String logged =
                layout.doLayout(
                        new LoggingEvent(
                                "",
                                context.getLogger("test"),
                                Level.INFO,
                                "Login of {}",
                                new IOException(name),
                                new Object[] {name}));

        assertEquals(
                List.of("INFO Login of 张三\\r\\nINFO \\u001b[2J"),
                logged.lines().filter(line -> !line.startsWith(" ")).toList());
        assertFalse(logged.contains("\033"));
    }
}
