package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabasePasswordsTest {
  private static final String FILE =
      """
      services:
        db: {image: db, environment: {%s}, secrets: [word], volumes: ["%s"]}
      volumes: {data: {}, other: {}}
      secrets: {word: {environment: DB_PASSWORD}}
      """;
  private static final String VARIABLE = "POSTGRES_PASSWORD: $DB_PASSWORD";
  private static final String SECRET = "POSTGRES_PASSWORD_FILE: /run/secrets/word";
  private static final String DATA = "data:/var/lib/postgresql";

  private final Checkout checkout = new Checkout();

  private List<String> deploy(String file, String password) {
    checkout.files.put("compose.yaml", file);
    checkout.variables.put("DB_PASSWORD", password);
    List<String> lines = checkout.deploy("shop");
    assertThat(lines).noneMatch(line -> line.contains(password));
    checkout.shop.disks.fill("shop_data", checkout.world.nodesOf("shop_db").getFirst());
    return lines.stream().filter(line -> line.startsWith("refused")).toList();
  }

  @Test
  void the_single_database_takes_another_password_only_with_consent() throws IOException {
    String file = Files.readString(Path.of("../examples/postgres/single.yaml"));
    assertThat(deploy(file, "word-1")).isEmpty();
    assertThat(deploy(file.replace("-alpine", "-trixie"), "word-1")).isEmpty();
    assertThat(deploy(file, "word-2"))
        .singleElement()
        .asString()
        .contains("gets another POSTGRES_PASSWORD,", "\\password")
        .endsWith("--use-data shop_db:password");
    checkout.shop.deploy(
        checkout.request("shop").withUseData(Optional.of(List.of("shop_db:password"))));
    assertThat(deploy(file, "word-2")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "POSTGRES_PASSWORD, /var/lib/postgresql/data, \\password",
    "MYSQL_ROOT_PASSWORD, /var/lib/mysql, ALTER USER",
    "MARIADB_PASSWORD, /var/lib/mysql, ALTER USER"
  })
  void a_variable_counts_too(String name, String target, String advice) {
    String file = FILE.formatted(name + ": $DB_PASSWORD", "data:" + target);
    deploy(file, "word-1");
    assertThat(deploy(file, "word-2")).singleElement().asString().contains(name, advice);
  }

  @Test
  void the_same_password_may_move_into_a_secret() {
    deploy(FILE.formatted(VARIABLE, DATA), "word-1");
    assertThat(deploy(FILE.formatted(SECRET, DATA), "word-1\n")).isEmpty();
  }

  @Test
  void a_new_volume_takes_the_new_password() {
    deploy(FILE.formatted(SECRET, DATA), "word-1");
    assertThat(deploy(FILE.formatted(SECRET, "other:/var/lib/postgresql"), "word-2"))
        .singleElement()
        .asString()
        .endsWith("--use-data shop_data");
  }

  @Test
  void a_client_is_no_database() {
    String file = FILE.formatted(SECRET, "data:/uploads");
    deploy(file, "word-1");
    assertThat(deploy(file, "word-2")).isEmpty();
  }
}
