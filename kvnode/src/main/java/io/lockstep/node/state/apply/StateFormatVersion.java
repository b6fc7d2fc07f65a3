package io.lockstep.node.state.apply;

/**
 * The format version of a state, which determines the releases that may open it. The version is stored in the state's
 * directory, in its database and in backups.
 *
 * <p>Every release checks the version before it opens the database. The version
 * increases together with the {@link FeatureLevel} in use. Each member raises its version just before it executes the
 * first command of a new level.
 *
 * <p>As a result, a member can be downgraded for as long as a downgrade is safe. After that, the older release refuses
 * to start and prints a clear message. To preserve this guarantee, the layout of the database may change only together
 * with the feature level.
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
