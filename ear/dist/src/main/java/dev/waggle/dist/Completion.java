package dev.waggle.dist;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The completion for bash: tables from {@code waggle help}, and the function that reads them. */
final class Completion {
  private static final String SCRIPT =
      """
      # bash completion for waggle(1), generated from its help.
      _waggle() {
        local -A next=(
      %s  ) form=(
      %s  )
        local command=waggle word current=${COMP_WORDS[COMP_CWORD]} last=${COMP_WORDS[COMP_CWORD - 1]}
        # Bash splits --name=value into three words.
        if [[ $current == = ]]; then current=""; elif [[ $last == = ]]; then last=${COMP_WORDS[COMP_CWORD - 2]}; fi
        for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
          if [[ -n ${next[$command $word]+known} ]]; then command+=" $word"; fi
        done
        local wanted=${form[${last:-none}]:-} kind=(-W "${next[$command]}")
        if [[ -z $wanted && $current != -* ]]; then wanted=${form[$command]:-}; fi
        case $wanted in
          "") ;;
          DIR) kind=(-d) ;;
          *FILE) kind=(-f) ;;
          *"|"*) kind=(-W "${wanted//|/ }") ;;
          *) kind=(-W "") ;;
        esac
        if [[ ${kind[0]} != -W ]]; then compopt -o filenames 2>/dev/null; fi
        mapfile -t COMPREPLY < <(compgen "${kind[@]}" -- "$current")
        if [[ ${COMPREPLY[0]:-} == *= ]]; then compopt -o nospace 2>/dev/null; fi
      }
      complete -F _waggle waggle
      """;

  /** Such as {@code [cleanup=on|off]}. */
  private static final Pattern SETTING = Pattern.compile("\\[([a-z][a-z0-9-]*)=([^]]+)]");

  private Completion() {}

  static String of(Help help) {
    Map<String, Set<String>> next = new LinkedHashMap<>();
    Map<String, Set<String>> forms = new LinkedHashMap<>();
    for (Help.Row row : help.commands()) {
      String command = "waggle";
      for (String word : row.words()) {
        at(next, command).add(word);
        command += " " + word;
      }
      at(next, command).addAll(help.optionsOf(row));
      if (row.term().startsWith(command + " FILE")) {
        at(forms, command).add("FILE");
      }
      Matcher setting = SETTING.matcher(row.term());
      while (setting.find()) {
        at(next, command).add(setting.group(1) + "=");
        at(forms, setting.group(1)).add(setting.group(2));
      }
      help.optionsOf(row).forEach(option -> at(forms, option).add(help.formOf(option)));
    }
    return SCRIPT.formatted(table(next), table(forms));
  }

  private static Set<String> at(Map<String, Set<String>> table, String key) {
    return table.computeIfAbsent(key, any -> new LinkedHashSet<>());
  }

  private static String table(Map<String, Set<String>> table) {
    return table.entrySet().stream()
        .map(row -> "    ['%s']='%s'\n".formatted(row.getKey(), String.join(" ", row.getValue())))
        .collect(Collectors.joining());
  }
}
