package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.Locations;
import io.waystation.test.TestBroker;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;

/** Runs the applications in tests/system/frameworks, whose libraries it downloads. */
@Tag("full")
@Tag("packages")
final class FrameworksTest {
    private static TestBroker broker;

    @BeforeAll
    static void start() {
        System.setProperty("waystation.installation", Locations.installation().toString());
        broker = TestBroker.start(1);
        broker.createTopic("orders");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"aliyun", "camel", "stream", "v5"})
    void anUnmodifiedFrameworkSendsAndReceives(String name, @TempDir Path project)
            throws Exception {
        broker.reset();
        Shell.HOST.run("cp -r tests/system/frameworks/. \"$1\"", project);
        SdkTest.maven(project, "compile dependency:copy-dependencies -Dframework=" + name);

        String output =
                Shell.HOST.run(
                        """
                        cd "$1"
                        timeout 300 "$2/bin/java" -XX:TieredStopAtLevel=1 -Duser.home="$1" \\
                          -cp 'target/classes:target/dependency/*' shop.Shop "$3" "$4"
                        """,
                        project,
                        System.getProperty("java.home"),
                        broker.nameServers(),
                        broker.grpcEndpoints());

        assertTrue(output.contains("Received: two tickets"), output);
    }
}
