package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Set;

/** The part of a spec that the proxy loads. */
record Routing(TraefikLabels labels, Set<String> networks) {
  static Routing of(ClusterState state, ServiceSpec spec) {
    return new Routing(TraefikLabels.of(spec), RecipeProxy.networks(state, spec));
  }
}
