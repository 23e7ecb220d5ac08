package io.waystation.interop;

import static io.waystation.interop.Deployment.TIMEOUT_MS;

import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.admin.OffsetWrapper;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.awaitility.core.ConditionTimeoutException;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Runs a scenario on one deployment and records the deliveries and admin API results in a
 * transcript. It counts the deliveries that each step must cause, in order to detect when the step
 * is complete.
 */
final class ScenarioRun {
    private static final int[] QUEUE_COUNTS = {1, 2, 3, 4, 5, 8, 16};
    private static final int QUEUES_MAX = 1_024;

    private final Deployment deployment;
    private final Scenario scenario;
    private final String name;
    private final List<String> brokers;
    private final SplittableRandom random;
    private final Inbox inbox = new Inbox();
    private final List<String> transcript = new ArrayList<>();

    /**
     * For each queue, one flag per stored message, which is true if the message matches the
     * subscription.
     */
    private final Map<MessageQueue, List<Boolean>> stored = new TreeMap<>();

    private Receiver receiver;
    private int queues;
    private int sent;
    private int expected;

    /**
     * The consumer offsets that the last progress poll returned. They are cached instead of queried
     * again, because a delayed offset commit can briefly move an offset back.
     */
    private Map<MessageQueue, OffsetWrapper> lastProgress = Map.of();

    /**
     * The outcome and transcript of a run.
     *
     * @param isComplete whether every step finished with the expected number of deliveries
     */
    record Result(boolean isComplete, List<String> transcript) {}

    ScenarioRun(Deployment deployment, Scenario scenario, int attempt) {
        this.deployment = deployment;
        this.scenario = scenario;
        name = "seed-" + scenario.seed() + "-" + attempt;
        brokers = deployment.brokers().subList(0, scenario.brokerGroups());
        random = new SplittableRandom(~scenario.seed());
    }

    Result run() {
        try {
            create();
            for (Scenario.Step step : scenario.steps()) {
                transcript.add(step.name());
                perform(step);
                if (!awaitStepComplete()) {
                    transcript.add("incomplete: " + step);
                    return new Result(false, transcript);
                }
            }
            return new Result(true, transcript);
        } catch (Exception e) {
            transcript.add("failed: " + e);
            return new Result(false, transcript);
        } finally {
            if (receiver != null) {
                receiver.stop();
            }
        }
    }

    private void create() throws Exception {
        SubscriptionGroupConfig group = new SubscriptionGroupConfig();
        group.setGroupName(name);
        for (String broker : brokers) {
            deployment.api().createSubscriptionGroup(deployment.address(broker), group, TIMEOUT_MS);
        }
        deployment.putTopic(new TopicConfig("%RETRY%" + name, 1, 1), brokers);
        resize(1 + random.nextInt(4));
        start();
    }

    private void perform(Scenario.Step step) throws Exception {
        switch (step) {
            case SEND -> sendSome();
            case DELAY -> sendDelayed();
            case RETRY -> sendFailing(false);
            case EXPIRE -> sendFailing(true);
            case RESIZE -> {
                resize(QUEUE_COUNTS[random.nextInt(QUEUE_COUNTS.length)]);
                sendSome();
                receiver.refresh();
            }
            case RESET_TOPIC -> {
                resetTopic(0);
                readableQueues().forEach(queue -> expectReplay(queue, 0));
            }
            case RESET_QUEUE -> resetQueue();
            case RESIZE_TO_LIMIT, SKIP_BACKLOG, RESTART, RECREATE -> {
                receiver.stop();
                performOffline(step);
                sendSome();
                start();
            }
        }
    }

