package dev.waggle.manager.core.reading.console;

import java.util.List;

/** The views, each with its path below {@code /view/} and its sort keys. */
public enum ViewKind {
  FRAME("frame", FrameView.class, 1),
  OVERVIEW("overview", OverviewView.class, 60, "state", "name"),
  TOPOLOGY("topology", TopologyView.class, 60, "state", "name"),
  SERVICES("services", ServicesView.class, 100, "name", "state", "running", "image", "changed"),
  SERVICE("services/{id}", ServiceView.class, 100, "slot", "state", "node", "since"),
  JOBS("jobs", JobsView.class, 100, "state", "name"),
  TASKS("tasks", TasksView.class, 100, "slot", "state", "node", "since"),
  NODES("nodes", NodesView.class, 100, "name", "state", "role", "cpu", "memory", "tasks"),
  STACKS("stacks", StacksView.class, 100, "name", "state"),
  NETWORKS("networks", NetworksView.class, 100, "name", "used"),
  NETWORK("networks/{id}", NetworkView.class, 100, "kind"),
  SECRETS("secrets", PayloadsView.class, 100, "name", "created"),
  CONFIGS("configs", PayloadsView.class, 100, "name", "created"),
  SEARCH("search", SearchView.class, 20);

  private final String path;
  private final Class<? extends ViewAnswer> answer;
  private final int limit;
  private final String sorts;

  ViewKind(String path, Class<? extends ViewAnswer> answer, int limit, String... sorts) {
    this.path = path;
    this.answer = answer;
    this.limit = limit;
    this.sorts = String.join(" ", sorts);
  }

  public String path() {
    return path;
  }

  public Class<? extends ViewAnswer> answer() {
    return answer;
  }

  /** Returns the default number of rows on a page. */
  public int limit() {
    return limit;
  }

  /** The keys of {@code sort}, the default first. */
  public List<String> sorts() {
    return sorts.isEmpty() ? List.of() : List.of(sorts.split(" "));
  }
}
