package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.HealthSurvey;
import dev.waggle.manager.core.reading.health.ServiceHealth;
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
  static ServiceView of(HealthSurvey survey, ViewQuery query) {
    ServiceHealth service = survey.service(query.id());
    TasksView tasks = TasksView.of(survey, query, List.of(service));
    return new ServiceView(
        survey.index(),
        survey.frame(),
        ServicesView.row(survey, service),
        ServiceDetail.of(survey, service),
        SiteList.of(service.sites()),
        tasks.window(),
        tasks.rows());
  }
}
