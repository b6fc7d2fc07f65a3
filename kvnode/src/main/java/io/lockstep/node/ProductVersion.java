package io.lockstep.node;

import io.lockstep.node.base.version.Version;

/**
 * The version of this software.
 *
 * @deprecated Released by accident, and kept for the programs that use it. The status of a member has its version.
 */
@Deprecated
public final class ProductVersion {
    public static final String TEXT = Version.TEXT;

    private ProductVersion() {}
}
