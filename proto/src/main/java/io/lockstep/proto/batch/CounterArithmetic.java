package io.lockstep.proto.batch;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.AddResponse;
import java.util.regex.Pattern;

/** The arithmetic of {@code add}. The server uses it, and so does the client where the server has no such call. */
public final class CounterArithmetic {
    /** Why an addition below a shared prefix is refused. */
    public static final String NOT_SHARED =
            "additions at two sites would not be summed: add to a key outside the shared"
                    + " prefix, or let each site put its own count into a key of its own, and sum those keys when you read";

    /** Only ASCII digits count: which others {@link Long#parseLong} accepts depends on the version of Java. */
    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]+");

    /** How much of a value is read as a number, or shown in a message. */
    private static final int MAX_BYTES = 40;

    private CounterArithmetic() {}

    /** @throws ArithmeticException with a message that continues a sentence about the value */
    public static long number(ByteString value) {
        String text = value.size() <= MAX_BYTES
                ? value.toStringUtf8()
                : value.substring(0, MAX_BYTES).toStringUtf8() + "...";
        if (!NUMBER.matcher(text).matches()) {
            throw new ArithmeticException(
                    "is not a number: \"" + TextFormat.escapeBytes(ByteString.copyFromUtf8(text)) + "\"");
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException tooLong) {
            throw new ArithmeticException("does not fit into 64 bits: \"" + text + "\"");
        }
    }

    /** @throws ArithmeticException as {@link #number} does, if the sum overflows and no bound has prevented that */
    public static AddResponse add(long before, AddRequest request) {
        long delta = request.getDelta();
        long sum = before + delta;
        boolean overflows = ((before ^ sum) & (delta ^ sum)) < 0;
        if (overflows && !(delta > 0 ? request.hasMax() : request.hasMin())) {
            throw new ArithmeticException("is " + before + ", and can't take " + delta + " more");
        }
        boolean outside = overflows
                || (request.hasMin() && sum < request.getMin())
                || (request.hasMax() && sum > request.getMax());
        return AddResponse.newBuilder()
                .setAdded(!outside)
                .setValue(outside ? before : sum)
                .build();
    }
}
