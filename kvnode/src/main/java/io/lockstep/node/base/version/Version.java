package io.lockstep.node.base.version;

import io.lockstep.node.base.BundledProperties;

/** The version of this software, from a file that the build writes. */
public final class Version {
    public static final String TEXT =
            BundledProperties.read(Version.class, "build.properties").getProperty("version");

    private Version() {}
}
