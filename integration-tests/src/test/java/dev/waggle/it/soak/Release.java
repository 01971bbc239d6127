package dev.waggle.it.soak;

/**
 * The variables of the stack file, which every answer shows.
 *
 * @param build the application's image
 * @param token a secret of the application
 * @param page a part of the proxy's config
 */
record Release(int build, int token, int page) {
  String variables() {
    return "BUILD=%d TOKEN=%d PAGE=%d".formatted(build, token, page);
  }

  @Override
  public String toString() {
    return build + "/" + token + "/" + page;
  }
}
