package io.millrace.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "version", mixinStandardHelpOptions = true, description = "Print the version.")
final class Version implements Runnable {

    @Mixin
    private Output output;

    @Override
    public void run() {
        output.printResult(text(), Topics.row("version", number(), "java", Runtime.version()));
    }

    private static String number() {
        String version = Version.class.getPackage().getImplementationVersion();
        return version == null ? "(not packaged)" : version;
    }

    static String text() {
        return "Millrace " + number() + ", Java " + Runtime.version() + ", Kafka protocol";
    }
}
