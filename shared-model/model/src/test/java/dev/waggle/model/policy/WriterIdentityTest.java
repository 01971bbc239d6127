package dev.waggle.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.image.StoredImageName;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriterIdentityTest {
  /** Reads "STACK SERVICE IMAGE TARGET COMMAND…". A digit as the image names a build. */
  private static WriterIdentity writer(String text) {
    List<String> words = List.of(text.split(" ", -1));
    String image =
        words.get(2).matches("\\d")
            ? new StoredImageName(words.get(0) + "_" + words.get(1), words.get(2).repeat(32))
                .toString()
            : words.get(2);
    return new WriterIdentity(
        words.get(0), words.get(1), image, words.subList(4, words.size()), words.get(3));
  }

  @ParameterizedTest
  @CsvSource({
    "live db pg:16 /d,    trial db pg:17 /e -c x,     true,  false",
    "live db 1 /d,        trial db 2 /e,              true,  false",
    "live db pg /d,       trial db pgvector /d,       true,  false",
    "live db pg /d,       live db pgvector /e,        true,  false",
    "live db pg:16 /d,    trial pg library/pg:17 /e,  true,  false",
    "live db 1 /d,        trial pg 1 /d,              true,  false",
    "live a waggle.invalid/keys/live/a:00000000000000000000000000000000 /d, live b waggle.invalid/a:11111111111111111111111111111111 /e, true, false",
    "live db 1 /d,        live pg 2 /d,               false, true",
    "live db pg /d,       live pg 2 /d,               false, true",
    "live db 1 /d,        live backup 2 /source,      false, false",
    "live db pg /d,       tools dump pg /d pg_dump,   false, false",
    "live web 1 /up,      tools resize 2 /up,         false, false",
    "live web nginx /up,  live proxy caddy /up,       false, false",
    "films app a /films,  loader app b /downloads,    false, false"
  })
  void duplicates(String one, String other, boolean duplicates, boolean renamed) {
    assertThat(writer(one).isDuplicateOf(writer(other)))
        .isEqualTo(writer(other).isDuplicateOf(writer(one)))
        .isEqualTo(duplicates);
    assertThat(writer(one).mayBeRenamed(writer(other)))
        .isEqualTo(writer(other).mayBeRenamed(writer(one)))
        .isEqualTo(renamed);
  }
}
