package io.millrace.connect.herder;

import io.millrace.api.plugin.Plugin;
import io.millrace.connect.task.LastErrors;
import io.millrace.connect.task.TaskId;
import java.util.List;
import java.util.Map;

/** A connector's view of its tasks. Modified only by the connector's operations; readable from any thread. */
interface Tasks {

    /** Returns the current runners in this process. Each start creates new ones. */
    List<TaskRunner> runners();

    /** Returns the statuses of all tasks, on any node. */
    List<TaskRunner.Status> statuses();

    /** Returns the last errors of each task by its number, the latest last. */
    Map<Integer, List<LastErrors.Entry>> lastErrors();

    /** Returns whether a task in this process uses the plugin without the connector knowing it. */
    default boolean uses(Plugin plugin) {
        return false;
    }

    /** Lets the tasks run that are {@linkplain #isUpToDate up to date}, if they do not run already. */
    default void resume(ConnectorInstance instance) throws InterruptedException {}

    /** Returns the task configurations with unresolved variables, safe to display. Also valid during a restart. */
    List<Map<String, String>> displayConfigs();

    /** Returns all current and former tasks that this process knows of. */
    List<TaskId> knownIds();

    /** Registers these tasks without creating them until the connector is resumed. */
    void park(List<Map<String, String>> settings);

    /**
     * Returns whether the existing tasks, if any, match those that the instance would have with these settings.
     *
     * @param displaySettings the settings with unresolved variables
     */
    boolean isUpToDate(
            ConnectorInstance instance, List<Map<String, String>> settings, List<Map<String, String>> displaySettings);

    /** Stores the task configurations and replaces the running tasks. */
    void start(
            ConnectorInstance instance,
            List<Map<String, String>> settings,
            List<Map<String, String>> displaySettings,
            boolean paused)
            throws InterruptedException;

    /** Makes the next start recreate the tasks even if nothing has changed. */
    void invalidate();

    void pause(boolean paused);

    /** @return whether the task exists */
    boolean restart(int number, boolean paused) throws InterruptedException;

    /** Returns when the tasks that belong only to this process have stopped. */
    void stop() throws InterruptedException;
}
