package dev.waggle.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Tests a stack's lifecycle, with a password in each place where people put one. */
abstract class StackScenes {
  /** The prefix of each password, plain and in base64. */
  private static final String[] PLANTED = {"swordfish", "c3dvcmRmaXNo"};

  private static final String MARKUP = "<img src=x><b>new</b>";

  private static final String FIRST =
      """
      services:
        web:
          image: blog:1
          command: sh -c 'echo "it has $${#FROM_FILE} letters"; exec sleep 3600'
          environment:
            PLAIN: swordfish-plain
      """;

  /** The process runtime does not support secrets, so db has no task. */
  private static final String SECOND =
      FIRST
          + """
                FROM_FILE: ${FROM_FILE}
                TOKEN: ${TOKEN:?}
                MAIL: ${MAIL:-none}
            db:
              image: db:1
              scale: 0
              secrets: [key]
              volumes: [rows:/data]
          volumes:
            rows:
          secrets:
            key: {file: ./keys/db.txt}
          """;

  private final Shop shop;
  private final Browser browser;

  StackScenes(Shop shop) {
    this.shop = shop;
    this.browser = shop.browser;
  }

  @Test
  void a_stack_is_pasted_edited_and_rolled_back_and_no_password_gets_out(@TempDir Path dir)
      throws IOException {
    signIn("anna", "administrator");
    pasteAndRun();
    mendAndDeploy(dir);
    shop.scale("blog_web", 2);
    String administrator = browser.address();
    try {
      lookAsViewer();
    } finally {
      browser.open(administrator);
    }
    planWithKeptValues();
    changeValues();

    browser.click("Roll back to revision 1");
    browser.shows(".changes li:has(> [aria-label=remove])", "blog_db");
    confirm();
    browser.clickAt("h1"); // rows under the pointer stay as they are
    browser.shows("#revisions", "Rolled back to 1");
    assertThat(shop.spec("blog_web").toString()).doesNotContain("TOKEN");
    browser.click("Logs of revision 1");
    browser.shows(".log-text", "it has 0 letters");
    assertThat(browser.text(".log-text")).doesNotContain("13 letters");
    shop.remove("blog_web");

    browser.click("Stacks");
    browser.click("shop");
    browser.click("Edit");
    browser.shows("main", "no stored text");
    assertThat(source()).contains("web:");
    assertThat(shop.swarm.logs()).isNotBlank().doesNotContain(PLANTED);
  }

  private void pasteAndRun() {
    browser.click("Stacks");
    browser.click("New stack");
    browser.shows("[name=Name]:focus");
    browser.press("blog", Keys.TAB);
    browser.paste(FIRST);
    browser.click("Plan");
    browser.shows(".changes li:has(> [aria-label=create])", "service blog_web");
    confirm();
    shop.awaitRunning("blog_web", 1);
    assertThat(browser.clicks()).isEqualTo(4);
  }

  private void mendAndDeploy(Path dir) throws IOException {
    String broken = "      BROKEN: swordfish: line";
    browser.click("Edit");
    browser.clickAt("#source");
    browser.paste(FIRST + broken);
    browser.click("Plan");
    browser.click("compose.yaml:7");
    assertThat(browser.run("return String(getSelection())")).isEqualTo(broken);
    assertThat(browser.text("#notes")).doesNotContain(PLANTED);
    assertThat(source()).isEqualTo(FIRST + broken);

    browser.paste(SECOND);
    browser.click("Plan");
    browser.shows("#variables", "TOKEN", "missing");
    browser.click("TOKEN");
    browser.paste("swordfish-typed");
    String env = "FROM_FILE=swordfish-env\nMAIL=on\nSPARE=1";
    browser.upload("#upload", Files.writeString(dir.resolve(".env"), env));
    browser.shows("[for=source]", ".env");
    browser.click("Plan");
    browser.shows("#files", "keys/db.txt", "missing");
    browser.lacks("dialog");
    assertThat(browser.text("#notes")).doesNotContain(PLANTED);
    browser.assertAccessible("stack-editor");
    browser.upload("#upload", Files.writeString(dir.resolve("db.txt"), "swordfish-secret"));
    browser.lacks("#files .bad");
    browser.fill("Message", MARKUP);
    browser.click("Plan");
    browser.shows("#plan", "secret blog_key", "Env.TOKEN");
    browser.shows("#plan-data", "blog_rows: ");
    browser.shows("#plan-values", "Added from .env: FROM_FILE, MAIL", "any service: .env:SPARE");
    browser.assertAccessible("stack-plan");
    confirm();
    browser.shows("#revisions", MARKUP, "blog_key", "Env.TOKEN");
    assertThat(shop.spec("blog_web").toString()).contains("swordfish-env", "swordfish-typed");
  }

