package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import java.util.List;

/** One service; the rows are its tasks. */
public record ServiceView(
    long index,
    Frame frame,
    ServicesView.Row service,
    ServiceDetail detail,
    SiteList sites,
    Window window,
    List<TasksView.Row> rows)
    implements ViewAnswer {
  static ServiceView of(SwarmHealth swarmHealth, ViewQuery query) {
    ServiceHealth service = swarmHealth.service(query.id());
    TasksView tasks = TasksView.of(swarmHealth, query, List.of(service));
    return new ServiceView(
        swarmHealth.index(),
        swarmHealth.frame(),
        ServicesView.row(swarmHealth, service),
        ServiceDetail.of(swarmHealth, service),
        SiteList.of(service.sites()),
        tasks.window(),
        tasks.rows());
  }
}
