package io.waystation.system.driver;

import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.common.ServiceThread;

import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Speeds up the shutdown of 5.x clients by interrupting their Netty event thread. Shutdown waits
 * for that thread, which checks its stop flag only every 3 s, and the tests shut down hundreds of
 * clients.
 */
final class EventThreads {
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private EventThreads() {}

    /**
     * Starts a daemon thread that interrupts the event thread of any stopping client in this class
     * loader.
     */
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
