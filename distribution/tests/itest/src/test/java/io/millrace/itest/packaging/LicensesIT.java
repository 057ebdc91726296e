package io.millrace.itest.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.packaging.LicenseIndex.Entry;
import io.millrace.itest.support.Millrace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The distribution lists all third-party software that it contains, and nothing else, with the licence texts. */
class LicensesIT {

    private static final Path HOME = Millrace.home();

    private static ShippedSoftware shipped;
    private static List<Entry> entries;

    @BeforeAll
    static void readDistribution() throws IOException {
        shipped = ShippedSoftware.in(HOME);
        entries = LicenseIndex.read(HOME).entries();
    }

    @Test
    void everyShippedLibraryHasAnEntry() {
        List<String> unlisted = shipped.components().entrySet().stream()
                .filter(component -> entries.stream().noneMatch(entry -> entry.covers(component.getKey())))
                .map(component -> component.getKey() + " at " + component.getValue())
                .toList();

        assertThat(unlisted)
                .as("shipped without an entry; add one to " + LicenseIndex.FILE)
                .isEmpty();
    }

    @Test
    void everyEntryNamesOnlyShippedComponents() {
        Set<String> components = shipped.components().keySet();
        List<String> stale = entries.stream()
                .flatMap(entry -> entry.contents().stream())
                .filter(pattern -> components.stream().noneMatch(name -> LicenseIndex.matches(pattern, name)))
                .toList();

        assertThat(stale)
                .as("no longer shipped; remove it from " + LicenseIndex.FILE)
                .isEmpty();
        assertThat(entries)
                .as("entries without Contents")
                .filteredOn(entry -> entry.contents().isEmpty())
                .isEmpty();
    }

    @Test
    void everyEntryHasItsLicenseText() {
        for (Entry entry : entries) {
            assertThat(entry.license()).as("License of " + entry.library()).isNotEmpty();
            if (!entry.license().equals("public domain")) {
                assertThat(entry.texts())
                        .as("Texts of " + entry.library() + ", other than notices")
                        .anyMatch(text -> !text.endsWith("-NOTICE.txt"));
            }
            for (String text : entry.texts()) {
                assertThat(HOME.resolve(text)).as("text of " + entry.library()).isNotEmptyFile();
            }
        }
    }

    @Test
    void everyTextBelongsToAnEntry() throws IOException {
        List<String> unused = new ArrayList<>(LicenseIndex.licenseFiles(HOME));
        unused.removeAll(List.of("LICENSE", "NOTICE", LicenseIndex.FILE));
        entries.forEach(entry -> unused.removeAll(entry.texts()));

        assertThat(unused)
                .as("texts that no entry of " + LicenseIndex.FILE + " refers to")
                .isEmpty();
    }

    @Test
    void everyLicenseAndNoticeInsideAJarIsReproduced() throws IOException {
        StringBuilder reproduced = new StringBuilder();
        for (String name : LicenseIndex.licenseFiles(HOME)) {
            reproduced.append(withoutWhitespace(Files.readString(HOME.resolve(name))));
        }
        List<String> missing = new ArrayList<>();
        shipped.embeddedTexts().forEach((location, text) -> {
            if (!isApacheLicense(text) && reproduced.indexOf(withoutWhitespace(text)) < 0) {
                missing.add(location);
            }
        });

        assertThat(shipped.embeddedTexts()).isNotEmpty();
        assertThat(missing)
                .as("not in licenses/; extract it in distribution/assembly/src/main/ant/licenses.xml")
                .isEmpty();
    }

    @Test
    void theNoticeSaysWhereTheSourceOfEplAndMplSoftwareIs() throws IOException {
        String notice = Files.readString(HOME.resolve("NOTICE"));

        assertThat(entries)
                .filteredOn(entry -> entry.license().matches("(EPL|MPL)-.*"))
                .isNotEmpty()
                .allSatisfy(entry -> {
                    assertThat(entry.source()).startsWith("https://");
                    assertThat(notice).contains(entry.source());
                });
    }

    @Test
    void theArchiveCarriesTheLicenseFiles() throws IOException {
        List<String> names = LicenseIndex.licenseFiles(HOME);
        Map<String, byte[]> archived = new HashMap<>();
        try (InputStream file = Files.newInputStream(archive());
                TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(file, 1 << 16))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                String name = entry.getName().substring(entry.getName().indexOf('/') + 1);
                if (names.contains(name)) {
                    archived.put(name, tar.readAllBytes());
                }
            }
        }

        assertThat(archived.keySet()).containsExactlyInAnyOrderElementsOf(names);
        archived.forEach((name, content) -> assertThat(HOME.resolve(name)).hasBinaryContent(content));
    }

    private static Path archive() throws IOException {
        List<Path> archives = new ArrayList<>();
        try (var files = Files.newDirectoryStream(HOME.getParent(), "millrace-*.tar.gz")) {
            files.forEach(archives::add);
        }
        assertThat(archives).as("archives in " + HOME.getParent()).hasSize(1);
        return archives.getFirst();
    }

    /** The copies in jars differ from LICENSE in details such as the scheme of their links. */
    private static boolean isApacheLicense(String text) {
        String compact = withoutWhitespace(text);
        return compact.startsWith("ApacheLicenseVersion2.0,January2004")
                && compact.endsWith("limitationsundertheLicense.");
    }

    private static String withoutWhitespace(String text) {
        return text.replaceAll("\\s+", "");
    }
}
