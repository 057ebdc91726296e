package io.millrace.sql.function;

import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SqlException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A template of {@code to_char} for numbers, such as {@code FM$999,990.00}: digits, with a sign and text around them. */
final class NumberTemplate {

    private static final int MAX_LENGTH = 1000;
    private static final String TEXT = "(?:\"[^\"\\\\]*+\"|[^A-Za-z09.,\"\\\\])*+";
    private static final Pattern TEMPLATE = Pattern.compile(
            "(?<fill>FM)?(?<before>" + TEXT + ")(?<leading>S)?(?<whole>[09][09,G]*+)(?:[.D](?<fraction>[09]++))?"
                    + "(?<trailing>S|MI)?(?<after>" + TEXT + ")",
            Pattern.CASE_INSENSITIVE);

    private final String before;
    private final String after;
    private final String whole;
    private final String fraction;
    private final int wholeDigits;
    private final boolean padded;
    private final boolean leadingSign;

    /** S, MI or nothing. */
    private final String trailingSign;

    static void declare(Routines routines) {
        routines.strict("to_char(numeric,text) text", in -> template(in).format(in.numeric(0)));
        for (String type : List.of("int4", "int8")) {
            routines.strict(
                    "to_char(" + type + ",text) text", in -> template(in).format(BigDecimal.valueOf(in.integer(0))));
        }
        routines.strict("to_char(float4,text) text", in -> template(in).format((Float) in.get(0), 6));
        routines.strict("to_char(float8,text) text", in -> template(in).format(in.real(0), 15));
    }

    private static NumberTemplate template(Arguments in) {
        return in.cached(NumberTemplate.class, List.of(in.text(1)), () -> new NumberTemplate(in.text(1)));
    }

    private NumberTemplate(String template) {
        Matcher parts = TEMPLATE.matcher(template);
        if (template.length() > MAX_LENGTH
                || !parts.matches()
                || (parts.group("leading") != null && parts.group("trailing") != null)) {
            throw SqlException.unsupported("a number template other than FM, text, S, digits with separators, S or MI,"
                    + " and text, in this order,");
        }
        padded = parts.group("fill") == null;
        before = parts.group("before").replace("\"", "");
        leadingSign = parts.group("leading") != null;
        whole = parts.group("whole");
        wholeDigits = whole.replaceAll("[^09]", "").length();
        fraction = parts.group("fraction") == null ? "" : parts.group("fraction");
        trailingSign = parts.group("trailing") == null ? "" : Identifiers.upperCase(parts.group("trailing"));
        after = parts.group("after").replace("\"", "");
    }

    private String format(BigDecimal value) {
        BigDecimal rounded = value.setScale(fraction.length(), RoundingMode.HALF_UP);
        return format(rounded.abs(), rounded.signum() < 0);
    }

    /** @param precision the digits that the type guarantees */
    private String format(double value, int precision) {
        BigDecimal exact = Double.isFinite(value) ? new BigDecimal(Math.abs(value)) : null;
        if (exact == null || exact.setScale(0, RoundingMode.HALF_EVEN).precision() + fraction.length() > precision) {
            throw SqlException.unsupported("to_char of a float with more than " + precision + " digits");
        }
        return format(exact.setScale(fraction.length(), RoundingMode.HALF_EVEN), Math.copySign(1, value) < 0);
    }

    private String format(BigDecimal magnitude, boolean negative) {
        String[] digits = (magnitude.toPlainString() + ".").split("\\.", -1);
        if (digits[0].length() > wholeDigits) {
            digits = new String[] {"#".repeat(wholeDigits), "#".repeat(fraction.length())};
        }
        int shown = digits[1].length();
        while (!padded && shown > fraction.lastIndexOf('0') + 1 && digits[1].charAt(shown - 1) == '0') {
            shown--;
        }
        // A lone zero before a fraction appears only if the template has a 0.
        boolean hidesZero = digits[0].equals("0") && shown > 0 && !whole.contains("0");
        String sign = negative ? "-" : leadingSign || trailingSign.equals("S") ? "+" : padded ? " " : "";
        return before
                + wholePart(hidesZero ? "" : digits[0], trailingSign.isEmpty() ? sign : "")
                + (fraction.isEmpty() ? "" : "." + digits[1].substring(0, shown))
                + (trailingSign.isEmpty() ? "" : sign)
                + after;
    }

    /** The sign stands directly before the first digit. */
    private String wholePart(String digits, String sign) {
        StringBuilder out = new StringBuilder();
        int blanks = 0;
        int index = digits.length() - wholeDigits;
        for (char pattern : whole.toCharArray()) {
            boolean separator = pattern != '0' && pattern != '9';
            if (out.isEmpty() && (separator || (index < 0 && pattern == '9'))) {
                blanks++;
            } else {
                out.append(separator ? ',' : index < 0 ? '0' : digits.charAt(index));
            }
            index += separator ? 0 : 1;
        }
        return " ".repeat(padded ? blanks : 0) + sign + out;
    }
}
