package dev.waggle.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.stack.api.Exit;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutdatedImageTest {
  @Test
  void a_tag_that_was_not_looked_up_is_not_green_and_rolls_nothing_back(@TempDir Path home)
      throws IOException {
    Session user = new Session(home);
    String notes = "'Notes':[{'Level':'warning','Text':'no digest','Doubt':true}]";
    user.answer("deploy", Session.json(200, "{'Changed':true,'Revision':2," + notes + "}"));

    assertThat(user.type("deploy --rollback-on-failure")).isEqualTo(Exit.UNKNOWN);
    assertThat(user.err).contains("may be outdated");
    assertThat(user.requests).noneMatch(request -> request.contains("rollback"));

    user.answer(
        "plan", Session.json(200, "{'Stack':{'Stack':'shop','Dialect':'compose'," + notes + "}}"));
    assertThat(user.type("plan --exit-code")).isEqualTo(Exit.UNKNOWN);
    assertThat(user.type("plan")).isZero();
  }
}