    private void performOffline(Scenario.Step step) throws Exception {
        switch (step) {
            case RESIZE_TO_LIMIT -> {
                int before = queues;
                resize(QUEUES_MAX);
                send(message(true), new MessageQueue(name, brokers.getLast(), QUEUES_MAX - 1));
                Deployment.await().until(this::isStored);
                recordTopic();
                resize(before);
            }
            case SKIP_BACKLOG -> {
                sendSome();
                Deployment.await().until(this::isStored);
                resetTopic(-1);
            }
            case RECREATE -> {
                for (String broker : brokers) {
                    deployment
                            .api()
                            .deleteTopicInBroker(deployment.address(broker), name, TIMEOUT_MS);
                }
                stored.clear();
                resize(1 + random.nextInt(4));
            }
            default -> recordTopic();
        }
        expected = 0;
    }

    private void start() throws Exception {
        receiver =
                scenario.isPop()
                        ? new PopReceiver(deployment, scenario, name, inbox)
                        : new PullReceiver(deployment, scenario, name, inbox);
    }

    private void resize(int count) throws Exception {
        queues = count;
        deployment.putTopic(new TopicConfig(name, count, count), brokers);
    }

    private void sendSome() throws Exception {
        for (int i = 2 + random.nextInt(6); i > 0; i--) {
            MessageQueue queue = anyQueue();
            if (random.nextInt(4) == 0) {
                send(message(false), queue);
            }
            send(message(true), queue);
        }
    }

    private void sendDelayed() throws Exception {
        Message message = message(true);
        if (random.nextBoolean()) {
            message.setDelayTimeLevel(1);
        } else {
            message.setDeliverTimeMs(System.currentTimeMillis() + 1_500);
        }
        send(message, anyQueue());
    }

    private void sendFailing(boolean expires) throws Exception {
        Message message = message(true);
        // A lite pull consumer has no retries.
        if (scenario.kind() != Scenario.Kind.LITE_PULL) {
            inbox.failOnce(message.getKeys());
            expected++;
        }
        if (expires && receiver instanceof PopReceiver pop) {
            pop.abandonNext();
        }
        send(message, anyQueue());
    }

    private Message message(boolean isWanted) {
        return new Message(
                name,
                isWanted ? "wanted" : "other",
                "m" + sent++,
                Integer.toHexString(random.nextInt()).getBytes(StandardCharsets.UTF_8));
    }

    private MessageQueue anyQueue() {
        return new MessageQueue(
                name, brokers.get(random.nextInt(brokers.size())), random.nextInt(queues));
    }

    private void send(Message message, MessageQueue queue) throws Exception {
        boolean isWanted = message.getTags().equals("wanted");
        transcript.add(
                message.getKeys()
                        + " to "
                        + label(queue)
                        + ": "
                        + deployment.send(message, queue).getSendStatus());
        stored.computeIfAbsent(queue, none -> new ArrayList<>()).add(isWanted);
        expected += isWanted ? 1 : 0;
    }

    private void resetTopic(long timeMs) throws Exception {
        for (String broker : brokers) {
            record(
                    "reset",
                    deployment
                            .api()
                            .invokeBrokerToResetOffset(
                                    deployment.address(broker),
                                    name,
                                    name,
                                    timeMs,
                                    true,
                                    TIMEOUT_MS),
                    offset -> offset);
        }
    }

    private void resetQueue() throws Exception {
        List<MessageQueue> readable = readableQueues();
        MessageQueue queue = readable.get(random.nextInt(readable.size()));
        long offset = random.nextInt(stored.get(queue).size());
        record(
                "reset",
                deployment
                        .api()
                        .invokeBrokerToResetOffset(
                                deployment.address(queue.getBrokerName()),
                                name,
                                name,
                                0,
                                queue.getQueueId(),
                                offset,
                                TIMEOUT_MS),
                target -> target);
        expectReplay(queue, offset);
    }

    private void expectReplay(MessageQueue queue, long from) {
        expected +=
                (int) stored.get(queue).stream().skip(from).filter(isWanted -> isWanted).count();
    }

    private List<MessageQueue> readableQueues() {
        return stored.keySet().stream().filter(queue -> queue.getQueueId() < queues).toList();
    }

