package dev.waggle.model.stack;

import java.util.List;
import java.util.Optional;

/**
 * The request and the answer of {@code stop}, {@code start} and {@code restart}.
 *
 * @param services full names. A request without any means the whole stack
 * @param useData the consents to lose what tasks have written, such as {@code shop_web:files}
 * @param checkFilesOf the services that may need that consent, if not the same. So a stop in
 *     several requests is refused at its first
 */
public record ServiceNames(
    List<String> services, Optional<List<String>> useData, Optional<List<String>> checkFilesOf) {
  public ServiceNames(List<String> services) {
    this(services, Optional.empty(), Optional.empty());
  }
}
