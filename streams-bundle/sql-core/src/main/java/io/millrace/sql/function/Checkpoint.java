package io.millrace.sql.function;

import java.util.function.Supplier;

/** Where a statement can be cancelled inside a function. Each loop whose work is not linear in its input passes one. */
public final class Checkpoint {

    private static final ScopedValue<Runnable> CHECK = ScopedValue.newInstance();

    /** Work on a text of this length is short, even if it is quadratic. */
    private static final int SHORT = 64;

    private static final int CHARACTERS_PER_CHECK = 1024;

    private Checkpoint() {}

    /** @param check runs at each checkpoint of the work, and throws to end it */
    public static <T> T during(Runnable check, Supplier<T> work) {
        return ScopedValue.where(CHECK, check).call(work::get);
    }

    public static void pass() {
        if (CHECK.isBound()) {
            CHECK.get().run();
        }
    }

    /** Adds a checkpoint before each evaluation, if the evaluator is compiled for a statement. */
    static Evaluator before(Evaluator evaluator) {
        if (!CHECK.isBound()) {
            return evaluator;
        }
        Runnable check = CHECK.get();
        return row -> {
            check.run();
            return evaluator.evaluate(row);
        };
    }

    /** Like {@link String#indexOf(String, int)}, whose time is the product of the lengths. */
    static int indexOf(String text, String part, int from) {
        if (part.length() <= SHORT) {
            return text.indexOf(part, from);
        }
        String start = part.substring(0, SHORT);
        int at = text.indexOf(start, from);
        while (at >= 0 && !text.startsWith(part, at)) {
            pass();
            at = text.indexOf(start, at + 1);
        }
        return at;
    }

    /** Returns the text with checkpoints between its characters, for a library that reads it. */
    static CharSequence reading(String text) {
        return text.length() <= SHORT || !CHECK.isBound()
                ? text
                : new CharSequence() {
                    private int reads;

                    @Override
                    public char charAt(int index) {
                        if (++reads % CHARACTERS_PER_CHECK == 0) {
                            pass();
                        }
                        return text.charAt(index);
                    }

                    @Override
                    public int length() {
                        return text.length();
                    }

                    @Override
                    public CharSequence subSequence(int start, int end) {
                        return text.substring(start, end);
                    }

                    @Override
                    public String toString() {
                        return text;
                    }
                };
    }
}
