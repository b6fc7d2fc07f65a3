package io.lockstep.node;

import ch.qos.logback.classic.spi.ConfiguratorRank;
import io.lockstep.node.boot.logging.LogConfigurator;

/**
 * Configures Logback as in the process of a node.
 *
 * @deprecated Released by accident, and kept for the programs that use it. Configure Logback yourself.
 */
@Deprecated
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogSetup extends LogConfigurator {}
