package io.waystation.system.driver;

import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.common.ServiceThread;

import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Wakes the thread that a client of 5.x waits for when it is shut down: by itself it looks only
 * every 3 s whether it is to end, and the tests and their tools shut down hundreds of clients.
 */
final class EventThreads {
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private EventThreads() {}

    /** From now on, for all clients of this class loader. */
    static void wakeAtShutdown() {
        Thread.ofPlatform()
                .daemon()
                .name("event threads")
                .start(() -> Calls.run(EventThreads::run));
    }

    private static void run() throws ReflectiveOperationException {
        Field thread = ServiceThread.class.getDeclaredField("thread");
        thread.setAccessible(true);
        while (true) {
            LockSupport.parkNanos(TICK_NS);
            for (MQClientInstance client :
                    MQClientManager.getInstance().getFactoryTable().values()) {
                ServiceThread events = eventThread(client.getMQClientAPIImpl().getRemotingClient());
                if (events.isStopped()) {
                    ((Thread) thread.get(events)).interrupt();
                }
            }
        }
    }

    private static ServiceThread eventThread(Object remoting) throws ReflectiveOperationException {
        Field field = remoting.getClass().getSuperclass().getDeclaredField("nettyEventExecutor");
        field.setAccessible(true);
        return (ServiceThread) field.get(remoting);
    }
}
