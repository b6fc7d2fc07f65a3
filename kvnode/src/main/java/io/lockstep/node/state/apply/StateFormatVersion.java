package io.lockstep.node.state.apply;

/**
 * The format version that says which releases may open a state. It is stored in the state's directory, in its database
 * and in backups.
 *
 * <p>The first release accepts only version 2, and checks that before it opens the database. The version rises with the
 * {@link FeatureLevel}, on each member before it executes the first command of the new level. So a member can be
 * downgraded as long as that is safe, and gets a clear message afterwards. For the same reason, the layout of the
 * database may only change together with the level.
 */
final class StateFormatVersion {
    static final int FIRST = 2;

    private StateFormatVersion() {}

    /** The format of a state in which commands of up to this level were executed. */
    static int of(int featureLevel) {
        return FIRST + featureLevel - FeatureLevel.FIRST;
    }

    static int featureLevel(int format) {
        return format - FIRST + FeatureLevel.FIRST;
    }

    /**
     * Checks that this software can read a state of this format.
     *
     * @param holder where the state is, such as "the state in the backup"; the error message starts with it
     */
    static void require(int format, String holder) {
        if (Integer.compareUnsigned(format, of(FeatureLevel.SUPPORTED)) > 0) {
            throw new StateOpenException(
                    holder + " has format " + Integer.toUnsignedString(format) + ", as its cluster uses feature level "
                            + Integer.toUnsignedString(featureLevel(format)) + "; this software reads up to format "
                            + of(FeatureLevel.SUPPORTED)
                            + ": start the version that wrote it, or a newer one");
        }
        if (format < FIRST) {
            throw new StateOpenException(holder + " has format " + format + ", this software reads formats " + FIRST
                    + " to " + of(FeatureLevel.SUPPORTED) + ": use the software that wrote it");
        }
    }
}
