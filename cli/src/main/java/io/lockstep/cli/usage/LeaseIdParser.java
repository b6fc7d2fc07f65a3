package io.lockstep.cli.usage;

/** Parses lease ids, which are hexadecimal and may begin with {@code 0x}. */
public final class LeaseIdParser {
    private LeaseIdParser() {}

    /**
     * A negative id has either a sign or sixteen digits.
     *
     * @throws NumberFormatException if the text is not a lease id
     */
    public static long parse(String text) {
        return text.startsWith("-")
                ? Long.parseLong(text, 16)
                : Long.parseUnsignedLong(text.replaceFirst("^0[xX]", ""), 16);
    }
}
