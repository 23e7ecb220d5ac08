package io.waystation.raft.engine;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.core.TimerManager;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultTimer;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timer;

/**
 * Replaces SOFAJRaft's default timer factory through its service loader. The default creates four
 * timers per group, each of which wakes a CPU a thousand times a second.
 */
@SPI(priority = 1)
public final class ScheduledTimers implements RaftTimerFactory {

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        return createTimer(name);
    }

    @Override
    public Timer getVoteTimer(boolean shared, String name) {
        return createTimer(name);
    }

    @Override
    public Timer getStepDownTimer(boolean shared, String name) {
        return createTimer(name);
    }

    @Override
    public Timer getSnapshotTimer(boolean shared, String name) {
        return createTimer(name);
    }

    @Override
    public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
        return createScheduler(workers, name);
    }

    @Override
    public Timer createTimer(String name) {
        return new DefaultTimer(1, name);
    }

    @Override
    public Scheduler createScheduler(int workers, String name) {
        return new TimerManager(workers, name);
    }
}
