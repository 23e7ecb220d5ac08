package io.waystation.management.monitoring.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.KeyValues;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

final class TeamWebHookTest {
    @Test
    void keepsTheFormatOfLevelFive() {
        String text = "{\"url\":\"https://chat.example/t\",\"format\":\"json\",\"secret\":\"s3\"}";
        KeyValues stored =
                new KeyValues(1, Map.of("setting.WEB_HOOK_SECRET.shop", text), List.of());
        TeamWebHook hook = new TeamWebHook("https://chat.example/t", "json", "s3");

        assertEquals(Set.of("shop"), TeamWebHook.rolesIn(stored));
        assertEquals(Optional.of(hook), TeamWebHook.of("shop", stored));
        assertEquals(text, hook.text());
    }
}
