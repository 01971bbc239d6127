package dev.waggle.compose.tree;

import dev.waggle.compose.tree.Node.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Builds trees from the parser's events. The library's own loader has other types and no limits.
 */
public final class YamlReader {
  private static final String STANDARD = "tag:yaml.org,2002:";
  private static final Set<String> TAGS = Set.of("", "!", Node.RESET, Node.OVERRIDE);

  /** Advice by keywords of the parser's message, which is never shown: it quotes the file. */
  private static final String[][] ADVICE = {
    {"TAB", "indent with spaces, not with tabs"},
    {"escape", "in double quotes a backslash starts an escape; use single quotes"},
    {"quoted scalar", "close the quote"},
    {"flow", "close the bracket, put commas between its items, or quote the value"},
    {"simple key", "a key needs a colon and a space after it"},
    {"not allowed here", "check indentation and colons here and above; quote a value with ': '"},
    {"block", "check the indentation, and that nothing follows a closing quote"},
    {"", "check the indentation, and quote a value that starts with a special character"}
  };

  private final Map<Anchor, Node> anchors = new HashMap<>();
  private final String file;
  private final List<String> lines;
  private final Parser parser;
  private final Budget budget;
  private final Notes notes;
  private int line = 1;

  private YamlReader(String file, String text, Budget budget, Notes notes) {
    // With a smaller buffer, the time for a long value grows with the square of its length.
    LoadSettings settings = LoadSettings.builder().setBufferSize(text.length() + 1).build();
    this.parser = new ParserImpl(settings, new StreamReader(settings, YamlMasks.mask(text)));
    this.file = file;
    this.lines = text.lines().toList();
    this.budget = budget;
    this.notes = notes;
  }

  /** Returns the non-empty YAML documents of a text with LF line ends. */
  public static List<Node> read(String file, String text, Budget budget, Notes notes) {
    int line = 1;
    for (char c : text.toCharArray()) {
      line += c == '\n' ? 1 : 0;
      if (YamlMasks.isMask(c) || !(Character.isSurrogate(c) || StreamReader.isPrintable(c))) {
        throw new LoadException(Node.at(file, line), "has a control character; remove it");
      }
    }
    return new YamlReader(file, text, budget, notes).documents();
  }

  private List<Node> documents() {
    List<Node> documents = new ArrayList<>();
    try {
      while (parser.hasNext()) {
        if (parser.next().getEventId() == Event.ID.DocumentStart) {
          documents.add(node(0));
        }
      }
    } catch (MarkedYamlEngineException e) {
      String problem = e.getContext() + " " + e.getProblem();
      boolean unclosed = Stream.of("a quoted", "simple key", "flow").anyMatch(problem::contains);
      int lastRead = line;
      moveTo(unclosed ? e.getContextMark() : e.getProblemMark());
      throw PastedText.cause(file, lines, lastRead, line).orElseGet(() -> invalid(problem));
    } catch (YamlEngineException | IllegalArgumentException _) {
      throw invalid("");
    }
    documents.removeIf(Node::isNull);
    return documents;
  }

  private LoadException invalid(String problem) {
    var advice = Arrays.stream(ADVICE).filter(row -> problem.contains(row[0])).findFirst();
    return new LoadException(Node.at(file, line), "is not valid YAML: " + advice.orElseThrow()[1]);
  }

  private void moveTo(Optional<Mark> mark) {
    mark.ifPresent(place -> line = place.getLine() + 1);
  }

  private Node node(int depth) {
    NodeEvent event = (NodeEvent) parser.next();
    moveTo(event.getStartMark());
    if (event instanceof AliasEvent alias) {
      Node target = anchors.get(alias.getAlias());
      if (target == null) {
        throw new LoadException(
            Node.at(file, line),
            "the alias needs an anchor that ends above it; quote a text that starts with *");
      }
      return budget.copy(target, depth);
    }
    event.getAnchor().ifPresent(anchors::remove);
    Node node =
        event instanceof ScalarEvent scalar
            ? scalar(scalar)
            : collection((CollectionStartEvent) event, depth);
    budget.spend(node, 1, 0);
    if (event instanceof ScalarEvent text && text.isPlain()) {
      PastedText.checkText(node, lines);
    }
    if (!TAGS.contains(node.tag()) && !node.tag().startsWith(STANDARD)) {
      notes.warning(node, "the word after ! is an unknown tag and is dropped; quote a text");
    }
    event.getAnchor().ifPresent(anchor -> anchors.put(anchor, node));
    return node;
  }

  private Node scalar(ScalarEvent event) {
    String tag = event.getTag().orElse("");
    String raw = YamlMasks.unmask(event.getValue(), event.isDQuoted());
    if (tag.equals(STANDARD + "binary")) {
      raw = new String(Base64.getMimeDecoder().decode(raw), StandardCharsets.UTF_8);
    }
    boolean typed =
        switch (tag.replace(STANDARD, "")) {
          case "", "!" -> event.isPlain();
          case "int", "float", "bool", "null", "timestamp" -> true;
          default -> false;
        };
    Scalars.Typed value = typed ? Scalars.of(raw) : new Scalars.Typed(Kind.TEXT, raw);
    return new Node(value.kind(), raw, value.text(), file, line).setTag(tag);
  }

  private Node collection(CollectionStartEvent start, int depth) {
    boolean map = start.getEventId() == Event.ID.MappingStart;
    Node node = new Node(map ? Kind.MAP : Kind.LIST, "", "", file, line);
    Budget.checkDepth(node, depth + 1);
    while (parser.peekEvent() instanceof NodeEvent) {
      if (map) {
        entry(node, depth + 1);
      } else {
        node.add(node(depth + 1));
      }
    }
    parser.next();
    node.remove("<<").ifPresent(merged -> inherit(node, merged));
    return node.setTag(start.getTag().orElse(""));
  }

  private void entry(Node map, int depth) {
    Node key = node(depth);
    if (key.isMap() || key.isList()) {
      throw new LoadException(key, "a key must be text; quote a value that starts with {{");
    }
    PastedText.checkKey(key);
    if (map.has(key.raw())) {
      String advice = key.raw().equals("<<") ? "write <<: [*one, *other]" : "remove one";
      throw new LoadException(
          key, "the key " + Notes.name(key.raw()) + " is there twice; " + advice);
    }
    Node value = node(depth);
    value.setLine(key.line());
    map.put(key.raw(), value);
  }

  /** Applies the merge key. The mapping's own keys win, then those of earlier sources. */
  private static void inherit(Node map, Node merged) {
    for (Node source : merged.isList() ? merged.items() : List.of(merged)) {
      if (!source.isMap()) {
        throw new LoadException(merged, "must be the alias of a mapping, or a list of such");
      }
      for (Node entry : source.entries()) {
        if (!map.has(entry.name())) {
          map.put(entry.name(), entry);
        }
      }
    }
  }
}
