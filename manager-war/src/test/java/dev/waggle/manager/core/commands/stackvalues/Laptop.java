package dev.waggle.manager.core.commands.stackvalues;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.adapter.rest.stack.StackWrites;
import dev.waggle.manager.adapter.rest.stack.StacksResource;
import dev.waggle.manager.adapter.rest.stack.ValueChange;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.commands.stackkey.ShopKey;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.StackDeployed;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.ValuePlan;
import dev.waggle.model.values.ValueRecord;
import dev.waggle.model.values.ValuesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A checkout of the stack {@code shop}, and who deploys from it through the leader's resource. */
final class Laptop {
  final Map<String, String> files = new TreeMap<>();
  final Map<String, String> shell = new TreeMap<>();
  final List<String> committed = new ArrayList<>();
  Optional<ValueRecord> record = Optional.empty();
  boolean isJob;
  boolean isConsole;

  /** As if each first answer were lost. */
  boolean sendsTwice;

  /** The notes of the last request, or its refusal. */
  String said = "";

  Optional<ValuePlan> planned = Optional.empty();

  private final Shop shop;
  final StacksResource stacks;
  private final StackWrites writes;

  /**
   * @param who an administrator, or "" for the stack's key
   */
  Laptop(ShopKey swarm, String who, String yaml) {
    shop = swarm.shop;
    writes = swarm.writesOf(who);
    stacks =
        new StacksResource(
            writes.proposals(),
            writes.forecaster(),
            writes.engine(),
            writes.disks(),
            writes.images(),
            writes.sites());
    files.put("compose.yaml", yaml);
  }

  Laptop with(String path, String text) {
    files.put(path, text);
    return this;
  }

  Laptop edit(String path, String from, String to) {
    assertThat(files.get(path)).contains(from);
    return with(path, files.get(path).replace(from, to));
  }

  /** Returns whether it was accepted. The shell's variables last for one command. */
  boolean deploy(UnaryOperator<DeployRequest> options) {
    Map<String, Payload> sent = new TreeMap<>();
    files.forEach((path, text) -> sent.put(path, Shop.bytes(text)));
    DeployRequest request =
        options.apply(
            DeployRequest.of(KeptSource.NONE.source().withFiles(sent).withVariables(shell))
                .withCheckout(
                    isConsole
                        ? Optional.empty()
                        : Optional.of(new Checkout(record, committed, isJob, ""))));
    shell.clear();
    return write(
        () -> writes.plan(load(request)), check -> writes.deploy(load(request.withCheck(check))));
  }

  private StackFiles load(DeployRequest request) {
    return accepted(
        writes.load(shop.stack(), EngineJson.api().fromJson(json(request), DeployRequest.class)));
  }

  private ValueChange load(ValuesRequest request) {
    ValueChange change =
        ValueChange.load(
            writes, shop.stack(), EngineJson.api().fromJson(json(request), ValuesRequest.class));
    change.files().ifPresent(Laptop::accepted);
    return change;
  }

  private static StackFiles accepted(StackFiles files) {
    if (files.refusal().isPresent()) {
      throw RejectedException.badParameter(files.refusal().toString());
    }
    return files;
  }

  boolean deploy() {
    return deploy(request -> request);
  }

  /** Deploys, and waits until that has worked. */
  void release() {
    assertThat(deploy()).as(said).isTrue();
    shop.converge();
  }

  boolean set(Assignment... orders) {
    ValuesRequest request = ValuesRequest.of(List.of(orders));
    return write(() -> load(request).plan(), check -> load(request.withCheck(check)).write());
  }

  boolean order(Assignment.Verb verb, String name) {
    return set(new Assignment(name, verb, Optional.empty()));
  }

  boolean rollBack(Optional<Long> to, Optional<Long> from) {
    RollbackRequest request = new RollbackRequest(to, from, Optional.empty(), "");
    return write(
        () -> stacks.planRollback("shop", json(request)),
        check -> stacks.rollback("shop", json(request.withCheck(check))));
  }

  private boolean write(
      Supplier<StacksResource.PlannedStack> plan, Function<Optional<String>, StackDeployed> write) {
    ClusterState before = shop.world.state();
    try {
      StackPlan answer = plan.get().stack();
      said = EngineJson.api().toJson(answer);
      planned = answer.values();
      StackDeployed done = write.apply(Optional.of(answer.check()));
      if (sendsTwice) {
        before = shop.world.state();
        assertThat(write.apply(Optional.of(answer.check())).changed()).isEqualTo(done.changed());
      }
      record = done.record().or(() -> record);
      return true;
    } catch (RejectedException refused) {
      said = refused.getMessage();
    }
    assertThat(shop.world.state().snapshot())
        .as("a refusal changes nothing")
        .isEqualTo(before.snapshot());
    return false;
  }

  private static byte[] json(Object body) {
    return EngineJson.api().toJsonBytes(body);
  }
}
