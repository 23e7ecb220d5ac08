package io.waystation.webapp.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.vaadin.flow.component.ClickEvent;
import com.vaadin.flow.component.ComponentUtil;
import com.vaadin.flow.component.button.Button;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

final class ClicksTest {
    private static final Pattern OWN_LISTENER =
            Pattern.compile("(new Button|addClickListener)\\((?:(?!Clicks\\.once)[^;])*(->|::)");

    @Test
    void aDoubleClickActsOnceAndALaterClickActsAgain() {
        AtomicInteger runs = new AtomicInteger();
        Button button = new Button("", Clicks.once(runs::incrementAndGet));
        for (int count : List.of(1, 2, 3, 1)) {
            ComponentUtil.fireEvent(
                    button,
                    new ClickEvent<>(
                            button, true, 0, 0, 0, 0, count, 0, false, false, false, false));
        }
        assertEquals(2, runs.get());
    }

    @Test
    void noButtonHasAListenerOfItsOwn() throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (OWN_LISTENER.matcher(Files.readString(file)).find()) {
                    found.add(file);
                }
            }
        }
        assertEquals(List.of(), found);
    }
}