  private void lookAsViewer() {
    signIn("vera", "viewer");
    browser.click("Stacks");
    browser.click("blog");
    browser.shows("#drift", "blog_web", "Replicas");
    browser.shows("#revisions", "anna", "blog_web");
    assertThat(browser.count("main :is(button:not(.resort), img, b)")).isZero();
    browser.assertAccessible("stack");
    for (String path :
        List.of(
            "stacks/blog/status",
            "stacks/blog/revisions",
            "stacks/blog/changes",
            "history",
            "view/overview",
            "view/stacks",
            "view/secrets",
            "view/services/blog_web",
            "services/blog_web/explain")) {
      assertThat(answer(path)).as(path).startsWith("200").doesNotContain(PLANTED);
    }
    assertThat(answer("stacks/blog/revisions/2")).startsWith("403");
    assertThat(answer("stacks/blog/changes/details")).startsWith("403");
    assertThat(answer("stacks/blog/export")).startsWith("403");
    assertThat(answer("services/blog_web/compose")).startsWith("403");
  }

  private void planWithKeptValues() {
    browser.click("Edit");
    browser.shows(".inputs", "keys/db.txt", "TOKEN", "kept");
    assertThat(source()).isEqualTo(SECOND);
    browser.click("Plan");
    browser.shows("#plan", "Replicas");
    assertThat(browser.text(".changes")).doesNotContain("Env", "blog_key");
    browser.click("Close");
    browser.click("Cancel");
  }

  /** The second change brings back the value that the first has replaced. */
  private void changeValues() {
    browser.click("Edit");
    browser.click(".env");
    browser.shows("#kept-lines", "FROM_FILE, MAIL, SPARE, TOKEN");
    browser.paste("MAIL=queue");
    browser.assertAccessible("stack-editor-values");
    browser.click("Plan");
    browser.shows("#plan-values", "Changed from .env: MAIL", "Kept: FROM_FILE, TOKEN, keys/db.txt");
    browser.assertAccessible("stack-plan-values");
    confirm();
    assertThat(shop.spec("blog_web").toString()).contains("MAIL=queue", "swordfish-env");

    browser.click("Edit");
    browser.clickAt("#variable-MAIL");
    browser.paste("on");
    browser.click("Remove SPARE");
    browser.clickAt("#confirm");
    browser.lacks("dialog");
    browser.click("Plan");
    browser.shows("#plan-values", "Changed", "MAIL", "Removed", "SPARE");
    confirm();
    assertThat(shop.spec("blog_web").toString()).contains("MAIL=on", "swordfish-env");
    assertThat(answer("stacks/blog/values")).contains("MAIL").doesNotContain("SPARE");
  }

  /** Gets the link from the API, because {@code waggle console} would start a JVM. */
  private void signIn(String name, String role) {
    String grant = "{\"Name\":\"%s\",\"Role\":\"%s\"}".formatted(name, role);
    browser.open(shop.swarm.send("POST", "/waggle/v1/console/links", grant).path("Link").asText());
  }

  private void confirm() {
    browser.shows("#plan");
    assertThat(browser.text("dialog")).doesNotContain(PLANTED);
    browser.clickAt("#confirm:not([aria-disabled=true])");
    browser.lacks("dialog");
  }

  private String source() {
    return String.valueOf(browser.run("return document.querySelector('#source').value"));
  }

  /** Returns the status and body of a GET in the browser's session. */
  private String answer(String path) {
    return String.valueOf(
        browser.run(
            """
            return fetch(arguments[0], {headers: {'X-Waggle-Key': localStorage['waggle.key']}})
              .then(async (answer) => answer.status + await answer.text())\
            """,
            "/waggle/v1/" + path));
  }
}
