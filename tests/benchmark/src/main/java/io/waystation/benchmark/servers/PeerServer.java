package io.waystation.benchmark.servers;

import io.waystation.system.server.PeerProcess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Artemis, its replicated pair, or ActiveMQ Classic. They create their queues on demand. */
final class PeerServer implements Servers {
    private final Layout layout;
    private final List<PeerProcess> processes = new ArrayList<>();

    PeerServer(Layout layout) {
        this.layout = layout;
    }

    @Override
    public void start(List<String> topics) throws IOException {
        boolean isPair = layout.nodes == 2;
        launch("-Dprimary=" + isPair);
        if (isPair) {
            launch("-DbackupOf=" + processes.getFirst().url());
        }
    }

    private void launch(String role) throws IOException {
        List<String> flags = new ArrayList<>(layout.jvmFlags);
        flags.add(role);
        processes.add(new PeerProcess(layout.product == Layout.Product.ACTIVEMQ, flags));
    }

    @Override
    public String address(String protocol) {
        return processes.getFirst().url();
    }

    @Override
    public List<Long> pids() {
        return processes.stream().flatMap(process -> process.pids().stream()).toList();
    }

    @Override
    public boolean defersWrites() {
        return layout.product == Layout.Product.ACTIVEMQ;
    }

    @Override
    public void close() {
        processes.reversed().forEach(PeerProcess::close);
    }
}
