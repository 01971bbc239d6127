package dev.waggle.model.object;

import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.model.object.service.ServiceStatus;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.service.ServiceSpec;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;

/** What the user wants to run, and how far it is. */
@RecordBuilder
public record Service(
    ServiceId id,
    Version version,
    Instant createdAt,
    Instant updatedAt,
    ServiceSpec spec,
    Optional<ServiceSpec> previousSpec,
    Endpoint endpoint,
    Optional<UpdateStatus> updateStatus,
    Optional<ServiceStatus> serviceStatus,
    Optional<JobStatus> jobStatus,
    Bookkeeping bookkeeping)
    implements StoredObject, ServiceBuilder.With {
  @Override
  public String key() {
    return id.value();
  }

  public Service withoutUpdateStatus() {
    return withUpdateStatus(Optional.empty());
  }

  public Service withoutPreviousSpec() {
    return withPreviousSpec(Optional.empty());
  }

  public String name() {
    return spec.nameOrEmpty();
  }

  /**
   * What only managers know of a service.
   *
   * @param specVersion log index at which the spec was accepted
   * @param previousSpecVersion the same of the previous spec, 0 without one
   * @param registryAuth credentials for pulling, as the client sent them
   * @param previousRegistryAuth those of the previous spec
   * @param updateRun the rolling update that is under way
   */
  @RecordBuilder
  public record Bookkeeping(
      long specVersion,
      long previousSpecVersion,
      Optional<String> registryAuth,
      Optional<String> previousRegistryAuth,
      Optional<UpdateRun> updateRun)
      implements ServiceBookkeepingBuilder.With {
    /** Of a service whose spec was never changed and that has no credentials. */
    public static final Bookkeeping NONE =
        new Bookkeeping(0, 0, Optional.empty(), Optional.empty(), Optional.empty());

    @Override
    public String toString() {
      return "Bookkeeping[specVersion="
          + specVersion
          + ", previousSpecVersion="
          + previousSpecVersion
          + ", registryAuth=***, updateRun="
          + updateRun
          + "]";
    }
  }

  public Service withPreviousSpec(ServiceSpec previousSpec) {
    return withPreviousSpec(Optional.of(previousSpec));
  }

  public Service withUpdateStatus(UpdateStatus updateStatus) {
    return withUpdateStatus(Optional.of(updateStatus));
  }

  public Service withJobStatus(JobStatus jobStatus) {
    return withJobStatus(Optional.of(jobStatus));
  }
}
