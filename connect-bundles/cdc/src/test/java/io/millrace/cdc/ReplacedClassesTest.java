package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.AccessFlag;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Guards the classes that replace a library's class of the same name. Without it, an upgrade of the library would
 * silently hide the upstream fixes to those classes.
 */
class ReplacedClassesTest {

    /** The SHA-256 of each original's class file, followed by the files of its nested classes in name order. */
    private static final Map<String, String> PORTED = Map.of(
            "io/debezium/connector/base/ChangeEventQueue",
            "320534010c93e6fe6478b8451f4d270a20c9c349ec6c4fd4f717bd6428bbdf45",
            "io/debezium/connector/postgresql/PostgresChangeEventSourceFactory",
            "f38fa8fe131b5926133fc0cce2ec215ccffcebb04cf3e3fefb0d3c9d46e820d7",
            "io/debezium/connector/postgresql/PostgresErrorHandler",
            "dd32ce650fa5eb55771b59242a65cb148c2a6428e349e7c3d9849d42c7ff3e0f",
            "io/debezium/metrics/stats/MeasurementCollector",
            "3910e35e083d06bd79b3b77c13c7426781f0351bba9117e9eaa5097301e0400f",
            "io/debezium/pipeline/meters/CommonEventMeter",
            "a8e1994ceced2195e9f68c644ff00bc44ea728c4e03011c4c6bd4ec93c4dad76",
            "io/debezium/relational/SnapshotChangeRecordEmitter",
            "62b378a92f0cc6e1674ebfbddf9904844fe946f1cea6044b7c3452aec9b4836c",
            "io/debezium/transforms/ByLogicalTableRouter",
            "13fb597a17b38063fc7a66281bf416de8c53cf9fbe17145355a5636ce7dece51");

    /** Protected members that the replacements leave out, because only the originals themselves use them. */
    private static final Map<String, Set<String>> OMITTED = Map.of(
            "io/debezium/connector/base/ChangeEventQueue",
            Set.of("doEnqueue"),
            "io/debezium/connector/postgresql/PostgresErrorHandler",
            Set.of("isRetriable"),
            "io/debezium/pipeline/meters/CommonEventMeter",
            Set.of(
                    "lastEventTimestamp",
                    "numberOfErroneousEvents",
                    "totalNumberOfCreateEventsSeen",
                    "totalNumberOfDeleteEventsSeen",
                    "totalNumberOfEventsSeen",
                    "totalNumberOfReadEventsSeen",
                    "totalNumberOfUpdateEventsSeen"));

    private static final Map<String, ClassModel> OURS = new TreeMap<>();
    /** The class files of each original and its nested classes, by the name of the top-level class. */
    private static final Map<String, List<byte[]>> ORIGINALS = new TreeMap<>();

    @BeforeAll
    static void findReplacedClasses() throws IOException {
        for (ClassModel ours : ProductClasses.all()) {
            String name = ours.thisClass().asInternalName();
            OURS.put(name, ours);
            for (URL url :
                    Collections.list(ReplacedClassesTest.class.getClassLoader().getResources(name + ".class"))) {
                if (url.getProtocol().equals("jar") && !name.contains("$")) {
                    ORIGINALS.put(name, withNestedClasses(url, name));
                }
            }
        }
    }

    @Test
    void everyOriginalIsTheVersionThatWasPorted() throws Exception {
        Map<String, String> hashes = new TreeMap<>();
        for (Map.Entry<String, List<byte[]>> original : ORIGINALS.entrySet()) {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            original.getValue().forEach(sha256::update);
            hashes.put(original.getKey(), HexFormat.of().formatHex(sha256.digest()));
        }
        assertThat(hashes)
                .as("the hashes of the library classes that this module replaces. If one differs: compare the"
                        + " library's old and new source of the class, port the change to our class, and update"
                        + " the hash in PORTED. If one is new: add it. If one is missing: the library has moved or"
                        + " removed the class, so move or delete ours")
                .containsExactlyInAnyOrderEntriesOf(PORTED);
    }

    @Test
    void everyReplacementHasAllNonPrivateMembersOfItsOriginal() {
        Set<String> missing = new TreeSet<>();
        for (List<byte[]> files : ORIGINALS.values()) {
            for (byte[] file : files) {
                ClassModel original = ClassFile.of().parse(file);
                if (isVisible(original)) {
                    String name = original.thisClass().asInternalName();
                    Map<String, Integer> ours = OURS.containsKey(name) ? members(OURS.get(name)) : Map.of();
                    members(original).forEach((member, access) -> {
                        if (ours.getOrDefault(member, -1) < access && !isOmitted(name, member.split(" ")[0])) {
                            missing.add(name + ": " + member);
                        }
                    });
                }
            }
        }
        assertThat(ORIGINALS).as("the replaced classes that the scan found").isNotEmpty();
        assertThat(missing)
                .as("members of the originals that our replacements lack or declare with less access. The library would"
                        + " fail with a LinkageError when it uses one; add each to our class")
                .isEmpty();
    }

