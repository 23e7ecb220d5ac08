package io.waystation.webapp.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.management.ClientErrors;
import io.waystation.management.Rejection;
import io.waystation.management.lifecycle.resilience.Finding;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.PolicyRules;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.List;
import java.util.Map;

final class ErrorMessagesTest {
    @Test
    void translatesAQuotedFinding() {
        Finding finding =
                new Finding(
                        Finding.Kind.NODE_UNREACHABLE,
                        Finding.Severity.ERROR,
                        "",
                        List.of(Text.plain("n2")),
                        "Unreachable nodes: n2. Start or decommission them.");
        assertEquals("无法访问的节点：n2。请启动或下线这些节点。", ErrorMessages.chinese(finding.text()));
    }

    @Test
    void translatesByCodeAndNotByWording() {
        assertEquals("主题 a 不存在", ErrorMessages.chinese(Text.of("NO_TOPIC", "Reworded {0}", "a")));
        String english = Rejection.NO_TOPIC.text("a").toString();
        assertEquals(english, ErrorMessages.chinese(Text.plain(english)));
        assertEquals(
                "Later a", ErrorMessages.chinese(Text.of("OF_A_LATER_RELEASE", "Later {0}", "a")));
    }

    @Test
    void translatesNestedMessagesAndKeepsUserInput() {
        Text error = thrownBy(() -> SettingsCatalog.find("node.id").orElseThrow().parse("$1 {0}"));
        assertEquals(
                "node.id 须为以字母或数字开头的 1 到 63 个字母、数字或字符 . - _，不能是“$1 {0}”",
                ErrorMessages.chinese(error));
        assertEquals("node.id", error.field());
    }

    @Test
    void translatesEachPartOfASequence() {
        Text both =
                Text.join("; ", List.of(Rejection.NO_TOPIC.text("a"), Rejection.NO_NODE.text("b")));
        assertEquals("n1：主题 a 不存在；节点 b 不存在", ErrorMessages.chinese(Text.concat("n1", ": ", both)));
    }

    @Test
    void translatesErrorsOfTheJava8Libraries() {
        Text error = thrownBy(() -> PolicyRules.parse(">.a", Map.of()));
        assertEquals("策略“>.a”未保存：模式 >.a 无效：> 只能是最后一段", ErrorMessages.chinese(error));
        assertEquals("pattern", error.field());
    }

    @Test
    void anInputIsNamedAfterItsField() {
        assertTrue(ErrorMessages.isInputOf("ldap-user-base", "userBase"));
        assertTrue(ErrorMessages.isInputOf("target-secretKey", "secretKey"));
        assertFalse(ErrorMessages.isInputOf("export", "port"));
        assertFalse(ErrorMessages.isInputOf("", ""));
    }

    private static Text thrownBy(Executable work) {
        return ClientErrors.text(assertThrows(RuntimeException.class, work));
    }
}
