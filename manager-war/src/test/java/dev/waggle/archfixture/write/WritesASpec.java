package dev.waggle.archfixture.write;

import dev.waggle.model.object.Service;
import dev.waggle.model.object.ServiceBuilder;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.function.Function;

/** Planted: each method bypasses the rules for a service's spec. */
final class WritesASpec {
  Service byWither(Service service, ServiceSpec spec) {
    return service.withSpec(spec);
  }

  Service byPreviousSpec(Service service, ServiceSpec spec) {
    return service.withPreviousSpec(spec);
  }

  Function<ServiceSpec, Service> byReference(Service service) {
    return service::withSpec;
  }

  Service byBuilder(Service service, ServiceSpec spec) {
    return ServiceBuilder.builder(service).spec(spec).build();
  }

  Service byConstructor(Service old, ServiceSpec spec) {
    return new Service(
        old.id(),
        old.version(),
        old.createdAt(),
        old.updatedAt(),
        spec,
        old.previousSpec(),
        old.endpoint(),
        old.updateStatus(),
        old.serviceStatus(),
        old.jobStatus(),
        old.bookkeeping());
  }
}
