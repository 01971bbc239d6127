package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.RetainedSpec;

/** Excludes older agents if a secret has a driver, because they do not fetch its value. */
final class SecretDriverFilter implements PlacementFilter {
  static boolean isNeeded(ClusterState state, RetainedSpec spec) {
    return spec.taskTemplate().containerOrEmpty().secretsOrEmpty().stream()
        .flatMap(used -> used.secretId().filter(Ids::isWellFormed).stream())
        .flatMap(id -> state.secrets().get(new SecretId(id)).stream())
        .anyMatch(secret -> secret.spec().driver().isPresent());
  }

  @Override
  public boolean accepts(NodeView view, Demand demand) {
    return !demand.secretDrivers() || view.node().supports(Feature.SECRET_DRIVERS);
  }

  @Override
  public String name() {
    return "secret drivers";
  }

  @Override
  public String detail(NodeView view, Demand demand) {
    return "needs a newer Waggle on the node";
  }

  @Override
  public String explain(long nodes) {
    return "secret drivers need a newer Waggle on " + Words.count(nodes, "node");
  }
}
