package dev.waggle.model.meta;

import java.util.Arrays;

/**
 * Features that older versions would drop or misread, each with the state format that introduced
 * it. A new constant gets the format after the newest released one. Released ones never change.
 */
public enum Feature {
  // 0.1
  AUTOLOCK("autolock"),
  REMOTE_CLIENTS("remote client access"),
  ROOT_ROTATION("rotating the root CA"),
  OVERLAY_NETWORKS(2, "an overlay network"),

  // 0.2
  CONSOLE_SESSIONS(3, "a stored console session"),
  REPLACED_SECRETS(3, "replacing a secret"),
  REPLACED_CONFIGS(3, "replacing a config"),
  LEASES(4, "an address lease"),
  INGRESS_EXTENSIONS(4, "enlarging ingress"),

  // 0.3
  NETWORK_POOLS(5, "a network with IPv6, several subnets or --aux-address"),
  SECRET_DRIVERS(5, "a secret driver"),
  CLUSTER_VOLUMES(5, "a cluster volume"),
  POLICIES(5, "this label or setting"),
  EXTERNAL_CA(5, "an external CA"),
  STACK_REVISIONS(5, "deploying a stack with revisions"),
  // 0.4
  PULL_AHEAD(6, "pulling ahead"),
  LOOPBACK_PORTS(6, "a port on a loopback address"),
  OWN_NAMES(6, "the label dev.waggle.own-names"),
  ONE_OFF(6, "waggle stack run"),
  LOCAL_DATA(6, "this label or setting for volumes"),
  JOB_TIMEOUT(6, "a timeout for a job"),
  STORED_IMAGES(6, "storing an image"),
  VOLUME_MOVES(6, "moving a volume");

  private static final long NO_FORMAT = 0;

  private final long format;
  private final String subject;

  Feature(long format, String subject) {
    this.format = format;
    this.subject = subject;
  }

  /** Only for features that predate format numbers. */
  Feature(String subject) {
    this(NO_FORMAT, subject);
  }

  public static long newestFormat() {
    return Arrays.stream(values()).mapToLong(Feature::format).max().orElseThrow();
  }

  public boolean hasFormat() {
    return format != NO_FORMAT;
  }

  public long format() {
    return format;
  }

  /** The feature's name in the error "... needs a version that supports it". */
  public String subject() {
    return subject;
  }
}
