package dev.waggle.manager.app;

import dev.waggle.manager.adapter.observe.RegistryMirror;
import dev.waggle.manager.adapter.observe.ScrapeFilter;
import dev.waggle.manager.core.reading.monitor.Monitor;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.servlet.ServletContext;
import org.eclipse.microprofile.metrics.MetricRegistry;

/**
 * The only bean that needs MicroProfile Metrics. The node runs without it on a server that has
 * none, or whose {@code /metrics} belongs to other applications.
 */
@Dependent
public class ManagerGauges {
  void start(
      @Observes @Initialized(ApplicationScoped.class) Object context,
      MetricRegistry registry,
      Monitor monitor) {
    if (context instanceof ServletContext servlets) {
      servlets.setAttribute(
          ScrapeFilter.SOURCE,
          new ScrapeFilter.Source(monitor::metrics, new RegistryMirror(registry)::update));
    }
  }
}
