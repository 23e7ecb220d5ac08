package io.waystation.management.plugin;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * What a panel answers when it is asked once. It is asked in a thread of its own, and not a virtual
 * one, of which a plugin that computes for ever would keep others from running. Any thread.
 */
final class PanelInvocation {

    private static final Logger LOG = LoggerFactory.getLogger(PanelInvocation.class);

    private final String plugin;
    private final FutureTask<PluginPanel> answer;
    private final long answerMsMax;
    private final long untilNs;

    /** Begins to ask. */
    PanelInvocation(String plugin, long answerMsMax, Callable<PluginPanel> question) {
        this.plugin = plugin;
        this.answerMsMax = answerMsMax;
        untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(answerMsMax);
        answer = new FutureTask<>(question);
        Thread unused = Thread.ofPlatform().daemon().name("panel-" + plugin).start(answer);
    }

    /** Waits for it until its time is over; one that is overdue is not waited for again. */
    PluginPanel await() {
        try {
            return answer.get(untilNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return problem("no answer within " + answerMsMax + " ms");
        } catch (ExecutionException e) {
            LOG.warn("The panel of plugin {} cannot be shown", plugin, e.getCause());
            return problem(String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return problem("interrupted");
        }
    }

    private PluginPanel problem(String problem) {
        return new PluginPanel(plugin, "", List.of(), false, problem);
    }
}
