package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.compose.LoadedStack;
import dev.waggle.manager.adapter.rest.QueryFlag;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.adapter.rest.write.Fields;
import dev.waggle.manager.core.commands.data.copy.BackupCopy;
import dev.waggle.manager.core.commands.data.deploy.OwnFiles;
import dev.waggle.manager.core.commands.stack.LogDeletion;
import dev.waggle.manager.core.commands.stack.RestoredImages;
import dev.waggle.manager.core.commands.stack.StackSwitch;
import dev.waggle.manager.core.commands.stack.desired.SentLogins;
import dev.waggle.manager.core.commands.stackvalues.KeptInputs;
import dev.waggle.manager.core.commands.stackvalues.ValueCommands;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.image.ImageFiles;
import dev.waggle.manager.core.deciders.stack.Overlap;
import dev.waggle.manager.core.deciders.stack.RevisionDifference;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.reading.forecast.Forecaster;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.stack.CopyPlan;
import dev.waggle.model.stack.CopyRequest;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RevisionChanges;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.RevisionText;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackDefaults;
import dev.waggle.model.stack.StackDeployed;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.values.ValueContents;
import dev.waggle.model.values.ValueRow;
import dev.waggle.model.values.ValuesRequest;
import dev.waggle.node.WorkLimiter;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** A stack as a whole. The gate admits viewers only to its status, revisions and changes. */
@RestResource
@Path(Paths.STACKS + "/{stack}")
public class StacksResource {
  /** The planned changes, and their effect on tasks. */
  public record PlannedStack(StackPlan stack, Plan forecast) {}

  /** The job's service, and the warnings about what it was made from. */
  public record CreatedRun(ServiceId id, List<Note> notes) {}

  /** A rollback is urgent, and needs no registry. */
  private static final Duration ROLLBACK_LOOKUP_TIMEOUT = Duration.ofSeconds(2);

  private final Proposals proposals;
  private final StackWrites writes;
  private final NodeDisks disks;
  private final ImageFiles images;
  private final HostEngine engine;
  private final SiteSource sites;

  /** One load at a time, because the largest Compose file takes tens of megabytes to load. */
  private final WorkLimiter loads = new WorkLimiter(1, 8, Duration.ofSeconds(30));

  /** Limits deploys, because each holds a server thread while it waits for registries. */
  private final WorkLimiter deploys = new WorkLimiter(4, 4, Duration.ofSeconds(30));

  @Inject
  public StacksResource(
      Proposals proposals,
      Forecaster forecaster,
      HostEngine engine,
      NodeDisks disks,
      ImageFiles images,
      SiteSource sites) {
    this.proposals = proposals;
    this.disks = disks;
    this.images = images;
    this.writes = new StackWrites(proposals, forecaster, engine, disks, images, sites);
    this.engine = engine;
    this.sites = sites;
  }

  @POST
  @Path("plan")
  public Response plan(@PathParam("stack") String name, byte[] body) {
    return withFiles(
        name,
        Fields.strict(body, DeployRequest.class).withCheck(Optional.empty()),
        writes::load,
        writes::plan);
  }

  @POST
  @Path("deploy")
  public Response deploy(@PathParam("stack") String name, byte[] body) {
    return withFiles(name, Fields.strict(body, DeployRequest.class), writes::load, writes::deploy);
  }

  @POST
  @Path("run")
  public Response run(@PathParam("stack") String name, byte[] body) {
    FileRunRequest request = Fields.strict(body, FileRunRequest.class);
    return withFiles(
        name, request.project(), writes::loadOnce, files -> writes.run(files, request));
  }

  @POST
  @Path("rollback/plan")
  public PlannedStack planRollback(@PathParam("stack") String name, byte[] body) {
    RollbackRequest request = Fields.strict(body, RollbackRequest.class);
    StackRollback rollback = prepare(name, request.withCheck(Optional.empty()));
    PlannedStack planned = writes.dryRun(name, rollback.command(), rollback.guard());
    RestoredImages images =
        new RestoredImages(existing(name), planned.stack(), SentLogins.of(request.registryAuth()));
    Registries registries = new Registries(engine, ROLLBACK_LOOKUP_TIMEOUT);
    return new PlannedStack(
        images.planWithWarnings(registries.fetch(images.lookups())), planned.forecast());
  }

