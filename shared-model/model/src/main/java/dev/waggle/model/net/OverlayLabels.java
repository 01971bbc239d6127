package dev.waggle.model.net;

/** The labels by which managers and agents identify overlay networks. */
public final class OverlayLabels {
  /** The driver of networks that span nodes. */
  public static final String DRIVER = "overlay";

  /** On an engine network that implements a swarm network: the swarm network's id. */
  public static final String NETWORK = "dev.waggle.network";

  /** On such a network: the id of the swarm. */
  public static final String SWARM = "dev.waggle.swarm";

  /** On such a network: its name in the swarm, which may differ from its name on the engine. */
  public static final String NAME = "dev.waggle.network.name";

  /** On such a network: {@code mesh} or {@code local}. */
  public static final String MODE = "dev.waggle.network.form";

  /** On such a network, as {@code true}: standalone containers may join it. */
  public static final String ATTACHABLE = "dev.waggle.network.attachable";

  /** On such a network, as {@code true}: it carries the published ports. */
  public static final String INGRESS = "dev.waggle.network.ingress";

  /** Marks an extra ingress network of the swarm, which only adds addresses to the first one. */
  public static final String EXTENSION = "dev.waggle.ingress.extension";

  /**
   * On the swarm, {@code on} is the setting. On a network, {@code off} opts out: Docker's option
   * cannot, since it counts whatever its value is.
   */
  public static final String ENCRYPT = "dev.waggle.encrypt";

  private OverlayLabels() {}
}
