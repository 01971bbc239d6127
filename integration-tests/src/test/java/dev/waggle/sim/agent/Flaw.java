package dev.waggle.sim.agent;

import java.util.Arrays;

/** What is wrong with a release. Its image's tag says so, and registry and engine act on that. */
public enum Flaw {
  MISSING("-missing"),
  DENIED("-denied"),
  CRASH("-exit0"),
  LATE_CRASH("-exit20"),
  /** The image is fine, but comes with a constraint that no node meets. */
  NOWHERE("-nowhere"),
  /** A job that ends well, but late. */
  SLOW("-done45"),
  HUNG("-done9999"),
  NONE("");

  private final String word;

  Flaw(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  public static Flaw of(String image) {
    return Arrays.stream(values())
        .filter(flaw -> image.contains(flaw.word))
        .findFirst()
        .orElseThrow();
  }

  public boolean works() {
    return this == NONE || this == SLOW;
  }

  public boolean crashes() {
    return this == CRASH || this == LATE_CRASH;
  }
}
