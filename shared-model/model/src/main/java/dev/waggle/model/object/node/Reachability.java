package dev.waggle.model.object.node;

/** Whether a manager answers the others. */
public enum Reachability {
  UNKNOWN("unknown"),
  UNREACHABLE("unreachable"),
  REACHABLE("reachable");

  private final String apiName;

  Reachability(String apiName) {
    this.apiName = apiName;
  }

  public String apiName() {
    return apiName;
  }
}
