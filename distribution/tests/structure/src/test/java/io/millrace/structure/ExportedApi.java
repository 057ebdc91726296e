package io.millrace.structure;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** What programs outside can have been compiled against: a line for each class, method and field of the exported packages. */
final class ExportedApi {

    /** Shipped, and made as others make theirs. */
    private static final String SAMPLE = "io.millrace.orderstats.dsl";

    private final Set<String> packages;

    ExportedApi(Set<String> packages) {
        this.packages = Set.copyOf(packages);
    }

    SortedSet<String> lines(JavaClasses classes) {
        SortedSet<String> lines = new TreeSet<>();
        for (JavaClass type : classes) {
            if (isExported(type)) {
                lines.add(type.getName());
                // Also what a class has from others: where a method stands may change.
                type.getAllMembers().stream().filter(member -> isForOthers(member) && member.getOwner().getName().startsWith("io.millrace."))
                        .forEach(member -> lines.add(line(type, member)));
            }
        }
        return lines;
    }

    private boolean isExported(JavaClass type) {
        boolean visible = type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(this::isExported).orElse(true);
        return visible && packages.contains(type.getPackageName());
    }

    private static boolean isForOthers(JavaMember member) {
        return (member.getModifiers().contains(JavaModifier.PUBLIC) || member.getModifiers().contains(JavaModifier.PROTECTED))
                && !member.getModifiers().contains(JavaModifier.SYNTHETIC);
    }

    private static String line(JavaClass type, JavaMember member) {
        String full = member.getFullName();
        String required = member instanceof JavaMethod method && isToBeImplemented(type, method) ? " required" : "";
        return type.getName() + full.substring(member.getOwner().getName().length()) + ": " + returned(member) + required;
    }

    private static String returned(JavaMember member) {
        return member instanceof JavaMethod method ? method.getRawReturnType().getName() : member.getDescriptor();
    }

    /** Whoever implements the type must have the method. Types that the platform itself implements are not implemented by others. */
    private static boolean isToBeImplemented(JavaClass type, JavaMethod method) {
        return method.getModifiers().contains(JavaModifier.ABSTRACT) && type.getAllSubclasses().stream()
                .allMatch(implementing -> implementing.isInterface() || implementing.getPackageName().equals(SAMPLE));
    }
}
