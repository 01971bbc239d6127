package dev.waggle.dist;

import dev.waggle.cli.Help;
import dev.waggle.cli.Waggle;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The completion for bash and zsh. picocli's own script lacks {@code --name=value}, and cannot be
 * autoloaded by zsh.
 */
final class Completion {
  /** Takes the words before the cursor, and sets {@code offer} to words, FILE or DIR. */
  private static final String SHARED =
      """
      # Completion for waggle(1), generated from its commands.
      _waggle_table() {
        case $1 in
      %s    *) return 1 ;;
        esac
      }
      _waggle_offer() {
        local topic=waggle word
        for word in "$@"; do
          if _waggle_table "$topic $word"; then topic="$topic $word"; fi
        done
        _waggle_table "$topic:$last" || { [[ $current == -* ]] && _waggle_table "$topic:-"; } || _waggle_table "$topic"
      }
      """;

  private static final String BASH =
      """
      _waggle() {
        local offer word kind current=${COMP_WORDS[COMP_CWORD]} last=${COMP_WORDS[COMP_CWORD - 1]}
        # Bash splits --name=value into three words.
        if [[ $current == = ]]; then current=""; elif [[ $last == = ]]; then last=${COMP_WORDS[COMP_CWORD - 2]}; fi
        _waggle_offer "${COMP_WORDS[@]:1:COMP_CWORD-1}"
        case $offer in DIR) kind=(-d) ;; FILE) kind=(-f) ;; *) kind=(-W "$offer") ;; esac
        if [[ ${kind[0]} != -W ]]; then compopt -o filenames 2>/dev/null; fi
        COMPREPLY=()
        while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen "${kind[@]}" -- "$current")
        if [[ ${COMPREPLY[0]:-} == *= ]]; then compopt -o nospace 2>/dev/null; fi
      }
      complete -F _waggle waggle
      """;

  private static final String ZSH =
      """
      local offer current=$PREFIX last=$words[CURRENT-1]
      if compset -P 1 '*='; then last=${current%%=*}; fi
      _waggle_offer "${(@)words[2,CURRENT-1]}"
      case $offer in DIR) _files -/ ;; FILE) _files ;; *=) compadd -S '' -- $=offer ;; *) compadd -- $=offer ;; esac
      """;

  /** What may follow a command, and what may follow {@code command:option}. */
  private final Map<String, String> offers = new TreeMap<>(Map.of("waggle", "help"));

  private Completion() {
    for (String topic : Help.topics().stream().skip(1).toList()) {
      for (String typed : List.of("waggle " + topic, "waggle help " + topic)) {
        int space = typed.lastIndexOf(' ');
        offer(typed.substring(0, space), typed.substring(space + 1));
        offer(typed, "");
      }
    }
    for (String name : Waggle.commandsIn("")) {
      Waggle.model(name).args().forEach(argument -> add("waggle " + name, argument));
    }
  }

  static String bash() {
    return new Completion().shared() + BASH;
  }

  static String zsh() {
    return "#compdef waggle\n" + new Completion().shared() + ZSH;
  }

  private void add(String command, ArgSpec argument) {
    String label = argument.paramLabel().replace("ID|", "");
    String values = label.matches("FILE|DIR|[a-z0-9|]+") ? label.replace('|', ' ') : "";
    if (argument instanceof OptionSpec option) {
      for (String name : option.names()) {
        offer(command + ":-", option.hidden() ? "" : name);
        if (option.arity().max() > 0) {
          offer(command + ":" + name, values);
        }
      }
    } else if (argument.completionCandidates() == null) {
      offer(command, values);
    } else {
      for (String example : argument.completionCandidates()) {
        String setting = example.split("=", 2)[0];
        offer(command, setting + "=");
        offer(command + ":" + setting, example.endsWith("=on") ? "on off" : "");
      }
    }
  }

  private void offer(String after, String words) {
    offers.merge(after, words, (some, more) -> (some + " " + more).strip());
  }

  private String shared() {
    StringBuilder rows = new StringBuilder();
    offers.forEach(
        (after, words) -> rows.append("    '%s') offer='%s' ;;\n".formatted(after, words)));
    return SHARED.formatted(rows);
  }
}
