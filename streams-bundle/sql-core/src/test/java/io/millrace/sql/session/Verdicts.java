package io.millrace.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.testing.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sorts the outcomes of a comparison with PostgreSQL. An outcome is a result, or {@code ERROR} and an SQLSTATE. */
final class Verdicts {

    static final String ERROR = "ERROR ";

    final List<String> wrong = new ArrayList<>();
    /** PostgreSQL answers, and Millrace fails without saying that it lacks the feature. */
    final List<String> failed = new ArrayList<>();
    /** Both fail, with different codes. They may have met two faults of the statement in a different order. */
    final List<String> otherError = new ArrayList<>();

    final Map<String, Integer> unsupported = new TreeMap<>();
    int sameResult;
    int sameError;

    int sameWithoutFolding;

    void add(String sql, String expected, Supplier<String> millrace) {
        add(sql, expected, () -> expected, millrace);
    }

    /**
     * @param unfolded asks PostgreSQL again with its constant folding prevented. Folding can raise an error in a branch that
     *                 is never taken, and can skip one next to a NULL.
     */
    void add(String sql, String expected, Supplier<String> unfolded, Supplier<String> millrace) {
        try {
            String actual = millrace.get();
            if (actual.equals(expected)) {
                sameResult++;
            } else if (expected.startsWith(ERROR) && actual.equals(unfolded.get())) {
                sameWithoutFolding++;
            } else {
                wrong.add(describe(sql, expected, actual));
            }
        } catch (SqlException e) {
            String actual = ERROR + e.state().code();
            if (actual.equals(expected)) {
                sameError++;
            } else if (e.state() == SqlState.FEATURE_NOT_SUPPORTED) {
                unsupported.merge(e.getMessage(), 1, Integer::sum);
            } else if (actual.equals(unfolded.get())) {
                sameWithoutFolding++;
            } else {
                (expected.startsWith(ERROR) || unfolded.get().startsWith(ERROR + "22") ? otherError : failed)
                        .add(describe(sql, expected, actual + " " + e.getMessage()));
            }
        } catch (RuntimeException e) {
            wrong.add(describe(
                    sql,
                    expected,
                    e + " at " + Arrays.stream(e.getStackTrace()).limit(4).toList()));
        }
    }

    private static String describe(String sql, String expected, String actual) {
        return sql + "\n  PostgreSQL: " + expected + "\n  Millrace:   " + actual + "\n";
    }

    /** Prints the counts, and fails on any difference but a few rejections. */
    void check(String subject, double leastShareOfResults) {
        int rejected = unsupported.values().stream().mapToInt(Integer::intValue).sum();
        int total = sameResult
                + sameError
                + sameWithoutFolding
                + rejected
                + failed.size()
                + otherError.size()
                + wrong.size();
        System.out.printf(
                "%s, seed %d: %d same results, %d same errors, %d same without constant folding, %d unsupported, %d"
                        + " other errors, %d failed, %d wrong%n%s%n",
                subject,
                Seed.get(),
                sameResult,
                sameError,
                sameWithoutFolding,
                rejected,
                otherError.size(),
                failed.size(),
                wrong.size(),
                unsupported);
        Stream.of(wrong, failed, otherError).forEach(cases -> shortest(cases).forEach(System.out::print));
        assertThat(shortest(wrong)).as("wrong answers").isEmpty();
        assertThat(shortest(failed)).as("unexpected errors").isEmpty();
        assertThat(otherError.size()).as("errors with another code").isLessThanOrEqualTo(total / 100);
        assertThat(sameResult).as("same results").isGreaterThan((int) (leastShareOfResults * total));
    }

    private static List<String> shortest(List<String> cases) {
        return cases.stream()
                .distinct()
                .sorted(Comparator.comparingInt(String::length))
                .limit(25)
                .toList();
    }
}
