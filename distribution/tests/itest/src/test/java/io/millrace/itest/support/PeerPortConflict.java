package io.millrace.itest.support;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Without {@code cluster.listen}, a node of a cluster keeps the port that the kernel first gave it. While the node is
 * down, the kernel can give that port to a server of another test. The start then fails, and advises another port.
 */
final class PeerPortConflict {

    private static final Pattern ERROR =
            Pattern.compile("cannot listen for other nodes on (\\S+):\\d+: Address already in use;.* cluster\\.listen");

    private PeerPortConflict() {}

    /** Returns the command that follows the advice; empty after any other failure, or if the command chose the port. */
    static Optional<List<String>> fix(List<String> command, String output) {
        Matcher error = ERROR.matcher(output);
        if (!error.find() || command.stream().anyMatch(word -> word.startsWith("cluster.listen="))) {
            return Optional.empty();
        }
        String setting = "cluster.listen=" + error.group(1) + ":" + Millrace.freePort();
        System.out.println(error.group() + "; starting again with " + setting);
        return Optional.of(
                Stream.concat(command.stream(), Stream.of("--set", setting)).toList());
    }
}
