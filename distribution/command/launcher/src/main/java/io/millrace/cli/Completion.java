package io.millrace.cli;

import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "completion", mixinStandardHelpOptions = true, description = {"Print what lets a shell complete commands and options.",
    "For this shell: source <(millrace completion bash); for all to come put that line into ~/.bashrc or ~/.zshrc."})
final class Completion implements Callable<Integer> {

    enum Shell { bash, zsh }

    @Parameters(paramLabel = "SHELL", description = "${COMPLETION-CANDIDATES}")
    // The script is one for both; zsh reads it as bash does.
    @SuppressWarnings("UnusedVariable")
    private Shell shell;

    @Override
    public Integer call() {
        System.out.print(AutoComplete.bash("millrace", new CommandLine(new Main())));
        return 0;
    }
}
