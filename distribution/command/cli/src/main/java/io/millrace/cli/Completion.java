package io.millrace.cli;

import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "completion",
        mixinStandardHelpOptions = true,
        description = {
            "Print a shell completion script.",
            "To enable it, run: source <(millrace completion bash). To make it permanent, add that line to ~/.bashrc"
                    + " or ~/.zshrc."
        })
final class Completion implements Callable<Integer> {

    enum Shell {
        bash,
        zsh
    }

    @Parameters(paramLabel = "SHELL", description = "${COMPLETION-CANDIDATES}")
    // Both shells use the same script.
    @SuppressWarnings("UnusedVariable")
    private Shell shell;

    @Override
    public Integer call() {
        System.out.print(AutoComplete.bash("millrace", new CommandLine(new Main())));
        return 0;
    }
}