    @Test
    void noOtherDebeziumClassUsesAnOmittedMemberOrExtendsAReplacement() throws IOException {
        Set<String> uses = new TreeSet<>();
        Set<String> scanned = new TreeSet<>();
        for (URL url : Collections.list(getClass().getClassLoader().getResources("io/debezium/"))) {
            if (url.openConnection() instanceof JarURLConnection connection) {
                connection.setUseCaches(false);
                try (JarFile jar = connection.getJarFile()) {
                    for (JarEntry entry : jar.stream()
                            .filter(file -> file.getName().endsWith(".class"))
                            .toList()) {
                        ClassModel type =
                                ClassFile.of().parse(jar.getInputStream(entry).readAllBytes());
                        scanned.add(type.thisClass().asInternalName());
                        uses.addAll(unsupportedUses(type));
                    }
                }
            }
        }
        assertThat(scanned).as("the classes in Debezium's jars").containsAll(OMITTED.keySet());
        assertThat(uses)
                .as("uses that our replacements do not support; add the member to our class and remove it from OMITTED,"
                        + " or make our class extensible")
                .isEmpty();
    }

    private static List<String> unsupportedUses(ClassModel type) {
        String name = type.thisClass().asInternalName();
        List<String> uses = new ArrayList<>();
        if (!ORIGINALS.containsKey(name.split("\\$", 2)[0])) {
            type.superclass()
                    .map(ClassEntry::asInternalName)
                    .filter(ORIGINALS::containsKey)
                    .filter(parent -> OURS.get(parent).flags().has(AccessFlag.FINAL))
                    .ifPresent(parent -> uses.add(name + " extends " + parent));
            for (PoolEntry entry : type.constantPool()) {
                if (entry instanceof MemberRefEntry member
                        && isOmitted(
                                member.owner().asInternalName(), member.name().stringValue())) {
                    uses.add(name + " uses " + member.owner().asInternalName() + "." + member.name());
                }
            }
        }
        return uses;
    }

    private static boolean isOmitted(String type, String member) {
        return OMITTED.getOrDefault(type, Set.of()).contains(member);
    }

    private static List<byte[]> withNestedClasses(URL url, String name) throws IOException {
        byte[] outer = ProductClasses.read(url);
        List<String> nested = ClassFile.of().parse(outer).findAttribute(Attributes.nestMembers()).stream()
                .flatMap(nest -> nest.nestMembers().stream())
                .map(ClassEntry::asInternalName)
                .sorted()
                .toList();
        List<byte[]> files = new ArrayList<>(List.of(outer));
        for (String member : nested) {
            files.add(ProductClasses.read(URI.create(url.toString().replace(name + ".class", member + ".class"))
                    .toURL()));
        }
        return files;
    }

    /** Whether other classes can name it, which excludes private and anonymous nested classes. */
    private static boolean isVisible(ClassModel type) {
        return type.findAttribute(Attributes.innerClasses()).stream()
                .flatMap(inner -> inner.classes().stream())
                .filter(inner -> inner.innerClass()
                        .asInternalName()
                        .equals(type.thisClass().asInternalName()))
                .noneMatch(inner ->
                        inner.has(AccessFlag.PRIVATE) || inner.outerClass().isEmpty());
    }

    /** Returns the supertypes and the non-private fields, methods and constructors, each with its access level. */
    private static Map<String, Integer> members(ClassModel type) {
        Map<String, Integer> members = new TreeMap<>();
        type.superclass()
                .map(ClassEntry::asInternalName)
                .filter(parent -> !parent.equals("java/lang/Object"))
                .ifPresent(parent -> members.put("extends " + parent, 0));
        type.interfaces().forEach(parent -> members.put("implements " + parent.asInternalName(), 0));
        type.fields().forEach(field -> add(members, field.flags(), field.fieldName() + " " + field.fieldType()));
        type.methods().stream()
                .filter(method -> !method.methodName().equalsString("<clinit>"))
                .forEach(method -> add(members, method.flags(), method.methodName() + " " + method.methodType()));
        return members;
    }

    private static void add(Map<String, Integer> members, AccessFlags flags, String signature) {
        if (!flags.has(AccessFlag.PRIVATE) && !flags.has(AccessFlag.SYNTHETIC)) {
            int access = flags.has(AccessFlag.PUBLIC) ? 2 : flags.has(AccessFlag.PROTECTED) ? 1 : 0;
            members.put((flags.has(AccessFlag.STATIC) ? "static " : "") + signature, access);
        }
    }
}
