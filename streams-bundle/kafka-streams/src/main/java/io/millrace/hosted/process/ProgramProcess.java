package io.millrace.hosted.process;

import io.millrace.api.plugin.Plugin;
import io.millrace.api.plugin.PluginException;
import io.millrace.streams.flow.MainSpec;
import io.millrace.streams.heap.HeapGate;
import io.millrace.streams.heap.HeapGuard;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.sql.Driver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.apache.kafka.common.utils.KafkaThread;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a JVM is to a program: its classes, threads, shutdown hooks and exit status. Its threads are those of its thread
 * group, and those with its context class loader. Thread-safe.
 */
public final class ProgramProcess {

    private static final Logger LOG = LoggerFactory.getLogger(ProgramProcess.class);
    private static final Duration HOOK_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration THREAD_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration HALT_TIMEOUT = Duration.ofSeconds(30);

    /**
     * @param directory   for the program's jars; it must not exist
     * @param cluster     the settings with which a Kafka client reaches the job's cluster
     * @param substitutes class files that replace the classes of those names
     */
    public record Setup(
            String job,
            Plugin plugin,
            MainSpec main,
            Map<String, String> config,
            Map<String, String> cluster,
            Path directory,
            Map<String, byte[]> substitutes) {}

    private final String job;
    private final Path directory;
    private final Environment environment;
    private final ClientConfigs clientConfigs;
    private final Function<Object[], Object> streamsFactory;
    private final Resources resources = new Resources();
    private final ProgramLoader loader;
    private final OwnLogback logback;
    private final ThreadGroup group;
    private final Thread main;

    /** Guarded by this, as is the next field. */
    private final List<Thread> hooks = new ArrayList<>();

    private OptionalInt exitStatus = OptionalInt.empty();
    private volatile boolean exiting;
    private volatile boolean halted;
    private volatile Throwable mainFailure;
    private volatile String rejection;

    /**
     * Prepares the program without running any of its code.
     *
     * @param streamsFactory receives the arguments of each {@code new KafkaStreams}
     */
    public ProgramProcess(Setup setup, Function<Object[], Object> streamsFactory) throws PluginException {
        this.job = setup.job();
        this.directory = setup.directory();
        this.streamsFactory = streamsFactory;
        this.environment = new Environment(job, setup.main());
        this.clientConfigs =
                new ClientConfigs(setup.cluster(), setup.config().get(ClientConfigs.EXTERNAL_SERVERS), this::reject);
        String mainClass;
        try {
            ProgramJars jars = ProgramJars.extract(setup.plugin(), directory);
            mainClass = setup.main().mainClass().isEmpty()
                    ? jars.mainClass()
                    : setup.main().mainClass();
            this.loader = new ProgramLoader(
                    "job-" + job, jars.urls(), setup.plugin().classLoader(), setup.substitutes(), this);
        } catch (IOException e) {
            deleteJars();
            throw new IllegalStateException("cannot copy the program's jars to " + directory + ": " + e, e);
        } catch (PluginException e) {
            deleteJars();
            throw e;
        }
        this.logback = new OwnLogback(loader, environment);
        // Not a child of the group of virtual threads, which the caller may be in.
        this.group = new ProgramThreads(rootGroup(), "job-" + job);
        this.main = Thread.ofPlatform()
                .group(group)
                .name(job + "-main")
                .daemon(false)
                .inheritInheritableThreadLocals(false)
                .unstarted(() -> runMain(mainClass, setup.main().args()));
        main.setContextClassLoader(loader);
    }

    public void start() {
        main.start();
    }

