package dev.waggle.manager.core.commands.stackkey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.stack.RunsResource;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.adapter.rest.stack.StackWrites;
import dev.waggle.manager.adapter.rest.stack.StacksResource;
import dev.waggle.manager.app.manager.RequestProposals;
import dev.waggle.manager.core.commands.stack.Checkout;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.reading.forecast.Forecaster;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.model.meta.Actor;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The key {@code ci} of the stack {@code shop}, at the leader's resources. */
public final class ShopKey implements RequestProposals.Manager {
  static final StackKey KEY = new StackKey("shop", "client ci");

  final Checkout checkout = new Checkout();
  public final Shop shop = checkout.shop;
  final Proposals proposals =
      new RequestProposals(
          this,
          new RequestProposals.Facts(
              Optional.empty(),
              // The person must change nothing of what the key may do.
              Optional.of(Actor.withPerson(KEY.actor(), "anna")),
              Optional.empty(),
              Optional.of(KEY),
              false),
          _ -> {});
  final RunsResource runs = new RunsResource(proposals, shop.disks);
  private final Forecaster forecaster =
      standIn(Forecaster.class, (_, _, arguments) -> dryRun((Command<?>) arguments[0]));
  private final SiteSource sites = standIn(SiteSource.class, (_, _, _) -> null);
  private final StackWrites writes =
      new StackWrites(proposals, forecaster, shop.registry, shop.disks, shop.layers, sites);
  public final StacksResource stacks =
      new StacksResource(proposals, forecaster, shop.registry, shop.disks, shop.layers, sites);

  /** The writes of an administrator, or with "" those of the key. */
  public StackWrites writesOf(String administrator) {
    RequestProposals.Facts facts =
        new RequestProposals.Facts(
            Optional.empty(),
            Optional.of(administrator),
            Optional.empty(),
            Optional.empty(),
            false);
    return administrator.isEmpty()
        ? writes
        : new StackWrites(
            new RequestProposals(this, facts, _ -> {}),
            forecaster,
            shop.registry,
            shop.disks,
            shop.layers,
            sites);
  }

  private static <T> T standIn(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private Object dryRun(Command<?> command) {
    command.decide(new Draft(read()), shop.world.now()).orThrow();
    return null;
  }

  void asAdministrator(String stack, String yaml) {
    shop.submit(shop.command(stack, request(yaml)));
    shop.disks.settle(shop.world);
  }

  DeployRequest request(String yaml) {
    return shop.request(yaml).withDirectory(Optional.of("/srv/shop"));
  }

  /** Returns the refusal, or "". The plan must say the same. */
  String deploy(DeployRequest request) {
    String planned = refusal(() -> writes.plan(load(request)));
    String refusal = refusal(() -> writes.deploy(load(request)));
    assertThat(planned).isEqualTo(refusal);
    return refusal;
  }

  String deployAsAdministrator(DeployRequest request) {
    StackWrites root =
        new StackWrites(this, forecaster, shop.registry, shop.disks, shop.layers, sites);
    return refusal(() -> root.deploy(root.load(shop.stack(), request)));
  }

  String deploy(String yaml) {
    return deploy(request(yaml));
  }

  String runFile(String yaml, String service) {
    FileRunRequest run = new FileRunRequest(runName(service), run(service), request(yaml));
    return refusal(() -> writes.run(load(run.project()), run));
  }

  private StackFiles load(DeployRequest request) {
    StackFiles files = writes.load(shop.stack(), request);
    assertThat(files.refusal()).isEmpty();
    return files;
  }

  static String runName(String service) {
    return service + "-run-0123abcd";
  }

  static RunRequest run(String service) {
    return RunRequestBuilder.builder()
        .service(service)
        .command(List.of("sh"))
        .entrypoint(List.of())
        .env(List.of())
        .build();
  }

  /** Returns the refusal, or "". A refused request must have changed nothing. */
  public String refusal(Supplier<?> request) {
    ClusterState before = read();
    String why = "";
    try {
      assertThat(request.get()).isNotNull();
    } catch (RejectedException refused) {
      why = refused.getMessage();
    }
    if (why.isEmpty()) {
      shop.disks.settle(shop.world);
    } else {
      assertThat(read().snapshot()).isEqualTo(before.snapshot());
    }
    return why;
  }

  public static byte[] json(Object body) {
    return EngineJson.api().toJsonBytes(body);
  }

  @Override
  public <R> R submit(Command<R> command, Optional<ForwardedRequest> forwarded) {
    return submit(command);
  }

  @Override
  public <R> R submit(Command<R> command) {
    List<R> result = new ArrayList<>();
    shop.world.change(draft -> result.add(command.decide(draft, shop.world.now()).orThrow()));
    return result.getFirst();
  }

  @Override
  public ClusterState read() {
    return shop.world.state();
  }

  @Override
  public ClusterState stale() {
    return read();
  }
}
