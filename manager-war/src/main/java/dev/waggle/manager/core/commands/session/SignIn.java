package dev.waggle.manager.core.commands.session;

/**
 * A request to sign in with a login link.
 *
 * @param code what the link has after {@code #}
 * @param secure whether the page came over HTTPS; behind a proxy only the page knows that
 * @param loopback whether the page was loaded over plain HTTP from localhost
 */
public record SignIn(String code, boolean secure, boolean loopback) {
  @Override
  public String toString() {
    return "SignIn[***]";
  }
}