    private void runMain(String className, List<String> args) {
        try {
            HeapGuard.get().gate(job).ifPresent(HeapGate::adoptCurrentThread);
            Class<?> type = loadMainClass(className);
            Method method = mainMethod(type);
            method.setAccessible(true);
            // DriverManager looks for drivers only once, on the class path of its first caller.
            ServiceLoader.load(Driver.class, loader).stream().forEach(ServiceLoader.Provider::get);
            Object receiver = null;
            if (!Modifier.isStatic(method.getModifiers())) {
                Constructor<?> constructor = type.getDeclaredConstructor();
                constructor.setAccessible(true);
                receiver = constructor.newInstance();
            }
            method.invoke(
                    receiver, method.getParameterCount() == 0 ? null : new Object[] {args.toArray(String[]::new)});
        } catch (Throwable e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            HeapGuard.get().onFailure(cause);
            if (!exiting) {
                mainFailure = cause;
                group.uncaughtException(main, cause);
            }
        }
    }

    private Class<?> loadMainClass(String name) {
        try {
            return loader.loadClass(name);
        } catch (ClassNotFoundException e) {
            throw reject("the program has no class " + name + "; name the main class with its package");
        }
    }

    /** As in the Java launcher, a method with arguments is preferred, and it need not be static or public. */
    private Method mainMethod(Class<?> type) {
        for (Class<?>[] parameters : List.of(new Class<?>[] {String[].class}, new Class<?>[0])) {
            for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
                for (Method method : owner.getDeclaredMethods()) {
                    if (method.getName().equals("main")
                            && !Modifier.isPrivate(method.getModifiers())
                            && Arrays.equals(method.getParameterTypes(), parameters)) {
                        return method;
                    }
                }
            }
        }
        throw reject("class " + type.getName() + " has no main() method");
    }

    public ClassLoader loader() {
        return loader;
    }

    public Environment environment() {
        return environment;
    }

    public ClientConfigs clientConfigs() {
        return clientConfigs;
    }

    public Object ownLogback(Object value) {
        return logback.counterpart(value);
    }

    public Object newStreams(Object[] arguments) {
        return streamsFactory.apply(arguments);
    }

    public void track(Object resource) {
        resources.add(resource);
        if (halted) {
            Resources.release(resource);
            throw new ProgramExit();
        }
    }

    /** Returns the exception for something that a program cannot do here, and remembers it in case it is caught. */
    public RuntimeException reject(String reason) {
        rejection = reason;
        return new UnsupportedOperationException(reason);
    }

    public RuntimeException rejectNodeWide(String call, String option) {
        return reject(call + " would affect the whole node; add " + option + " to MILLRACE_OPTS instead");
    }

    /** Returns the reason of the last {@link #reject}. */
    public Optional<String> rejection() {
        return Optional.ofNullable(rejection);
    }

    /** Records the first exit status and ends the calling thread. The supervisor calls {@link #stop}. */
    public synchronized void exit(int status, boolean runsHooks) {
        if (!exiting) {
            exiting = true;
            exitStatus = OptionalInt.of(status);
            if (!runsHooks) {
                hooks.clear();
            }
        }
        throw new ProgramExit();
    }

    public synchronized OptionalInt exitStatus() {
        return exitStatus;
    }

    public synchronized void addShutdownHook(Thread hook) {
        requireNotExiting();
        if (hook.isAlive() || hooks.contains(hook)) {
            throw new IllegalArgumentException(hook.isAlive() ? "Hook already running" : "Hook previously registered");
        }
        hooks.add(hook);
    }

    public synchronized boolean removeShutdownHook(Thread hook) {
        requireNotExiting();
        return hooks.remove(Objects.requireNonNull(hook));
    }

    private void requireNotExiting() {
        if (exiting) {
            throw new IllegalStateException("Shutdown in progress");
        }
    }

    public boolean isExiting() {
        return exiting;
    }

    public boolean isHalted() {
        return halted;
    }

    /** Returns the exception that has ended {@code main}. */
    public Optional<Throwable> mainFailure() {
        return Optional.ofNullable(mainFailure);
    }

    public boolean isMainAlive() {
        return main.isAlive();
    }

    /** Returns whether a thread is alive that would keep a JVM running. */
    public boolean hasUserThreads() {
        return threads().stream().anyMatch(thread -> !thread.isDaemon());
    }

    private static ThreadGroup rootGroup() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        return root;
    }

    private List<Thread> threads() {
        ThreadGroup root = rootGroup();
        Thread[] all = new Thread[root.activeCount() + 64];
        return Arrays.stream(all, 0, root.enumerate(all))
                .filter(thread -> thread.getContextClassLoader() == loader || group.parentOf(thread.getThreadGroup()))
                .toList();
    }

    /**
     * Runs the shutdown hooks, and then releases what the program still has.
     *
     * @param afterHooks runs while the program's code still works
     */
    public void stop(Runnable afterHooks) {
        List<Thread> started;
        synchronized (this) {
            exiting = true;
            started = hooks.stream()
                    .filter(hook -> hook.getState() == Thread.State.NEW)
                    .toList();
            hooks.clear();
        }
        started.forEach(Thread::start);
        warnIfAlive(
                join(started, HOOK_TIMEOUT),
                "shutdown hooks are still running after " + HOOK_TIMEOUT.toSeconds() + " s");
        afterHooks.run();
        halted = true;
        // On a thread of its own, because the program may have overridden the methods that release a resource.
        Thread halt = Thread.ofPlatform().name(job + "-halt").daemon().unstarted(this::halt);
        halt.setContextClassLoader(ProgramProcess.class.getClassLoader());
        halt.start();
        warnIfAlive(join(List.of(halt), HALT_TIMEOUT), "resources are still being released");
    }

    private void halt() {
        Runnable releaseConsumers = resources.release();
        // Kafka's threads end with their client, and would spin if they were interrupted.
        List<Thread> own = threads().stream()
                .filter(thread -> !(thread instanceof KafkaThread))
                .toList();
        own.forEach(Thread::interrupt);
        join(own, THREAD_TIMEOUT);
        releaseConsumers.run();
        warnIfAlive(
                own.stream().filter(Thread::isAlive).toList(), "threads do not stop, and keep its classes in memory");
        try {
            Resources.unregisterBeans(loader);
            loader.loadClass(ProgramCalls.class.getName())
                    .getMethod("deregisterDrivers")
                    .invoke(null);
            loader.close();
        } catch (ReflectiveOperationException | IOException | RuntimeException e) {
            LOG.warn("job {}: cannot release the program's classes: {}", job, e.toString());
        }
        deleteJars();
    }

    private void deleteJars() {
        try {
            ProgramJars.delete(directory);
        } catch (IOException e) {
            LOG.warn("job {}: cannot delete {}: {}", job, directory, e.toString());
        }
    }

    private void warnIfAlive(List<Thread> threads, String problem) {
        if (!threads.isEmpty()) {
            LOG.warn(
                    "job {}: {}: {}",
                    job,
                    problem,
                    threads.stream().map(Thread::getName).toList());
        }
    }

    /** Returns the threads that are still alive after the timeout. */
    private static List<Thread> join(List<Thread> threads, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            for (Thread thread : threads) {
                thread.join(Duration.ofNanos(deadline - System.nanoTime()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return threads.stream().filter(Thread::isAlive).toList();
    }

    private final class ProgramThreads extends ThreadGroup {

        ProgramThreads(ThreadGroup parent, String name) {
            super(parent, name);
        }

        @Override
        public void uncaughtException(Thread thread, Throwable failure) {
            if (failure instanceof ProgramExit || halted) {
                return;
            }
            Thread.UncaughtExceptionHandler handler = environment.uncaughtExceptionHandler;
            if (handler == null) {
                LOG.error("job {}: exception in thread {}", job, thread.getName(), failure);
                return;
            }
            try {
                handler.uncaughtException(thread, failure);
            } catch (ProgramExit _) {
                // The handler has called System.exit, and the thread ends anyway.
            }
        }
    }
}