    private boolean awaitStepComplete() throws Exception {
        boolean isComplete;
        try {
            Deployment.await().until(this::isConsumed);
            isComplete = inbox.size() == expected;
        } catch (ConditionTimeoutException e) {
            isComplete = false;
        }
        transcript.add("received " + inbox.size() + " of " + expected);
        transcript.addAll(inbox.drain(scenario.isOrdered()));
        expected = 0;
        recordTopic();
        record(
                "progress",
                isComplete ? lastProgress : progress(name),
                offsets ->
                        offsets.getConsumerOffset()
                                + "/"
                                + offsets.getBrokerOffset()
                                + (offsets.getLastTimestamp() > 0 ? "t" : ""));
        return isComplete;
    }

    private boolean isConsumed() throws Exception {
        receiver.poll();
        if (inbox.size() < expected) {
            return false;
        }
        receiver.commit();
        lastProgress = progress(name);
        return hasNoBacklog(lastProgress)
                && (scenario.kind() != Scenario.Kind.PUSH
                        || hasNoBacklog(progress("%RETRY%" + name)));
    }

    private static boolean hasNoBacklog(Map<MessageQueue, OffsetWrapper> progress) {
        return progress.values().stream()
                .allMatch(offsets -> offsets.getConsumerOffset() == offsets.getBrokerOffset());
    }

    /**
     * Returns whether all sent messages are visible in their queues. RocketMQ indexes a message
     * only after acknowledging it.
     */
    private boolean isStored() throws Exception {
        for (MessageQueue queue : readableQueues()) {
            if (deployment
                            .api()
                            .getMaxOffset(
                                    deployment.address(queue.getBrokerName()), queue, TIMEOUT_MS)
                    < stored.get(queue).size()) {
                return false;
            }
        }
        return true;
    }

    private Map<MessageQueue, OffsetWrapper> progress(String topic) throws Exception {
        Map<MessageQueue, OffsetWrapper> all = new HashMap<>();
        for (String broker : brokers) {
            all.putAll(
                    deployment
                            .api()
                            .getConsumeStats(deployment.address(broker), name, topic, TIMEOUT_MS)
                            .getOffsetTable());
        }
        return withoutRemovedQueues(all);
    }

    /** Unlike RocketMQ, Waystation reports a removed queue for as long as it has messages. */
    private <T> Map<MessageQueue, T> withoutRemovedQueues(Map<MessageQueue, T> table) {
        table.keySet().removeIf(queue -> queue.getQueueId() >= queues);
        return table;
    }

    private void recordTopic() throws Exception {
        for (String broker : brokers) {
            String address = deployment.address(broker);
            TopicConfig topic = deployment.api().getTopicConfig(address, name, TIMEOUT_MS);
            transcript.add(
                    "topic read=%s write=%s perm=%s"
                            .formatted(
                                    topic.getReadQueueNums(),
                                    topic.getWriteQueueNums(),
                                    topic.getPerm()));
            record(
                    "offsets",
                    withoutRemovedQueues(
                            deployment
                                    .api()
                                    .getTopicStatsInfo(address, name, TIMEOUT_MS)
                                    .getOffsetTable()),
                    offsets ->
                            offsets.getMinOffset()
                                    + ".."
                                    + offsets.getMaxOffset()
                                    + (offsets.getLastUpdateTimestamp() > 0 ? "t" : ""));
        }
    }

    private <T> void record(
            String title, Map<MessageQueue, T> table, Function<T, Object> describe) {
        StringBuilder line = new StringBuilder(title);
        new TreeMap<>(table)
                .forEach((queue, value) ->
                        line.append(' ')
                                .append(label(queue))
                                .append('=')
                                .append(describe.apply(value)));
        transcript.add(line.toString());
    }

    private static String label(MessageQueue queue) {
        return queue.getBrokerName() + "/" + queue.getQueueId();
    }
}
