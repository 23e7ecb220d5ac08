package io.waystation.internal.access;

import static io.waystation.internal.access.Permission.DENY;
import static io.waystation.internal.access.Permission.PUB;
import static io.waystation.internal.access.Permission.PUB_SUB;
import static io.waystation.internal.access.Permission.SUB;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.Map;

final class PermissionsTest {

    @Test
    void mostSpecificRuleWins() {
        Permissions permissions =
                new Permissions(
                        Map.of("orders", PUB, "orders*", SUB, "orders-old*", DENY, "*", PUB_SUB));
        assertEquals(PUB, permissions.of("orders"));
        assertEquals(SUB, permissions.of("orders-new"));
        assertEquals(DENY, permissions.of("orders-old-1"));
        assertEquals(PUB_SUB, permissions.of("prices"));
    }

    @Test
    void deniesUnmatchedName() {
        assertEquals(DENY, new Permissions(Map.of("orders", PUB)).of("order"));
    }

    @Test
    void usesRocketMqNotation() {
        for (Permission permission : Permission.values()) {
            assertEquals(permission, Permission.of(permission.toString()));
        }
        assertThrows(IllegalArgumentException.class, () -> Permission.of("pub"));
        assertTrue(PUB_SUB.includes(PUB) && PUB_SUB.includes(SUB) && SUB.includes(SUB));
        assertFalse(PUB.includes(SUB) || DENY.includes(PUB));
    }
}
