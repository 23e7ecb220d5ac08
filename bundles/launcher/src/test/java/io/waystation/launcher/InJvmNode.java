package io.waystation.launcher;

import ch.qos.logback.classic.LoggerContext;

import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.node.LocalMachine;
import io.waystation.launcher.node.Node;
import io.waystation.launcher.node.NodeHost;
import io.waystation.launcher.osgi.BundleSource;
import io.waystation.launcherapi.Machine;

import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs a node in the test's JVM, where it looks like a process that cannot be killed or restarted.
 * It takes over the JVM's log and standard streams, so only one can run at a time.
 */
final class InJvmNode extends Process implements NodeHost {
    private static final Executor NEW_THREAD = Thread.ofPlatform().daemon()::start;

    private final CompletableFuture<Boolean> signal = new CompletableFuture<>();
    private final CompletableFuture<Integer> end = new CompletableFuture<>();
    private final CompletableFuture<Integer> exit;

    InJvmNode(InstalledTree tree, Path home, Map<String, String> settings, Path out, Path err) {
        Installation installation = new Installation(tree.root());
        exit =
                CompletableFuture.supplyAsync(
                        () -> run(installation, new Home(home), settings, out, err), NEW_THREAD);
    }

    private int run(
            Installation installation,
            Home home,
            Map<String, String> settings,
            Path out,
            Path err) {
        PrintStream originalOut = System.out;
        PrintStream originalErr = System.err;
        try (PrintStream output = new PrintStream(out.toFile(), StandardCharsets.UTF_8);
                PrintStream errors = new PrintStream(err.toFile(), StandardCharsets.UTF_8)) {
            System.setOut(output);
            System.setErr(errors);
            return Node.run(installation, home, settings, this, output);
        } catch (CancellationException ended) {
            return end.join();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        } finally {
            System.setOut(originalOut);
            System.setErr(originalErr);
        }
    }

    @Override
    public void open(Home home) {
        // The previous node has stopped the context, which would then ignore the next stop.
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.getStatusManager().clear();
        context.start();
        Logging.configure(home);
    }

    @Override
    public long pid() {
        return Integer.MAX_VALUE;
    }

    @Override
    public BundleSource bundles() {
        return BundleSource.JARS;
    }

    @Override
    public Machine machine() {
        return new LocalMachine();
    }

    @Override
    public Duration stopTimeout() {
        return Duration.ofSeconds(170);
    }

    @Override
    public void onSignal(Runnable stop) {
        var _ = signal.thenRunAsync(stop, NEW_THREAD);
    }

    @Override
    public void shutDown(Runnable stopBundles) {
        stopBundles.run();
        Logging.close();
    }

    @Override
    public void restart(Home home, List<String> command, Runnable preparation) {
        end.completeExceptionally(new AssertionError("Only a process can restart"));
    }

    @Override
    public void exit(int code) {
        end.complete(code);
    }

    @Override
    public void awaitEnd() {
        end.join();
        throw new CancellationException();
    }

    @Override
    public void destroy() {
        signal.complete(true);
    }

    @Override
    public int waitFor() {
        return exit.join();
    }

    @Override
    public int exitValue() {
        if (!exit.isDone()) {
            throw new IllegalThreadStateException("The node is running");
        }
        return exit.join();
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }
}
