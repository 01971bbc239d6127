package dev.waggle.hosted;

import java.util.Properties;

/**
 * The only Waggle class that the EAR's WARs share. Its presence means that they run on a shared
 * application server: {@code dev.waggle.node.Hosting} and both {@code beans.xml} test for it.
 */
public final class Hosted {
  /** Values from manager to agent. System properties would expose them to other applications. */
  public static final Properties HANDOVER = new Properties();

  private Hosted() {}
}
