package dev.waggle.agent.core.mesh;

/** The bits that the mesh uses in the marks of connections and packets. */
final class Marks {
  /** A connection that came in through another machine; the low half is that machine's number. */
  static final String RELAYED = "0x80000000";

  /** A connection that gets source NAT, so its task sees this machine instead of the client. */
  static final String MASQUERADED = "0x40000000";

  /**
   * A packet that may use the routes into overlays, and a connection that began on an overlay, so
   * that its replies may.
   */
  static final String OVERLAY = "0x20000000";

  /** A connection that the host itself may open into an overlay. */
  static final String HOST = "0x10000000";

  /** A packet that a VXLAN device has encapsulated, as opposed to one that a program forged. */
  static final String FRAME = "0x08000000";

  private Marks() {}

  /** Matches a connection that has the bit. */
  static String has(String bit) {
    return "ct mark & " + bit + " != 0";
  }

  static String lacks(String bit) {
    return "ct mark & " + bit + " == 0";
  }

  /** Sets the bit of a connection. */
  static String set(String bit) {
    return "ct mark set ct mark | " + bit;
  }
}
