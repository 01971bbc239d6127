package dev.waggle.protocol.logs;

/** The keys in the details of a found line. Those after {@link #REPLICA} stand only if true. */
public final class LogDetails {
  public static final String NODE_ID = "com.docker.swarm.node.id";
  public static final String SERVICE = "com.docker.swarm.service.name";
  public static final String TASK = "com.docker.swarm.task.id";
  public static final String NODE = "dev.waggle.node";
  public static final String REPLICA = "dev.waggle.replica";
  public static final String JOB = "dev.waggle.job";
  public static final String ENDED = "dev.waggle.ended";
  public static final String CONTEXT = "dev.waggle.context";
  public static final String WARNING = "dev.waggle.warning";

  private LogDetails() {}
}
