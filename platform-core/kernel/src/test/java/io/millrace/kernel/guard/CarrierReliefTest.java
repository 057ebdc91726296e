package io.millrace.kernel.guard;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class CarrierReliefTest {

    private static final int SUBMITTERS = 64;

    private final VirtualThreadSchedulerMXBean scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    private final int carriers = scheduler.getParallelism();
    private final CountDownLatch spinning = new CountDownLatch(carriers);
    private volatile boolean enough;

    @AfterEach
    void letTheCarriersGo() {
        enough = true;
        scheduler.setParallelism(carriers);
    }

    @Test
    void virtualThreadsWaitingInEveryQueueOfTheSchedulerGetTheirTurnWhileOthersSpinOnAllCarriers() throws Exception {
        for (int i = 0; i < carriers; i++) {
            Thread.startVirtualThread(this::spin);
        }
        assertThat(spinning.await(30, TimeUnit.SECONDS)).isTrue();
        CountDownLatch turns = new CountDownLatch(SUBMITTERS * 3);
        for (int i = 0; i < SUBMITTERS; i++) {
            Thread.ofPlatform().start(() -> {
                for (int j = 0; j < 3; j++) {
                    Thread.startVirtualThread(turns::countDown);
                }
            }).join();
        }
        assertThat(turns.getCount()).isEqualTo(SUBMITTERS * 3);
        try (CarrierRelief relief = new CarrierRelief()) {
            relief.start();
            assertThat(turns.await(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void carriersAreAddedEvenIfLoggingWaitsForAVirtualThread() throws Exception {
        for (int i = 0; i < carriers; i++) {
            Thread.startVirtualThread(this::spin);
        }
        assertThat(spinning.await(30, TimeUnit.SECONDS)).isTrue();
        // An appender's lock goes to the first in its queue, which may be a virtual thread without a carrier.
        CompletableFuture<Void> turn = CompletableFuture.runAsync(() -> { }, Thread::startVirtualThread);
        AppenderBase<ILoggingEvent> blocked = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                turn.join();
            }
        };
        blocked.start();
        Logger log = (Logger) LoggerFactory.getLogger(CarrierRelief.class);
        log.addAppender(blocked);
        try (CarrierRelief relief = new CarrierRelief()) {
            relief.start();
            turn.get(60, TimeUnit.SECONDS);
        } finally {
            log.detachAppender(blocked);
        }
    }

    @Test
    void theCommandInTheLogShowsTheSpinningCode(@TempDir Path directory) throws Exception {
        for (int i = 0; i < carriers; i++) {
            Thread.startVirtualThread(this::spin);
        }
        assertThat(spinning.await(30, TimeUnit.SECONDS)).isTrue();
        CompletableFuture<String> message = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                message.complete(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(CarrierRelief.class);
        log.addAppender(appender);
        try (CarrierRelief relief = new CarrierRelief()) {
            relief.start();
            String[] command = message.get(60, TimeUnit.SECONDS).split("'")[1].split(" ");
            assertThat(command).as("Thread.dump_to_file can crash the JVM (JDK-8364343)").doesNotContain("Thread.dump_to_file");
            command[0] = System.getProperty("java.home") + "/bin/" + command[0];
            // This JVM is paused while it writes the dump, so it could not drain a pipe.
            Path dump = directory.resolve("threads.txt");
            new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(dump.toFile()).start().waitFor();
            assertThat(dump).content().contains("CarrierReliefTest.spin(");
        } finally {
            log.detachAppender(appender);
        }
    }

    private void spin() {
        spinning.countDown();
        while (!enough) {
            Thread.onSpinWait();
        }
    }
}
