package io.waystation.webapp.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.page.Page;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Tests an order of events that a browser test meets only by chance. */
final class CurrentUserTest {
    private final List<String> locations = new ArrayList<>();

    @SuppressWarnings("serial")
    private final UI ui =
            new UI() {
                @Override
                public Page getPage() {
                    return new Page(this) {
                        @Override
                        public void setLocation(String location) {
                            locations.add(location);
                        }
                    };
                }
            };

    @AfterEach
    void clearUi() {
        UI.setCurrent(null);
    }

    @Test
    void aRefreshDoesNotDivertTheSignOutAtTheProvider() {
        UI.setCurrent(ui);

        CurrentUser.leaveFor("https://provider.example/logout");
        CurrentUser.leaveEndedSession();

        assertEquals(List.of("https://provider.example/logout"), locations);
    }
}
