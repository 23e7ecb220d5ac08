package io.waystation.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.rocketmq.client.consumer.AckCallback;
import org.apache.rocketmq.client.consumer.AckResult;
import org.apache.rocketmq.client.consumer.AckStatus;
import org.apache.rocketmq.client.consumer.PopCallback;
import org.apache.rocketmq.client.consumer.PopResult;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.header.AckMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.ChangeInvisibleTimeRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.ExtraInfoUtil;
import org.apache.rocketmq.remoting.protocol.header.PopMessageRequestHeader;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * A POP consumer that uses the client's low-level request API, as the proxy does, because the push
 * consumer does not support ordered POP.
 */
final class PopReceiver implements Receiver {
    private static final long SHORT_INVISIBLE_MS = 2_000;
    private static final long LONG_INVISIBLE_MS = 300_000;

    private final Deployment deployment;
    private final Scenario scenario;
    private final String name;
    private final Inbox inbox;
    private boolean abandonsNext;

    PopReceiver(Deployment deployment, Scenario scenario, String name, Inbox inbox) {
        this.deployment = deployment;
        this.scenario = scenario;
        this.name = name;
        this.inbox = inbox;
    }

    /**
     * Leaves the next received message unacknowledged, so that it is redelivered when its invisible
     * time (visibility timeout) expires.
     */
    void abandonNext() {
        abandonsNext = true;
    }

    @Override
    public void poll() throws Exception {
        for (String broker : deployment.brokers().subList(0, scenario.brokerGroups())) {
            for (MessageExt message : pop(broker)) {
                boolean isProcessed = inbox.accept(message);
                String receipt = message.getProperty("POP_CK");
                if (abandonsNext) {
                    abandonsNext = false;
                } else {
                    assertEquals(
                            AckStatus.OK,
                            (isProcessed ? acknowledge(message, receipt) : reject(message, receipt))
                                    .get()
                                    .getStatus());
                }
            }
        }
    }

    private List<MessageExt> pop(String broker) throws Exception {
        PopMessageRequestHeader header = new PopMessageRequestHeader();
        header.setConsumerGroup(name);
        header.setTopic(name);
        header.setQueueId(-1);
        header.setMaxMsgNums(32);
        header.setInvisibleTime(abandonsNext ? SHORT_INVISIBLE_MS : LONG_INVISIBLE_MS);
        header.setBornTime(System.currentTimeMillis());
        header.setPollTime(0);
        header.setExpType(scenario.selector().getExpressionType());
        header.setExp(scenario.selector().getExpression());
        header.setOrder(scenario.isOrdered());
        PopFuture future = new PopFuture();
        deployment
                .api()
                .popMessageAsync(
                        broker, deployment.address(broker), header, Deployment.TIMEOUT_MS, future);
        return Objects.requireNonNullElse(future.get().getMsgFoundList(), List.of());
    }

    private AckFuture acknowledge(MessageExt message, String receipt) throws Exception {
        AckMessageRequestHeader header = new AckMessageRequestHeader();
        header.setConsumerGroup(name);
        header.setTopic(ExtraInfoUtil.getRealTopic(ExtraInfoUtil.split(receipt), name, name));
        header.setQueueId(message.getQueueId());
        header.setOffset(message.getQueueOffset());
        header.setExtraInfo(receipt);
        AckFuture future = new AckFuture();
        deployment
                .api()
                .ackMessageAsync(
                        deployment.address(message.getBrokerName()),
                        Deployment.TIMEOUT_MS,
                        future,
                        header);
        return future;
    }

    private AckFuture reject(MessageExt message, String receipt) throws Exception {
        ChangeInvisibleTimeRequestHeader header = new ChangeInvisibleTimeRequestHeader();
        header.setConsumerGroup(name);
        header.setTopic(ExtraInfoUtil.getRealTopic(ExtraInfoUtil.split(receipt), name, name));
        header.setQueueId(message.getQueueId());
        header.setOffset(message.getQueueOffset());
        header.setExtraInfo(receipt);
        header.setInvisibleTime(SHORT_INVISIBLE_MS);
        AckFuture future = new AckFuture();
        deployment
                .api()
                .changeInvisibleTimeAsync(
                        message.getBrokerName(),
                        deployment.address(message.getBrokerName()),
                        header,
                        Deployment.TIMEOUT_MS,
                        future);
        return future;
    }

    static final class PopFuture extends CompletableFuture<PopResult> implements PopCallback {
        @Override
        public void onSuccess(PopResult result) {
            complete(result);
        }

        @Override
        public void onException(Throwable failure) {
            completeExceptionally(failure);
        }
    }

    private static final class AckFuture extends CompletableFuture<AckResult>
            implements AckCallback {
        @Override
        public void onSuccess(AckResult result) {
            complete(result);
        }

        @Override
        public void onException(Throwable failure) {
            completeExceptionally(failure);
        }
    }
}
