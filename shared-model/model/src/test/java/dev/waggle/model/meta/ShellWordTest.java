package dev.waggle.model.meta;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShellWordTest {
  @Test
  void only_the_listed_punctuation_stays_bare() {
    assertThat(ShellWord.quoted("root@a-b:/c.d")).isEqualTo("root@a-b:/c.d");
    assertThat(ShellWord.quoted("a=b")).isEqualTo("'a=b'");
    assertThat(ShellWord.argument("a=b,c%d")).isEqualTo("a=b,c%d");
    assertThat(ShellWord.alwaysQuoted("a")).isEqualTo("'a'");
  }

  @Test
  void empty_texts_spaces_and_quotes_stay_one_word() {
    assertThat(ShellWord.argument("")).isEqualTo("''");
    assertThat(ShellWord.argument("it's $HOME")).isEqualTo("'it'\\''s $HOME'");
  }
}
