package dev.waggle.hosted;

import java.util.Properties;

/**
 * The one class of ours that the WARs of the EAR share. Its presence tells them that the server is
 * not the node's own: {@code dev.waggle.node.Hosting} and both {@code beans.xml} name it.
 */
public final class Hosted {
  /** What the manager hands to the agent. Every application can read the system properties. */
  public static final Properties HANDOVER = new Properties();

  private Hosted() {}
}
