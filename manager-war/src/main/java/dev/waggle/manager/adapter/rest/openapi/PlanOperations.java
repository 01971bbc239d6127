package dev.waggle.manager.adapter.rest.openapi;

import dev.waggle.manager.core.reading.forecast.Outage;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.manager.core.reading.forecast.WhatIf;
import dev.waggle.protocol.Paths;

/** The dry-run operations: plan and what-if. */
final class PlanOperations {
  private PlanOperations() {}

  static void addTo(OpenApi api) {
    api.section(
        "Plans",
        "What would happen. Nothing is changed. The leader makes one plan at a time, lets four"
            + " wait, and answers others with 503.");
    api.post(
            Paths.PLAN,
            "planRequests",
            "Tells what `apply` would do with these requests, or refuses them as it would.")
        .takes(Operation.JSON, WriteOperations.REQUESTS)
        .mayAnswer(403, "Only an administrator may plan more than the operators' updates.")
        .answers(Plan.class);
    api.post(Paths.WHAT_IF, "whatIf", "Tells what would follow if nodes failed or joined.")
        .takes(WhatIf.class)
        .answers(Plan.class);
    api.get(Paths.OUTAGES, "outages", "Tells for each node what would stop if it died.")
        .text("node", "Only this node. Without it, at most 20 nodes are listed.")
        .flag("drained", "The node is only drained, so no manager is lost.")
        .answers(Outage.OfNodes.class);
  }
}
