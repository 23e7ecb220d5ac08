package io.waystation.simulation.limits;

import static io.waystation.simulation.limits.Requests.body;
import static io.waystation.simulation.limits.Requests.messages;
import static io.waystation.simulation.limits.Requests.pop;
import static io.waystation.simulation.limits.Requests.property;
import static io.waystation.simulation.limits.Requests.pull;
import static io.waystation.simulation.limits.Requests.send;
import static io.waystation.simulation.limits.Requests.sendBack;
import static io.waystation.simulation.limits.Requests.with;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Tests that no request leaves the broker group unusable. Sends, retries, scheduled messages and
 * restarts must still work, and all stored messages must be decodable. {@code -Dseed=} sets the
 * first seed and {@code -Dseeds=} the number of seeds.
 */
@Tag("simulation")
final class BoundaryPropertyTest {
    private static final int ROUNDS = 4;
    private static final int REQUESTS_PER_ROUND = 500;
    private static final Pattern INTERNAL_ERROR =
            Pattern.compile("system error|reading failed|broker failed|group has failed");

    private final Set<Integer> acceptedCodes = new HashSet<>();

    static LongStream seeds() {
        long first = Long.getLong("seed", 1);
        return LongStream.range(
                first,
                first
                        + Integer.getInteger(
                                "seeds", Boolean.getBoolean("waystation.full") ? 10 : 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void groupStaysHealthyAfterAnyRequest(long seed, @TempDir Path directory) throws Exception {
        BoundaryRequests requests = new BoundaryRequests(seed);
        try (OneBroker broker = new OneBroker(directory)) {
            for (int round = 0; round < ROUNDS; round++) {
                for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
                    sendNext(broker, requests);
                }
                assertHealthy(broker, "probe" + round);
            }
            broker.reopen();
            broker.attach();
            assertHealthy(broker, "restarted");
            assertAllDecodable(broker);
        }
        assertEquals(
                List.of(),
                BoundaryRequests.WRITING.stream()
                        .filter(code -> !acceptedCodes.contains(code))
                        .toList(),
                "codes for which the generator produced no valid request");
    }

    private void sendNext(OneBroker broker, BoundaryRequests requests) {
        RemotingCommand request = requests.next();
        RemotingCommand response =
                assertDoesNotThrow(() -> broker.call(request), () -> describe(request));
        assertFalse(
                INTERNAL_ERROR.matcher(String.valueOf(response.remark())).find(),
                () -> response.remark() + " for " + describe(request));
        assertTrue(broker.isMaster(), () -> "stopped at or before " + describe(request));
        if (response.code() == ResponseCode.SUCCESS) {
            acceptedCodes.add(request.code());
            requests.accepted(request, response);
        }
    }

    private static void assertHealthy(OneBroker broker, String name) {
        broker.ok(send(name, "timer", property("DELAY", 1)));
        broker.ok(sendBack(name, broker.message(name, 0), 0));
        broker.ok(pop(name, name, 1));
        assertEquals("timer", body(broker.message("%RETRY%" + name, 0)));
        assertEquals(1, broker.receive(() -> pop(name, name, 600_000)).getFirst().reconsumeTimes());
        assertEquals(List.of(), List.copyOf(broker.failures));
        assertEquals(
                List.of(),
                broker.setAside().stream().filter(subject -> subject.matches("[0-9]+")).toList(),
                "positions of messages that are set aside");
    }

    private static void assertAllDecodable(OneBroker broker) {
        byte[] table =
                broker.ok(RemotingCommand.request(RequestCode.GET_ALL_TOPIC_CONFIG)).bodyBytes();
        for (String topic : TopicConfig.decodeTable(table).keySet()) {
            long offset = 0;
            RemotingCommand response;
            do {
                response = broker.call(with(pull("reader", topic, 0, offset), "maxMsgNums", 1_024));
                assertNotEquals(ResponseCode.SYSTEM_ERROR, response.code(), response.remark());
                offset += messages(response).size();
            } while (response.code() == ResponseCode.SUCCESS);
        }
    }

    private static String describe(RemotingCommand request) {
        StringBuilder text = new StringBuilder(RequestCode.describe(request.code()));
        request.forEachField((name, value) ->
                text.append(' ')
                        .append(name)
                        .append('=')
                        .append(
                                value.length() > 24
                                        ? value.substring(0, 16) + "[" + value.length() + "]"
                                        : value));
        return text.toString();
    }
}
