package dev.waggle.manager.core.deciders.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.ImageReference;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Registry credentials, as a client sent them, and the spec whose image they were for. Tokens
 * expire, so a rollback uses the newest credentials that suit its image.
 */
public record RegistryLogin(ServiceSpec spec, Optional<String> auth) {
  private static final Pattern USER = Pattern.compile("(?i)\"username\"\\s*+:\\s*+\"([^\"]*+)");
  private static final Pattern SECRET =
      Pattern.compile("(?i)\"(?:password|auth|identitytoken|registrytoken)\"\\s*+:\\s*+\"[^\"]");

  /** Like {@link #forPrevious}, but uses the older credentials if the newest were refused. */
  static Optional<String> forPreviousAfter(Task failed, Service service) {
    boolean refused = failed.status().err().filter(RegistryLogin::isRefusal).isPresent();
    return previous(service)
        .filter(older -> refused && older.isLoggedIn())
        .flatMap(RegistryLogin::auth)
        .or(() -> forPrevious(service));
  }

  private static boolean isRefusal(String err) {
    MatchResult pull = FrozenText.PULL_FAILED.parse(err).orElse(null);
    return pull != null
        && FrozenText.NO_SUCH_IMAGE
            .parse(pull.group(1))
            .filter(
                image -> RegistryError.of(image.group(1), pull.group(2)) == RegistryError.DENIED)
            .isPresent();
  }

  /** The credentials for the service's previous spec; none without one. */
  public static Optional<String> forPrevious(Service service) {
    RegistryLogin current = current(service);
    return previous(service).flatMap(older -> older.renewedBy(current));
  }

  /** The credentials for the service's previous spec, if these came with the rollback request. */
  public Optional<String> forRollbackOf(Service service) {
    return new RegistryLogin(service.previousSpec().orElseThrow(), forPrevious(service))
        .renewedBy(this);
  }

  /**
   * The credentials for a spec that comes without any: the service's own, unless the image returns
   * to the registry of the previous spec. They do not follow it to a registry that they do not
   * name. Only a move drops them, because client libraries name Docker Hub by default.
   */
  public static Optional<String> forNext(Service service, ServiceSpec next) {
    RegistryLogin current = current(service);
    if (current.hasRegistryOf(next)) {
      return current.auth();
    }
    return previous(service)
        .filter(older -> older.isLoggedIn() && older.hasRegistryOf(next))
        .or(() -> current.namesOtherRegistry(next) ? Optional.empty() : Optional.of(current))
        .flatMap(RegistryLogin::auth);
  }

  /** Returns the service's credentials for that spec's registry, never those for another. */
  public static Optional<String> forRegistryOf(Service service, ServiceSpec next) {
    return Stream.concat(Stream.of(current(service)), previous(service).stream())
        .filter(login -> login.hasRegistryOf(next) && !login.namesOtherRegistry(next))
        .findFirst()
        .flatMap(RegistryLogin::auth);
  }

  /** The newest credentials that suit the image of one of the service's older tasks. */
  public static Optional<String> forRetained(Service service, RetainedSpec older) {
    return new RegistryLogin(
            service.spec().withTaskTemplate(older.taskTemplate()), older.registryAuth())
        .renewedBy(current(service));
  }

  private static RegistryLogin current(Service service) {
    return new RegistryLogin(service.spec(), service.bookkeeping().registryAuth());
  }

  private static Optional<RegistryLogin> previous(Service service) {
    return service
        .previousSpec()
        .map(spec -> new RegistryLogin(spec, service.bookkeeping().previousRegistryAuth()));
  }

  /**
   * The newer credentials if they suit this image, else these. A password must not go to another
   * registry, and another account may have no right to this repository.
   */
  private Optional<String> renewedBy(RegistryLogin newer) {
    boolean suits =
        repository(spec).equals(repository(newer.spec))
            || (hasRegistryOf(newer.spec) && (!isLoggedIn() || user().equals(newer.user())));
    return suits && newer.isLoggedIn() ? newer.auth : auth;
  }

  private boolean hasRegistryOf(ServiceSpec other) {
    return registry(spec).equals(registry(other));
  }

  private boolean namesOtherRegistry(ServiceSpec next) {
    return auth.filter(login -> RegistryAuth.isForOtherRegistry(login, repository(next)))
        .isPresent();
  }

  private static String registry(ServiceSpec spec) {
    return repository(spec).split("/", 2)[0];
  }

  private static String repository(ServiceSpec spec) {
    String image = spec.imageOrEmpty();
    return ImageReference.repository(image).orElse(image);
  }

  /** Whether credentials are present. A logged-out client sends an object without a secret. */
  private boolean isLoggedIn() {
    String json = decoded();
    return auth.filter(text -> !text.isBlank()).isPresent()
        && (!json.startsWith("{") || SECRET.matcher(json).find());
  }

  private Optional<String> user() {
    return USER.matcher(decoded()).results().findFirst().map(found -> found.group(1));
  }

  /** Decodes the credentials. Returns "" for invalid Base64, which is left to the engine. */
  private String decoded() {
    try {
      return new String(RegistryAuth.decode(auth.orElse("")), UTF_8);
    } catch (IllegalArgumentException _) {
      return "";
    }
  }

  @Override
  public String toString() {
    return "RegistryLogin[" + repository(spec) + "]";
  }
}
