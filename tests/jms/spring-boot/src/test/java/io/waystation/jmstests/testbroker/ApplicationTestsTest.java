package io.waystation.jmstests.testbroker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.Locations;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the {@link Shop}'s test classes one after another, as an application's build does. */
@Tag("full")
@Tag("jms")
class ApplicationTestsTest {
    @BeforeAll
    static void nameTheInstallation() {
        System.setProperty("waystation.installation", Locations.installation().toString());
    }

    @Test
    void theUrlKeepsItsOptions() {
        assertPass(Shop.WithOptions.class);
    }

    @Test
    void onlyADynamicPropertyOverridesAnAddress() {
        assertPass(Shop.WithDynamicProperty.class);
    }

    @Test
    void aCachedContextTakesNoMessages() {
        assertPass(
                Shop.Listening.class,
                Shop.ListeningOtherwise.class,
                Shop.Listening.class,
                Shop.WithoutSpring.class);
    }

    @Test
    void classesWithOneConfigurationShareAContext() {
        assertPass(Shop.Listening.class);
        int contexts = Shop.CONTEXTS.get();

        assertPass(Shop.ListeningAlike.class);

        assertEquals(contexts, Shop.CONTEXTS.get());
    }

    @Test
    void aResetLeavesNoReplyKeyOrPreparedBranch() {
        assertPass(Shop.Untidy.class);
    }

    @Test
    void aFailedTestNamesTheLogs() throws Exception {
        String note = run(Shop.Failing.class).getFirst().getSuppressed()[0].getMessage();

        Path logs = Path.of(note.substring(note.indexOf('/')));
        assertTrue(Files.readString(logs.resolve("n1-waystation.log")).contains("Master of group"));
    }

    private static void assertPass(Class<?>... classes) {
        List<Throwable> failures = run(classes);
        if (!failures.isEmpty()) {
            throw new AssertionError(failures.getFirst().toString(), failures.getFirst());
        }
    }

    private static List<Throwable> run(Class<?>... classes) {
        List<Throwable> failures = new ArrayList<>();
        for (Class<?> each : classes) {
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherFactory.create(
                            LauncherConfig.builder()
                                    .enableTestExecutionListenerAutoRegistration(false)
                                    .build())
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass(each))
                                    .build(),
                            listener);
            TestExecutionSummary summary = listener.getSummary();
            summary.getFailures().forEach(failure -> failures.add(failure.getException()));
            assertTrue(summary.getTestsFoundCount() > 0, each.getName());
        }
        return failures;
    }
}
