package io.millrace.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the common commands in one process, so that the JVM can record their classes in its AOT cache. */
@Command(name = "rehearse", hidden = true)
final class AotTrainingRun implements Callable<Integer> {

    private static final List<String> COMMANDS = List.of(
            "topic create rehearsal --partitions 2 --set retention.ms=1000",
            "produce rehearsal -k key -H a=b value",
            "produce rehearsal -K : key:value",
            "topic list",
            "topic list --json",
            "topic describe rehearsal",
            "consume rehearsal --json",
            "consume rehearsal --last 1",
            "consume rehearsal --from 1h --format %k:%v",
            "group reset rehearsal --to end --topic rehearsal",
            "group list",
            "group describe rehearsal",
            "connector list",
            "connector types",
            "job list",
            "plugin list",
            "status",
            "topic delete rehearsal");

    @Option(names = "--data", required = true)
    private String data;

    @Override
    public Integer call() throws IOException {
        PrintStream out = System.out;
        try (PrintStream discard = new PrintStream(OutputStream.nullOutputStream())) {
            System.setOut(discard);
            for (String line : COMMANDS) {
                List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
                arguments.addAll(List.of("--data", data));
                if (Main.run(arguments.toArray(String[]::new)) == 1) {
                    throw new IOException("failed: " + line);
                }
            }
        } finally {
            System.setOut(out);
        }
        return 0;
    }
}
