package io.waystation.test;

import org.springframework.core.Ordered;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Closes the Spring contexts that earlier test classes have left in Spring's cache. Their listeners
 * would take the messages of later tests. A context stays while a running class uses it, so
 * consecutive classes with the same configuration still share one. Thread-safe.
 */
final class CachedContexts implements TestExecutionListener, Ordered {
    // Both are guarded by the class.
    private static final Map<Class<?>, TestContext> RUNNING = new HashMap<>();
    private static final List<TestContext> FINISHED = new ArrayList<>();

    /** The old contexts close before the next one loads, which may need their client IDs. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void beforeTestClass(TestContext test) {
        begin(test);
    }

    /** With one instance for the whole class, this precedes {@link #beforeTestClass}. */
    @Override
    public void prepareTestInstance(TestContext test) {
        begin(test);
    }

    private static synchronized void begin(TestContext test) {
        if (WaystationExtension.declarationOf(test.getTestClass()) != null) {
            WaystationExtension.closeIdleContexts = CachedContexts::closeIdle;
            RUNNING.put(test.getTestClass(), test);
            closeIdle();
        }
    }

    @Override
    public void afterTestClass(TestContext test) {
        synchronized (CachedContexts.class) {
            if (RUNNING.remove(test.getTestClass()) != null) {
                FINISHED.add(test);
            }
        }
    }

    private static synchronized void closeIdle() {
        for (TestContext finished : FINISHED) {
            if (finished.hasApplicationContext() && !isInUse(finished)) {
                finished.markApplicationContextDirty(HierarchyMode.CURRENT_LEVEL);
            }
        }
        // A context that is in use is looked at again when the class that uses it has finished.
        FINISHED.clear();
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isInUse(TestContext finished) {
        return RUNNING.values().stream()
                .filter(TestContext::hasApplicationContext)
                .anyMatch(test -> test.getApplicationContext() == finished.getApplicationContext());
    }
}