  @POST
  @Path("rollback")
  public StackDeployed rollback(@PathParam("stack") String name, byte[] body) {
    StackRollback rollback = prepare(name, Fields.strict(body, RollbackRequest.class));
    return writes.submit(name, rollback.command(), rollback.guard()).answer(Optional.empty());
  }

  /** An automatic rollback loads no files, and must not wait for those who do. */
  private StackRollback prepare(String name, RollbackRequest request) {
    Supplier<StackRollback> prepare =
        () ->
            new StackRollback(
                new Stack(proposals.read(), name), request, proposals.key(), disks, images);
    return request.from().isPresent() ? prepare.get() : loads.run(prepare, StacksResource::busy);
  }

  @GET
  @Path("values")
  public List<ValueRow> values(@PathParam("stack") String name) {
    return KeptInputs.rows(named(name));
  }

  @GET
  @Path("values/content")
  public ValueContents valueContents(@PathParam("stack") String name) {
    return ValueContents.of(named(name).values());
  }

  @POST
  @Path("values/plan")
  public Response planValues(@PathParam("stack") String name, byte[] body) {
    return withValues(
        name,
        Fields.strict(body, ValuesRequest.class).withCheck(Optional.empty()),
        ValueChange::plan);
  }

  @POST
  @Path("values")
  public Response setValues(@PathParam("stack") String name, byte[] body) {
    return withValues(name, Fields.strict(body, ValuesRequest.class), ValueChange::write);
  }

  @DELETE
  @Path("values")
  public Response deleteValues(@PathParam("stack") String name) {
    proposals.submit(ValueCommands.delete(named(name).name()));
    return Response.noContent().build();
  }

  @POST
  @Path("stop")
  public ServiceNames stop(@PathParam("stack") String name, byte[] body) {
    return submit(StackSwitch.STOP, name, body);
  }

  @POST
  @Path("start")
  public ServiceNames start(@PathParam("stack") String name, byte[] body) {
    return submit(StackSwitch.START, name, body);
  }

  @POST
  @Path("restart")
  public ServiceNames restart(@PathParam("stack") String name, byte[] body) {
    return submit(StackSwitch.RESTART, name, body);
  }

  private ServiceNames submit(StackSwitch verb, String name, byte[] body) {
    ServiceNames names = Fields.strict(body, ServiceNames.class);
    if (verb != StackSwitch.START) {
      requireFilesConsent(name, names);
    }

    sites.askBefore(name, true);
    String chosen = proposals.submit(verb.command(name, names));
    return new ServiceNames(chosen.isEmpty() ? List.of() : List.of(chosen.split(" ", -1)));
  }

  private void requireFilesConsent(String name, ServiceNames names) {
    Stack stack = existing(name);
    OwnFiles.requireConsent(
        stack,
        names,
        () ->
            loads
                .run(() -> StackFiles.deployedFiles(stack), StacksResource::busy)
                .map(LoadedStack::binds)
                .orElse(List.of()),
        disks);
  }

  @POST
  @Path("restore/plan")
  public CopyPlan planCopy(@PathParam("stack") String name, byte[] body) {
    CopyRequest request = Fields.strict(body, CopyRequest.class);
    CopyPlan plan = new BackupCopy(proposals.read(), name, request).plan();
    requireFilesConsent(
        name,
        new ServiceNames(List.of(), Optional.of(request.useData()), Optional.of(plan.stopped())));
    return plan;
  }

  @POST
  @Path("restore")
  public CopyPlan stopForCopy(@PathParam("stack") String name, byte[] body) {
    CopyPlan plan = planCopy(name, body);
    sites.askBefore(name, true);
    proposals.submit(BackupCopy.stop(name, Fields.strict(body, CopyRequest.class)));
    return plan;
  }

  @POST
  @Path("restore/run")
  public CreatedRun runCopy(@PathParam("stack") String name, byte[] body) {
    return new CreatedRun(
        proposals.submit(BackupCopy.run(name, Fields.strict(body, CopyRequest.Run.class))),
        List.of());
  }

