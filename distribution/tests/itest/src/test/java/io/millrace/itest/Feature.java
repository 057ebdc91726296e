package io.millrace.itest;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of {@code .ci/features.txt}, whose header describes the format.
 *
 * @param tests each as {@code Class#method}
 */
record Feature(String name, List<String> selectors, List<String> tests) {

    private static final Pattern NAME = Pattern.compile("([a-z]+): (\\S.*)");
    private static final Pattern TEST = Pattern.compile(" {4}\\S.* \\| (\\w+#\\w+)");

    static List<Feature> parse(List<String> lines) {
        List<Feature> features = new ArrayList<>();
        for (String line : lines) {
            Matcher name = NAME.matcher(line);
            Matcher test = TEST.matcher(line);
            if (name.matches()) {
                features.add(new Feature(name.group(1), List.of(name.group(2).split(" ")), new ArrayList<>()));
            } else if (test.matches() && !features.isEmpty()) {
                features.getLast().tests().add(test.group(1));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                throw new IllegalArgumentException("'" + line + "' in .ci/features.txt is malformed; write"
                        + " 'FEATURE: SELECTOR...', or '    what works | Class#method' below such a line");
            }
        }
        return features;
    }
}
