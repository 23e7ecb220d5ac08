package io.waystation.nameserver;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.hazelcast.core.HazelcastInstance;

import io.waystation.spi.NodeId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Three members whose names lead to each other at first. A proxy stands for each DNS record. */
@Tag("full")
@Tag("cluster")
@Timeout(180)
final class MemberNamesTest {
    private final List<Integer> ports =
            IntStream.range(0, 3).mapToObj(_ -> RouteExchangeTest.freePort()).toList();
    private final List<RecordingProxy> records = new ArrayList<>();
    private final List<CompletableFuture<HazelcastInstance>> members = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        members.stream()
                .filter(member -> member.state() == Future.State.SUCCESS)
                .forEach(member -> member.resultNow().getLifecycleService().terminate());
        for (RecordingProxy record : records) {
            record.close();
        }
    }

    @Test
    void membersStartWhileDnsIsOutdatedAndMergeOnceItIsCorrect() throws Exception {
        for (int i = 0; i < 3; i++) {
            records.add(new RecordingProxy(ports.get((i + 1) % 3)));
        }
        List<String> names =
                records.stream()
                        .map(record -> record.address().replace("127.0.0.1", "localhost"))
                        .toList();
        for (int i = 0; i < 3; i++) {
            SecretHandshake secret =
                    new SecretHandshake(() -> List.of("the secret of the test cluster"));
            MemberOptions options =
                    new MemberOptions(
                            new NodeId("n" + i),
                            "test",
                            "127.0.0.1",
                            names.get(i),
                            ports.get(i),
                            () -> names,
                            secret);
            members.add(
                    CompletableFuture.supplyAsync(
                            () -> HazelcastMember.start(options, new MemberConnections(secret)),
                            Thread.ofPlatform().daemon()::start));
        }
        for (CompletableFuture<HazelcastInstance> member : members) {
            member.get();
        }

        for (int i = 0; i < 3; i++) {
            records.get(i).redirect(ports.get(i));
        }
        while (!members.stream()
                .allMatch(member -> member.join().getCluster().getMembers().size() == 3)) {
            assertFalse(Thread.interrupted(), "The members have not merged");
            LockSupport.parkNanos(100_000_000);
        }
    }
}