  @DELETE
  @Path("logs")
  public Response deleteLogs(@PathParam("stack") String name) {
    proposals.submit(LogDeletion.of(name));
    return Response.noContent().build();
  }

  @GET
  @Path("progress")
  public List<StackStatus.Part> progress(@PathParam("stack") String name) {
    return StackReport.currentProgress(existing(name));
  }

  @GET
  @Path("status")
  public StackStatus status(
      @PathParam("stack") String name, @QueryParam("revision") @DefaultValue("0") String revision) {
    if (!revision.matches("\\d{1,10}")) {
      throw RejectedException.badParameter("revision must be a number from the stack's history");
    }
    Stack stack = existing(name);
    return StackReport.status(new Overlap(stack).asOf(Long.parseLong(revision)).orElse(stack));
  }

  @GET
  @Path("defaults")
  public StackDefaults defaults(@PathParam("stack") String name) {
    Stack stack = named(name);
    return new StackDefaults(
        stack.dialect(),
        StackMemory.DATA_STAYS,
        Optional.of(KeptInputs.names(stack)),
        Optional.of(RequestRecipes.of(stack, writes.isKey())));
  }

  @GET
  @Path("kept")
  public KeptNames kept(@PathParam("stack") String name) {
    return KeptInputs.names(named(name));
  }

  @GET
  @Path("revisions")
  public List<RevisionSummary> revisions(@PathParam("stack") String name) {
    return StackReport.history(existing(name));
  }

  @GET
  @Path("changes")
  public List<RevisionChanges> changes(@PathParam("stack") String name) {
    return RevisionDifference.of(existing(name), false);
  }

  @GET
  @Path("changes/details")
  public List<RevisionChanges> changesInDetail(@PathParam("stack") String name) {
    return RevisionDifference.of(existing(name), true);
  }

  @GET
  @Path("revisions/{revision}")
  public RevisionText revision(
      @PathParam("stack") String name, @PathParam("revision") String number) {
    if (!number.matches("\\d{1,10}")) {
      throw RejectedException.badParameter("a revision is a number, such as 3");
    }
    Stack stack = existing(name);
    return KeptInputs.text(stack, stack.revision(Long.parseLong(number)).orThrow());
  }

  @GET
  @Path("export")
  public Response export(
      @PathParam("stack") String name, @QueryParam("values") @DefaultValue("") String values) {
    Stack stack = existing(name);
    String yaml =
        loads.run(() -> StackFiles.export(stack, QueryFlag.lenient(values)), StacksResource::busy);
    return Response.ok(yaml.getBytes(StandardCharsets.UTF_8), "text/plain; charset=utf-8").build();
  }

  private Stack existing(String name) {
    return Stack.existing(proposals.read(), name).orThrow();
  }

  private Stack named(String name) {
    return Stack.named(proposals.read(), name).orThrow();
  }

  private Response withFiles(
      String name,
      DeployRequest request,
      BiFunction<Stack, DeployRequest, StackFiles> load,
      Function<StackFiles, Object> action) {
    return deploys.run(
        () -> {
          Stack stack = named(name);
          StackFiles files = loads.run(() -> load.apply(stack, request), StacksResource::busy);
          return answer(files, () -> action.apply(files));
        },
        StacksResource::busy);
  }

  private Response withValues(
      String name, ValuesRequest request, Function<ValueChange, Object> action) {
    return deploys.run(
        () -> {
          Stack stack = named(name);
          ValueChange change =
              loads.run(() -> ValueChange.load(writes, stack, request), StacksResource::busy);
          return change
              .files()
              .map(files -> answer(files, () -> action.apply(change)))
              .orElseGet(() -> Response.ok(action.apply(change)).build());
        },
        StacksResource::busy);
  }

  private static Response answer(StackFiles files, Supplier<Object> action) {
    try {
      return files
          .refusal()
          .map(refusal -> Response.status(400).entity(refusal))
          .orElseGet(() -> Response.ok(action.get()))
          .build();
    } catch (RejectedException refused) {
      return Response.status(400)
          .entity(files.refusal(refused.errors()).orElseThrow(() -> refused))
          .build();
    }
  }

  static <T> T busy() {
    throw RejectedException.unavailable(
        "the leader is busy with other stacks: try again in a moment");
  }
}
