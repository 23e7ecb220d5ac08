package io.waystation.interop;

import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

/** A push, orderly or lite pull consumer with its own connections. */
final class PullReceiver implements Receiver {
    /** The size of the pull thread pool. A lite pull consumer blocks one thread for each queue. */
    private static final int PULL_THREADS = 64;

    private final String name;
    private final Inbox inbox;
    private final MQClientInstance client;
    private DefaultLitePullConsumer lite;
    private DefaultMQPushConsumer push;

    /**
     * Creates and starts the consumer.
     *
     * @param name the name of both the topic and the consumer group
     */
    PullReceiver(Deployment deployment, Scenario scenario, String name, Inbox inbox)
            throws Exception {
        this.name = name;
        this.inbox = inbox;
        ClientConfig started =
                scenario.kind() == Scenario.Kind.LITE_PULL
                        ? startLite(deployment, scenario)
                        : startPush(deployment, scenario);
        client = MQClientManager.getInstance().getOrCreateMQClientInstance(started);
        refresh();
    }

    private ClientConfig startLite(Deployment deployment, Scenario scenario) throws Exception {
        lite = new DefaultLitePullConsumer(name);
        deployment.configure(lite);
        lite.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        lite.setPullThreadNums(PULL_THREADS);
        lite.subscribe(name, scenario.selector());
        lite.start();
        return lite;
    }

    private ClientConfig startPush(Deployment deployment, Scenario scenario) throws Exception {
        push = new DefaultMQPushConsumer(name);
        deployment.configure(push);
        push.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        push.setConsumeThreadMin(2);
        push.subscribe(name, scenario.selector());
        push.setMessageListener(scenario.isOrdered() ? orderly() : concurrent());
        push.start();
        return push;
    }

    private MessageListenerOrderly orderly() {
        return (messages, context) ->
                inbox.accept(messages.getFirst())
                        ? ConsumeOrderlyStatus.SUCCESS
                        : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
    }

    private MessageListenerConcurrently concurrent() {
        return (messages, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            return inbox.accept(messages.getFirst())
                    ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                    : ConsumeConcurrentlyStatus.RECONSUME_LATER;
        };
    }

    @Override
    public void poll() {
        if (lite != null) {
            for (var messages = lite.poll(0); !messages.isEmpty(); messages = lite.poll(0)) {
                messages.forEach(inbox::accept);
            }
        }
    }

    @Override
    public void commit() {
        if (lite != null) {
            lite.commit();
        }
        client.selectConsumer(name).persistConsumerOffset();
    }

    @Override
    public void refresh() {
        client.updateTopicRouteInfoFromNameServer(name);
        client.sendHeartbeatToAllBrokerWithLock();
        client.rebalanceImmediately();
    }

    @Override
    public void stop() {
        if (lite != null) {
            lite.shutdown();
        } else {
            push.shutdown();
        }
    }
}
