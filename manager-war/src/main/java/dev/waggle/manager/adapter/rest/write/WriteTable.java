package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.adapter.rest.write.ServiceWrite.Pinning;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.payload.Replaced;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.Paths;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The routes allowed in {@link Requests}, each with the command that its resource uses. */
final class WriteTable {

  /**
   * One request of several.
   *
   * @param id the path's variable, decoded; empty if it has none
   */
  record Call(
      String id,
      Map<String, String> query,
      WriteInput input,
      Supplier<LogMembers> raft,
      Consumer<String> requireDriver,
      boolean administrator) {
    String parameter(String name) {
      return query.getOrDefault(name, "");
    }

    byte[] body() {
      return input.body().bytes();
    }
  }

  /**
   * One route.
   *
   * @param status that the route answers with
   * @param command builds a command that returns the id of the created object, or ""
   */
  record Row(String method, String path, int status, Function<Call, Command<String>> command) {

    /** Whether any role may plan this write, because its plan reveals no secrets or specs. */
    boolean anyRoleMayPlan() {
      return method.equals(DELETE)
          || path.equals(Paths.UPDATE_SERVICE)
          || path.equals(Paths.UPDATE_NODE);
    }

    /** Returns the path's raw id, or "" if the route has none. Empty if the path doesn't match. */
    Optional<String> idIn(String sentPath) {
      Matcher matcher = Pattern.compile(path.replace("{id}", "([^/]+)")).matcher(sentPath);
      return matcher.matches()
          ? Optional.of(matcher.groupCount() == 0 ? "" : matcher.group(1))
          : Optional.empty();
    }
  }

  private static final String POST = "POST";
  private static final String DELETE = "DELETE";
  private static final String VERSION = "version";

  static final List<Row> ROWS =
      List.of(
          creates(
              "/services/create",
              call -> ServiceWrite.create(call.input(), Pinning.NONE).command()),
          changes("/services/{id}/update", WriteTable::updateService),
          removes("/services/{id}", 200, call -> ServiceCommands.remove(call.id())),
          changes(
              "/nodes/{id}/update",
              call ->
                  NodeWrite.update(call.id(), call.parameter(VERSION), call.body(), call.raft())),
          removes("/nodes/{id}", 200, call -> NodeWrite.remove(call.id(), call.parameter("force"))),
          creates(
              "/secrets/create",
              call -> PayloadWrite.SECRETS.create(call.input(), call.requireDriver())),
          changes(
              "/secrets/{id}/update",
              call ->
                  PayloadWrite.SECRETS.update(
                      call.id(), call.parameter(VERSION), call.body(), call.requireDriver())),
          removes("/secrets/{id}", 204, call -> PayloadWrite.SECRETS.remove(call.id())),
          creates(
              "/configs/create",
              call -> PayloadWrite.CONFIGS.create(call.input(), call.requireDriver())),
          changes(
              "/configs/{id}/update",
              call ->
                  PayloadWrite.CONFIGS.update(
                      call.id(), call.parameter(VERSION), call.body(), call.requireDriver())),
          removes("/configs/{id}", 204, call -> PayloadWrite.CONFIGS.remove(call.id())),
          removes("/networks/{id}", 204, call -> removeNetwork(call.id())),
          changes(
              Paths.UPDATE_SERVICE,
              call -> WaggleWrites.updateService(call.id(), call.body(), call.administrator())),
          changes(Paths.UPDATE_NODE, call -> WaggleWrites.updateNode(call.id(), call.body())),
          replaces(
              Paths.REPLACE_SECRET, call -> WaggleWrites.replaceSecret(call.id(), call.body())),
          replaces(
              Paths.REPLACE_CONFIG, call -> WaggleWrites.replaceConfig(call.id(), call.body())));

  private WriteTable() {}

  private static Command<ServiceId> updateService(Call call) {
    ServiceWrite.Options options =
        new ServiceWrite.Options(
            call.parameter(VERSION),
            call.parameter("rollback"),
            call.parameter("registryAuthFrom"));
    return ServiceWrite.update(call.id(), options, call.input(), Pinning.NONE).command();
  }

  /** Resolves the reference here. For a single request, the gate does that. */
  private static Command<NetworkId> removeNetwork(String reference) {
    return (draft, context) ->
        References.network(draft.state(), reference)
            .then(network -> NetworkCommands.remove(network.key()).decide(draft, context));
  }

  private static Row creates(String path, Function<Call, Command<?>> command) {
    return new Row(POST, path, 201, call -> returningId(command.apply(call), Object::toString));
  }

  private static Row changes(String path, Function<Call, Command<?>> command) {
    return new Row(POST, path, 200, call -> returningId(command.apply(call), _ -> ""));
  }

  private static Row replaces(String path, Function<Call, Command<Replaced>> command) {
    return new Row(POST, path, 200, call -> returningId(command.apply(call), Replaced::id));
  }

  private static Row removes(String path, int status, Function<Call, Command<?>> command) {
    return new Row(DELETE, path, status, call -> returningId(command.apply(call), _ -> ""));
  }

  private static <R> Command<String> returningId(
      Command<R> command, Function<? super R, String> id) {
    return (draft, context) ->
        command.decide(draft, context).then(result -> Verdict.accepted(id.apply(result)));
  }
}
