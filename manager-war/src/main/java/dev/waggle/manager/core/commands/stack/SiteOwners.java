package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.site.RecipeProxy;
import dev.waggle.manager.core.rules.site.SiteClash;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Label;
import dev.waggle.model.site.Rule;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikKeys;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses a stack that would take another's site, or whose sites no proxy would serve or protect.
 */
record SiteOwners(Stack before, DesiredStack wanted) {
  private static final int MAX_SHOWN = 100;
  private static final int MAX_UNREADABLE = 20;

  void requireProxy() {
    if (wanted.target().isPresent() || RecipeProxy.of(before.state()).isPresent()) {
      return;
    }
    for (ServiceSpec spec : wanted.services()) {
      for (Site site : Site.of(spec)) {
        if (site.isDeclared()) {
          throw refusal(
              note(
                  site.service(),
                  TraefikLabels.ruleKey(site.router()),
                  "a site needs the HTTPS stack. " + RecipeProxy.SET_UP));
        }
      }
    }
  }

  /** Returns a warning for each pair of services that goes on sharing. */
  List<Note> check(Stack after) {
    List<SiteClash> clashes = clashes(after);
    Map<List<?>, Boolean> brokenBefore = new HashMap<>();
    if (!clashes.isEmpty()) {
      clashes(before)
          .forEach(old -> brokenBefore.merge(key(old), old.breaks(), Boolean::logicalOr));
    }
    Map<List<String>, Note> warnings = new LinkedHashMap<>();
    for (SiteClash clash : clashes) {
      Note note = note(clash.service().name(), clash.label(), clash.text());
      Boolean wasBroken = brokenBefore.get(key(clash));
      boolean isNew = wasBroken == null || (clash.breaks() && !wasBroken);
      if (isNew && !clash.isAllowed()) {
        refuse(clash, note);
      }
      List<String> pair = List.of(clash.service().name(), clash.owner().name());
      if (!clash.isIntended()) {
        warnings.putIfAbsent(pair, note.asAdvice());
      } else if (isNew) {
        // A copy of a file that has the label, as for a rehearsal, has it too.
        String text =
            "it begins to share requests with %s, because of the label %s"
                .formatted(clash.owner().name(), Label.SITE_SHARED.key());
        warnings.putIfAbsent(pair, note.withMessage(Note.Level.WARNING, text).asAdvice());
      }
    }
    return List.copyOf(warnings.values());
  }

  /** Refuses a new or changed protection without effect. A rollback may return to one. */
  void requireProtections(Stack after) {
    if (wanted.target().isPresent()) {
      return;
    }
    Optional<RecipeProxy> proxy = RecipeProxy.of(after.state());
    for (ServiceSpec spec : wanted.services()) {
      String name = spec.nameOrEmpty();
      Map<String, String> old =
          before.service(name).map(one -> inForce(one.spec())).orElse(Map.of());
      inForce(spec)
          .forEach((key, value) -> {
            if (value.equals(old.get(key)) || !TraefikKeys.protects(key, value)) {
              return;
            }
            // Only the key is judged for another proxy: in Traefik 2 the suffix @docker is right.
            boolean isOurs = proxy.isPresent() && proxy.get().servesAlone(spec);
            Optional<String> problem = TraefikKeys.problem(key, isOurs ? value : "");
            if (problem.isPresent()) {
              String text =
                  "the site would be unprotected, or have no route: correct this label, or remove it. ";
              throw refusal(note(name, key, text + Texts.capitalize(problem.get())));
            }
          });
    }
  }

  private static Map<String, String> inForce(ServiceSpec spec) {
    TraefikLabels labels = TraefikLabels.of(spec);
    return labels.isEnabled() ? labels.labels() : Map.of();
  }

  /** Such a rule makes no site, so no check would show that Traefik drops its router. */
  List<Note> unreadableRules(Stack after) {
    String text =
        "cannot read the rule of the router %s, so its site is not checked, and Traefik may drop it: write it like Host(`shop.example.com`), with backticks";
    List<Note> notes = new ArrayList<>();
    Optional<RecipeProxy> proxy = RecipeProxy.of(after.state());
    for (Service service : proxy.isEmpty() ? List.<Service>of() : after.services()) {
      TraefikLabels.of(service.spec())
          .rules()
          .forEach((router, rule) -> {
            if (!new Rule(rule).isReadable() && proxy.orElseThrow().serves(service.spec())) {
              String shown = text.formatted(Printable.line(Printable.cut(router, MAX_SHOWN)));
              notes.add(note(service.name(), TraefikLabels.ruleKey(router), shown).asAdvice());
            }
          });
    }
    return notes.stream().limit(MAX_UNREADABLE).toList();
  }

  /** Services of one file may share, and a rollback may return to what the stack once had. */
  private void refuse(SiteClash clash, Note note) {
    String owner = clash.owner().name();
    if (!before.owns(clash.owner().spec().labelsOrEmpty())) {
      throw refusal(note);
    }
    if (wanted.target().isPresent() || !isInFile(clash.service().name())) {
      return;
    }
    if (!isInFile(owner)) {
      String text =
          "service %s is not in this deploy, but has the same site or Traefik name: deploy with --prune, or remove that service"
              .formatted(owner);
      throw refusal(note.withMessage(Note.Level.WARNING, text));
    }
    if (clash.breaks()) {
      throw refusal(note);
    }
  }

  private boolean isInFile(String service) {
    return wanted.services().stream().anyMatch(spec -> spec.nameOrEmpty().equals(service));
  }

  private static List<?> key(SiteClash clash) {
    return List.of(clash.id(), clash.service().name(), clash.owner().name());
  }

  private static List<SiteClash> clashes(Stack stack) {
    return RecipeProxy.of(stack.state())
        .map(proxy -> SiteClash.of(proxy, stack.services()))
        .orElse(List.of());
  }

  private Note note(String service, String label, String text) {
    Note place = wanted.places().get(TraefikLabels.place(service, label));
    return place == null
        ? Note.warning("service " + service + ": " + text)
        : place.withMessage(Note.Level.WARNING, text);
  }

  private static RejectedException refusal(Note note) {
    return RejectedException.badParameter(note.format());
  }
}
