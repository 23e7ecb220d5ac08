package io.waystation.bridge;

import io.waystation.bridge.config.Definitions;
import io.waystation.bridge.config.RemoteBroker;
import io.waystation.bridge.run.ClusterBridges;
import io.waystation.bridge.vendor.VendorClient;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Body;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.plugin.rollout.SharedJars;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Sha256;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Manages the remote brokers and their files for one operator. Thread-safe. */
public final class RemoteBrokers {
    /** For administrators, because the uploaded code runs inside the nodes. */
    public static final Action CHANGE_REMOTE_BROKER =
            Action.of("CHANGE_REMOTE_BROKER", Role.ADMINISTRATOR);

    private final ActionContext context;
    private final KeyValueCache store;
    private final SharedJars jars;
    private final ClusterBridges cluster;

    /** A successful test, with the name and version that the vendor's client reports. */
    public record Connected(String client) {}

    public RemoteBrokers(
            ActionContext context, KeyValueCache store, SharedJars jars, ClusterBridges cluster) {
        this.context = context;
        this.store = store;
        this.jars = jars;
        this.cluster = cluster;
    }

    /**
     * The settings of a {@link RemoteBroker}. One that is absent or still masked keeps its value.
     */
    public record RemoteSettings(
            @Nullable String url,
            @Nullable String user,
            @Nullable String password,
            @Nullable String factoryClass,
            @Nullable Map<String, String> properties,
            @Nullable String allowedClasses) {
        RemoteBroker applyTo(RemoteBroker old) {
            return new RemoteBroker(
                            old.name(),
                            Objects.requireNonNullElse(url, old.url()).strip(),
                            Objects.requireNonNullElse(user, old.user()),
                            Objects.requireNonNullElse(password, old.password()),
                            Objects.requireNonNullElse(factoryClass, old.factoryClass()).strip(),
                            Objects.requireNonNullElse(properties, old.properties()),
                            Objects.requireNonNullElse(allowedClasses, old.allowedClasses()),
                            old.files())
                    .replacing(old);
        }
    }

    @Endpoint(
            route = "GET /bridge-brokers",
            action = "SEE_BRIDGES",
            summary = "Lists the remote brokers, with their passwords masked")
    public List<RemoteBroker> list() {
        return context.read(
                Bridges.SEE_BRIDGES,
                () -> Definitions.in(store).brokers().stream().map(RemoteBroker::masked).toList());
    }

    @Endpoint(
            route = "PUT /bridge-brokers/{name}",
            action = "CHANGE_REMOTE_BROKER",
            summary =
                    "Adds a remote broker, or changes the given settings and reconnects its"
                            + " bridges")
    public RemoteBroker put(String name, @Body RemoteSettings settings) {
        RemoteBroker blank = new RemoteBroker(name, "", "", "", "", Map.of(), "", Map.of());
        Optional<RemoteBroker> before = Definitions.in(store.current()).findBroker(name);
        Change change =
                new Change(
                        name,
                        before.map(RemoteBroker::toString).orElse(""),
                        settings.applyTo(before.orElse(blank)).toString());
        return context.apply(
                CHANGE_REMOTE_BROKER,
                change,
                () -> store(name, all -> settings.applyTo(all.findBroker(name).orElse(blank))));
    }

    @Endpoint(
            route = "DELETE /bridge-brokers/{name}",
            action = "CHANGE_REMOTE_BROKER",
            summary = "Deletes a remote broker that has no bridges, and its files")
    public void delete(String name) {
        context.change(
                CHANGE_REMOTE_BROKER,
                new Change(name, "", "deleted"),
                () -> Definitions.change(store, all -> all.withoutBroker(name)));
    }

    @Endpoint(
            route = "POST /bridge-brokers/{name}/files/{file}",
            action = "CHANGE_REMOTE_BROKER",
            summary = "Adds or replaces a jar or key store of a remote broker on all nodes")
    public RemoteBroker upload(String name, String file, @Body byte[] content) {
        return context.apply(
                CHANGE_REMOTE_BROKER,
                new Change(name + "/" + file, "", "SHA-256 " + Sha256.hex(content)),
                () -> {
                    store.refresh();
                    RemoteBroker broker = Definitions.in(store).broker(name);
                    RemoteBroker.requireFileName(file);
                    if (content.length == 0 || (VendorClient.isJar(file) && !isArchive(content))) {
                        throw Reason.INVALID.because(
                                "BRIDGE_FILE_DAMAGED",
                                "{0} is empty, incomplete or not a jar. Download it from the vendor"
                                        + " again",
                                file);
                    }
                    // The primary would lack any other file, and its bridges would fail.
                    if (cluster.followsOtherSite()
                            && !Sha256.hex(content).equals(broker.files().get(file))) {
                        throw Reason.CONFLICT.because(
                                "BRIDGE_FILE_NOT_AT_PRIMARY",
                                "This site is the mirror, and the primary has no file {0} with this"
                                        + " content. Upload it there first",
                                file);
                    }
                    String sha256 = jars.put(content);
                    return changeFiles(name, files -> files.put(file, sha256));
                });
    }

    @Endpoint(
            route = "DELETE /bridge-brokers/{name}/files/{file}",
            action = "CHANGE_REMOTE_BROKER",
            summary = "Deletes a file of a remote broker")
    public RemoteBroker deleteFile(String name, String file) {
        return context.apply(
                CHANGE_REMOTE_BROKER,
                new Change(name + "/" + file, "", "deleted"),
                () ->
                        changeFiles(
                                name,
                                files -> {
                                    if (files.remove(file) == null) {
                                        throw Reason.NOT_FOUND.because(
                                                "BRIDGE_FILE_UNKNOWN",
                                                "Remote broker {0} has no file {1}",
                                                name,
                                                file);
                                    }
                                }));
    }

    @Endpoint(
            route = "POST /bridge-brokers/{name}/test",
            action = "CONTROL_BRIDGE",
            summary = "Connects to a remote broker from the node that runs the bridges")
    public Connected test(String name) {
        return context.apply(
                Bridges.CONTROL_BRIDGE,
                new Change(name, "", "connection test"),
                () -> new Connected(cluster.test(name)));
    }

    private RemoteBroker changeFiles(String name, Consumer<Map<String, String>> change) {
        return store(
                name,
                all -> {
                    Map<String, String> files = new HashMap<>(all.broker(name).files());
                    change.accept(files);
                    return all.broker(name).withFiles(files);
                });
    }

    private RemoteBroker store(String name, Function<Definitions, RemoteBroker> next) {
        Definitions.change(store, all -> all.with(next.apply(all)));
        return Definitions.in(store).broker(name).masked();
    }

    /** Looks for the record that ends a ZIP file, which at most 64 KiB of comment may follow. */
    private static boolean isArchive(byte[] content) {
        int endBytes = 22;
        int signature = 0x504b0506;
        ByteBuffer bytes = ByteBuffer.wrap(content);
        return IntStream.rangeClosed(
                        Math.max(0, content.length - endBytes - 0xffff), content.length - endBytes)
                .anyMatch(at -> bytes.getInt(at) == signature);
    }
}
