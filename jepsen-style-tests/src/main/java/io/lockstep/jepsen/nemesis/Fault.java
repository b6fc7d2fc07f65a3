package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.process.Pause;
import io.lockstep.jepsen.history.Promotion;
import java.io.IOException;
import java.util.List;

/** One fault at work, made for one step of a plan. Each method returns what shows that it had no effect, or an empty text. */
interface Fault {

    String begin() throws IOException;

    /** Lets it last for so long, or for longer where it needs to. */
    default String last(long millis) throws IOException {
        Pause.millis(millis);
        return "";
    }

    /** Undoes it. */
    String end() throws IOException;

    /** What is worth telling of what it did, or an empty text; once it has ended. */
    default String detail() {
        return "";
    }

    /** Returns the promotions of a site that this fault has requested. Call it after {@link #end}. */
    default List<Promotion> promotions() {
        return List.of();
    }

    /** A part of a fault. */
    interface Deed {
        String run() throws IOException;
    }

    /** One that is simply done and undone. */
    static Fault of(Deed begin, Deed end) {
        return new Fault() {
            @Override
            public String begin() throws IOException {
                return begin.run();
            }

            @Override
            public String end() throws IOException {
                return end.run();
            }
        };
    }
}
