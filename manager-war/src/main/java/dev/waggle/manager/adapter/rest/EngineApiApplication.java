package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.backup.BackupResource;
import dev.waggle.manager.adapter.rest.console.ApplyResource;
import dev.waggle.manager.adapter.rest.console.ConfigReplaceResource;
import dev.waggle.manager.adapter.rest.console.LocalVolumesResource;
import dev.waggle.manager.adapter.rest.console.NodeUpdateResource;
import dev.waggle.manager.adapter.rest.console.OutagesResource;
import dev.waggle.manager.adapter.rest.console.PastResource;
import dev.waggle.manager.adapter.rest.console.PlanResource;
import dev.waggle.manager.adapter.rest.console.RebalanceResource;
import dev.waggle.manager.adapter.rest.console.SecretReplaceResource;
import dev.waggle.manager.adapter.rest.console.ServiceExplainResource;
import dev.waggle.manager.adapter.rest.console.ServiceUpdateResource;
import dev.waggle.manager.adapter.rest.console.SessionChangesResource;
import dev.waggle.manager.adapter.rest.console.SessionsResource;
import dev.waggle.manager.adapter.rest.console.UsageResource;
import dev.waggle.manager.adapter.rest.console.ViewResource;
import dev.waggle.manager.adapter.rest.console.WhatIfResource;
import dev.waggle.manager.adapter.rest.monitor.HealthResource;
import dev.waggle.manager.adapter.rest.monitor.MetricsResource;
import dev.waggle.manager.adapter.rest.network.IngressResource;
import dev.waggle.manager.adapter.rest.network.NetworksResource;
import dev.waggle.manager.adapter.rest.peer.AdmissionResource;
import dev.waggle.manager.adapter.rest.peer.LiveStatusResource;
import dev.waggle.manager.adapter.rest.peer.MoveChangesResource;
import dev.waggle.manager.adapter.rest.peer.ProbeResource;
import dev.waggle.manager.adapter.rest.site.SitesResource;
import dev.waggle.manager.adapter.rest.stack.RunsResource;
import dev.waggle.manager.adapter.rest.stack.ServiceComposeResource;
import dev.waggle.manager.adapter.rest.stack.StacksResource;
import dev.waggle.manager.adapter.rest.write.LocalDataResource;
import dev.waggle.node.Hosting;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;
import jakarta.ws.rs.ext.RuntimeDelegate;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Lists the manager's resources and providers explicitly, so that the server adds none. */
@ApplicationPath("/")
public class EngineApiApplication extends Application {
  @Override
  public Set<Class<?>> getClasses() {
    return all().stream().filter(type -> !isRegisteredAsInstance(type)).collect(Collectors.toSet());
  }

  /**
   * Returns the resources that are registered as instances: see {@link #isRegisteredAsInstance}.
   */
  @Override
  @SuppressWarnings("deprecation")
  public Set<Object> getSingletons() {
    return all().stream()
        .filter(EngineApiApplication::isRegisteredAsInstance)
        .<Object>map(type -> CDI.current().select(type).get())
        .collect(Collectors.toSet());
  }

  /**
   * RESTEasy refuses a resource class whose constructor only CDI can call, but takes an instance.
   * Jersey takes the class, and warns of each instance.
   */
  private static boolean isRegisteredAsInstance(Class<?> type) {
    return Hosting.shared()
        && type.isAnnotationPresent(RestResource.class)
        && !RuntimeDelegate.getInstance().getClass().getName().contains(".jersey.");
  }

  private static Set<Class<?>> all() {
    return Set.of(
        SystemResource.class,
        SwarmResource.class,
        ExplainResource.class,
        ServiceComposeResource.class,
        RunsResource.class,
        ServiceExplainResource.class,
        ViewResource.class,
        LiveStatusResource.class,
        NetworksResource.class,
        VolumesResource.class,
        IngressResource.class,
        NodesResource.class,
        ServicesResource.class,
        TasksResource.class,
        SecretsResource.class,
        ConfigsResource.class,
        HistoryResource.class,
        ImagesResource.class,
        MoveChangesResource.class,
        PastResource.class,
        SettingsResource.class,
        RebalanceResource.class,
        LocalVolumesResource.class,
        LocalDataResource.class,
        UsageResource.class,
        ClientsResource.class,
        BackupResource.class,
        ApplyResource.class,
        StacksResource.class,
        SitesResource.class,
        PlanResource.class,
        OutagesResource.class,
        WhatIfResource.class,
        ServiceUpdateResource.class,
        NodeUpdateResource.class,
        SecretReplaceResource.class,
        ConfigReplaceResource.class,
        SessionsResource.class,
        SessionChangesResource.class,
        OpenApiResource.class,
        HealthResource.class,
        MetricsResource.class,
        AdmissionResource.class,
        ProbeResource.class,
        ApiVersionFilter.class,
        BodyTypeFilter.class,
        EngineHeaders.class,
        JsonAnswers.class,
        JsonBodyWriter.class,
        RejectionMapper.class,
        FaultMapper.class);
  }

  /** Disables Jersey's 8 KB response buffer, its JSON providers, and unused Bean Validation. */
  @Override
  public Map<String, Object> getProperties() {
    return Map.of(
        "jersey.config.beanValidation.disable.server", true,
        "jersey.config.contentLength.buffer", 0,
        "jersey.config.disableAutoDiscovery", true,
        "jersey.config.disableMoxyJson", true,
        "jersey.config.server.wadl.disableWadl", true);
  }
}
