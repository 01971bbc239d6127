package dev.waggle.model.object;

/** The tokens with which nodes join. {@code toString} hides both. */
public record JoinTokens(String worker, String manager) {

  @Override
  public String toString() {
    return "JoinTokens[***]";
  }
}
