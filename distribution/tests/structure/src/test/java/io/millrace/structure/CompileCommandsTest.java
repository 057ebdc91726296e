package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The JVM says nothing of a compile command for a method that is not there. */
class CompileCommandsTest {

    private static final String CUT = "dontinline ";
    private static final Pattern LIMIT = Pattern.compile("MaxNodeLimit,(.+)::(.+),1000");

    @Test
    void everyCommandIsOfAMethodThatThereIs() throws IOException, ClassNotFoundException {
        List<String> lines = Files.readAllLines(Path.of("../../assembly/src/main/millrace/lib/compile-commands"));
        assertThat(lines).startsWith("quiet").hasSizeGreaterThan(1);
        List<String> cuts = lines.stream().filter(line -> line.startsWith(CUT)).toList();
        Set<String> own = methods();
        for (String cut : cuts) {
            String method = cut.substring(CUT.length());
            if (!own.contains(method)) {
                String[] names = method.split("::");
                assertThat(Class.forName(names[0], false, null).getDeclaredMethods()).as(cut).extracting(Method::getName).contains(names[1]);
            }
        }
        for (String line : lines.subList(1 + cuts.size(), lines.size())) {
            Matcher limit = LIMIT.matcher(line);
            assertThat(limit.matches()).as(line).isTrue();
            if (limit.group(1).endsWith(".*")) {
                String name = limit.group(1).substring(0, limit.group(1).length() - 2);
                assertThat(packages()).as(line).anyMatch(known -> known.equals(name) || known.startsWith(name + "."));
                continue;
            }
            // Of the JDK and the framework, which are not among the classes looked at otherwise.
            Method[] methods = Class.forName(limit.group(1), false, getClass().getClassLoader()).getDeclaredMethods();
            assertThat(Stream.of(methods).map(Method::getName)).as(line).anyMatch(name -> limit.group(2).equals("*") || limit.group(2).equals(name));
        }
    }

    /** Returns the packages of the JDK, and the framework's main one. */
    private static Stream<String> packages() throws ClassNotFoundException {
        return Stream.concat(ModuleLayer.boot().modules().stream().flatMap(module -> module.getPackages().stream()),
                Stream.of(Class.forName("org.apache.felix.framework.Felix").getPackageName()));
    }

    private static Set<String> methods() {
        return Bundle.of("io.millrace.broker").classes().stream().map(JavaClass::getMethods).flatMap(Set::stream)
                .map((JavaMethod method) -> method.getOwner().getName() + "::" + method.getName()).collect(Collectors.toSet());
    }
}
