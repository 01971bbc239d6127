package dev.waggle.manager.core.commands.data.deploy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.container.ContainerSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The official images of databases read their passwords only when they create the data. */
record DatabasePasswords(Stack before, Stack after, DataScan dataScan) {
  private record Database(String directory, String command, List<String> variables) {}

  private static final List<Database> DATABASES =
      List.of(
          new Database("/var/lib/postgresql", "\\password", List.of("POSTGRES_PASSWORD")),
          new Database(
              "/var/lib/mysql",
              "ALTER USER",
              List.of(
                  "MYSQL_PASSWORD",
                  "MYSQL_ROOT_PASSWORD",
                  "MARIADB_PASSWORD",
                  "MARIADB_ROOT_PASSWORD")));

  /** A new password parts the clients from the data, unless the database has it already. */
  List<DataLoss.Loss> losses() {
    List<DataLoss.Loss> losses = new ArrayList<>();
    for (Service service : after.services()) {
      ContainerSpec next = container(service);
      ContainerSpec old = container(before.service(service.name()).orElse(service));
      for (Database database : DATABASES) {
        List<LocalData> kept = data(service.name(), old, database);
        if (data(service.name(), next, database).stream()
            .anyMatch(data -> kept.contains(data) && dataScan.mayHaveFiles(before.state(), data))) {
          database.variables().stream()
              .filter(name -> differ(password(before, old, name), password(after, next, name)))
              .forEach(name -> losses.add(loss(service, name, database)));
        }
      }
    }
    return losses;
  }

  private static DataLoss.Loss loss(Service service, String variable, Database database) {
    return new DataLoss.Loss(
        service.name(),
        service.name() + ":password",
        "it gets another %s, but its database keeps the password that it has. If the two differ, clients are locked out"
            .formatted(variable),
        "Keep the old one, or first change it in the database, with %s: see guides/stacks.md in the manual"
            .formatted(database.command()));
  }

  private static ContainerSpec container(Service service) {
    return service.spec().taskTemplateOrEmpty().containerOrEmpty();
  }

  private List<LocalData> data(String service, ContainerSpec container, Database database) {
    return container.mountsOrEmpty().stream()
        .filter(mount -> mount.target().orElse("").startsWith(database.directory()))
        .flatMap(mount ->
            DataUse.location(after.service(service).orElseThrow().spec(), mount, 1).stream())
        .map(LocalData::named)
        .toList();
  }

  private static boolean differ(Optional<String> old, Optional<String> next) {
    return old.isPresent() && next.isPresent() && !old.equals(next);
  }

  private static Optional<String> password(Stack stack, ContainerSpec container, String name) {
    return container
        .variable(name)
        .or(() -> container.variable(name + "_FILE").flatMap(path -> read(stack, container, path)))
        .map(String::stripTrailing);
  }

  private static Optional<String> read(Stack stack, ContainerSpec container, String path) {
    return container
        .secretAt(path)
        .flatMap(used -> used.secretId().map(SecretId::new))
        .flatMap(id -> stack.state().secrets().get(id))
        .flatMap(secret -> secret.spec().data())
        .map(data -> new String(data.bytes(), ISO_8859_1));
  }
}
