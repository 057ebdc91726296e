package io.millrace.hosted.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.plugin.Plugin;
import io.millrace.streams.flow.MainSpec;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntConsumer;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ProgramProcessTest {

    private static final String NAME = "sample.Program";

    @TempDir
    private Path directory;

    /** What the program hands to the test, through {@link ProgramCalls#newStreams}. */
    private final BlockingQueue<Object> reports = new LinkedBlockingQueue<>();

    /** Is copied into a jar as {@link #NAME}, because this package's classes come from the platform. */
    static final class Program {

        void main() throws IOException {
            Runtime.getRuntime().addShutdownHook(new Thread(Program::hook));
            System.setProperty("colour", System.getProperty("colour") + " and blue");
            report(System.getProperty("colour"));
            report(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            report(Thread.currentThread());
            if (Boolean.getBoolean("waits")) {
                while (true) {
                    try {
                        report(System.in.read());
                    } catch (Throwable e) {
                        report("survived");
                    }
                }
            }
            IntConsumer exit = System::exit;
            try {
                exit.accept(3);
            } catch (Throwable e) {
                report("survived");
            }
        }

        private static void hook() {
            report("hook");
        }

        private static void report(Object value) {
            ProgramCalls.newStreams(new Object[] {value});
        }
    }

    private record Jars(String name, String version, ClassLoader classLoader) implements Plugin {

        @Override
        public List<String> providers(String serviceType) {
            return List.of();
        }
    }

    private static byte[] programClass() throws IOException {
        try (InputStream in = Program.class.getResourceAsStream("ProgramProcessTest$Program.class")) {
            String internal = Program.class.getName().replace('.', '/');
            String bytes = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            // A name in the constant pool follows its length.
            return bytes.replace((char) internal.length() + internal, (char) NAME.length() + NAME.replace('.', '/'))
                    .getBytes(StandardCharsets.ISO_8859_1);
        }
    }

    private static void writeJar(Path file, Map<String, byte[]> entries) throws IOException {
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file))) {
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                jar.putNextEntry(new JarEntry(entry.getKey()));
                jar.write(entry.getValue());
            }
        }
    }

    private static byte[] manifest(String headers) {
        return ("Manifest-Version: 1.0\n" + headers + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private ProgramProcess start(Map<String, byte[]> jar, Map<String, String> properties) throws Exception {
        writeJar(directory.resolve("app.jar"), jar);
        Path bundle = directory.resolve("bundle.jar");
        writeJar(
                bundle,
                Map.of(
                        "META-INF/MANIFEST.MF",
                        manifest("Bundle-SymbolicName: millrace.plugin.app\nBundle-ClassPath: .,lib/0-app.jar"),
                        "lib/0-app.jar",
                        Files.readAllBytes(directory.resolve("app.jar"))));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {bundle.toUri().toURL()}, null)) {
            ProgramProcess process = new ProgramProcess(
                    new ProgramProcess.Setup(
                            "job",
                            new Jars("app", "1.0.0", loader),
                            new MainSpec("app", "", List.of(), properties),
                            Map.of(),
                            Map.of(),
                            directory.resolve("run"),
                            Map.of()),
                    arguments -> reports.add(arguments[0]));
            process.start();
            return process;
        }
    }

    @Test
    void exitEndsTheThreadAndTheProgramButNotThisJvm() throws Exception {
        ProgramProcess process = start(
                Map.of("META-INF/MANIFEST.MF", manifest("Main-Class: " + NAME), "sample/Program.class", programClass()),
                Map.of("colour", "red"));

        assertThat(reports.take()).isEqualTo("red and blue");
        ServerSocket socket = (ServerSocket) reports.take();
        ((Thread) reports.take()).join();
        assertThat(process.exitStatus()).hasValue(3);
        assertThat(System.getProperty("colour")).isNull();

        process.stop(() -> reports.add("after hooks"));
        assertThat(reports).containsExactly("hook", "after hooks");
        assertThat(socket.isClosed()).isTrue();
        assertThat(directory.resolve("run")).doesNotExist();
    }

    @Test
    void aThreadThatCatchesEverythingEndsWithASpringBootJar() throws Exception {
        ProgramProcess process = start(
                Map.of(
                        "META-INF/MANIFEST.MF",
                        manifest(
                                "Main-Class: org.springframework.boot.loader.launch.JarLauncher\nStart-Class: " + NAME),
                        "BOOT-INF/classes/sample/Program.class",
                        programClass()),
                Map.of("waits", "true"));
        reports.take();
        reports.take();
        Thread main = (Thread) reports.take();

        process.stop(() -> {});

        main.join();
        assertThat(reports).containsExactly("hook");
    }
}
