package io.millrace.kernel.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.kernel.plugin.PluginJar;
import io.millrace.kernel.plugin.sample.Greeting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The archives are written by GNU tar. */
class TarArchiveTest {

    private static final WrapImports NOTHING =
            new WrapImports(Map.of(), Set.of(), Map.of(), Map.of(), Map.of(), Set.of());
    private static final Limits LIMITS = new Limits(1 << 20, 1 << 20, 10);
    private static final String DEEP = "d".repeat(60) + "/" + "e".repeat(60);

    @TempDir
    private Path temp;

    private Path files;

    @BeforeEach
    void writeJar() throws IOException {
        files = Files.createDirectory(temp.resolve("files"));
        PluginJar.plain().with(Greeting.class).writeTo(files.resolve("a.jar"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"gnu", "pax", "ustar"})
    void longNamesAreReadAndLinksAreSkipped(String format) throws Exception {
        Files.createSymbolicLink(
                files.resolve("soft.jar"), files.resolve("a.jar").getFileName());
        Files.createLink(files.resolve("z-hard.jar"), files.resolve("a.jar"));

        assertThat(install(tar("--format=" + format, "--transform=s,^./a.jar," + DEEP + "/b.jar,SH")))
                .containsExactly("lib/0-b.jar");
    }

    @ParameterizedTest
    @CsvSource({"gnu, ../, false", "gnu, /, false", "gnu, ../, true", "gnu, /, true", "pax, ../, true", "pax, /, true"})
    void aNameOutsideOfTheArchiveIsRefused(String format, String prefix, boolean isLong) throws Exception {
        String name = prefix + (isLong ? DEEP : "lib") + "/a.jar";
        byte[] tar = tar("--format=" + format, "--absolute-names", "--transform=s,^./a.jar," + name + ",");

        assertRefused(tar, "entry '" + name + "' points outside of the archive");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gnu", "pax"})
    void aNameMayHave64KiB(String format) throws Exception {
        assertThat(install(tar("--format=" + format, "--transform=s,^./a,x" + "x".repeat(65_400) + "/a,")))
                .hasSize(1);
        assertRefused(
                tar("--format=" + format, "--transform=s,^./a," + "x".repeat(70_000) + "/a,"), "the file is corrupt");
    }

    @Test
    void theLimitsCountFilesThatAreNoJars() throws Exception {
        Files.write(files.resolve("zeros"), new byte[1 << 20]);
        assertRefused(tar(), "unpacks to more than 1048576 bytes");

        Files.delete(files.resolve("zeros"));
        for (int i = 0; i < 10; i++) {
            Files.createFile(files.resolve(i + ".txt"));
        }
        assertRefused(tar(), "more than 10 files");
    }

    @Test
    void aChangedHeaderIsFoundByItsChecksum() throws Exception {
        byte[] tar = tar("--format=gnu");
        tar[512 + 2] ^= 2;

        assertRefused(tar, "fails its checksum");
    }

    @Test
    void anArchiveThatEndsInsideAHeaderOrAFileIsRefused() throws Exception {
        Files.write(files.resolve("b.txt"), new byte[1024]);
        byte[] tar = tar("--format=gnu");
        int secondHeader = 1024 + Math.ceilDiv((int) Files.size(files.resolve("a.jar")), 512) * 512;

        for (int length : List.of(700, 1100, secondHeader + 100, secondHeader + 512, secondHeader + 1000)) {
            assertRefused(Arrays.copyOf(tar, length), "is not a complete tar.gz");
        }
    }

    private byte[] tar(String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("tar", "--create", "--sort=name", "--owner=0", "--group=0"));
        command.addAll(List.of(options));
        command.addAll(List.of("--file=-", "--directory=" + files, "."));
        Process tar = new ProcessBuilder(command).start();
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        tar.getInputStream().transferTo(archive);
        assertThat(tar.waitFor()).isZero();
        return archive.toByteArray();
    }

    /** Returns the jars of the bundle that the archive becomes. */
    private List<String> install(byte[] tar) throws IOException {
        Path archive = temp.resolve("plugin.tar.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(archive))) {
            out.write(tar);
        }
        Path bundle = temp.resolve("bundle.jar");
        new PluginArchive(archive, "plugin.tar.gz", LIMITS)
                .writeBundle(bundle, null, Files.createTempDirectory(temp, "work"), NOTHING);
        try (JarFile jar = new JarFile(bundle.toFile())) {
            return jar.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.startsWith("lib/"))
                    .toList();
        }
    }

    private void assertRefused(byte[] tar, String reason) {
        assertThatThrownBy(() -> install(tar))
                .isInstanceOf(ArchiveException.class)
                .hasMessageStartingWith("plugin.tar.gz")
                .hasMessageContaining(reason);
    }
}
