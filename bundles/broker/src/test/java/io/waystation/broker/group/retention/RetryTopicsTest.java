package io.waystation.broker.group.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class RetryTopicsTest {
    @Test
    void findsEveryKindOfRetryTopicOfNamesWithSeparators() {
        GroupFixture group = new GroupFixture().started();
        List<String> own = List.of("%RETRY%a_b", "%RETRY%a_b_c_d", "%RETRY%a_b+c_d");
        own.forEach(name -> group.send(name, 0, "retry"));
        List.of("%RETRY%a", "%RETRY%a_b_c", "%DLQ%a_b")
                .forEach(name -> group.send(name, 0, "other"));
        group.executor.run();

        List<String> found = new ArrayList<>();
        new RetryTopics(group.engine.view()).forEach("c_d", "a_b", each -> found.add(each.name()));
        assertEquals(own, found);
    }
}
