// A service's log over all nodes.
import { html, nothing } from "../lit.js";
import { connection } from "../live.js";
import { taskInk } from "../logs/element.js";
import { MAX_LINES } from "../logs/lines.js";
import { LogReader } from "../logs/reader.js";
import { button, choice, filterBox } from "../parts/controls.js";
import { save } from "../parts/files.js";
import { emptyState, refused, skeleton } from "../parts/states.js";
import { count, number, visible } from "../parts/text.js";
import { toast } from "../parts/toast.js";
import { redraw } from "../redraw.js";
import { setQuery } from "../router.js";

/** @typedef {import("../logs/lines.js").Kept} Kept */

/** With more tasks than this, a drop-down replaces the chips. */
const MAX_CHIPS = 12;
const HIDDEN_MS = 10_000;
/** @type {Record<string, number | undefined>} */
const RANGES_MS = { "5m": 300_000, "1h": 3_600_000, "24h": 86_400_000 };
const UNTIL_NOW = [
  ["", "Newest lines"],
  ["5m", "Last 5 minutes"],
  ["1h", "Last hour"],
  ["24h", "Last 24 hours"],
];
const BEFORE = [
  ["", "5 minutes before"],
  ["1h", "1 hour before"],
  ["24h", "24 hours before"],
];

/** The open log. `lines` is not updated while paused. @type {{key: string, reader: LogReader, lines: Kept[]} | undefined} */
let shown;
let following = true;
let tabHidden = false;
let hideTimer = 0;

// A hidden tab closes its stream: a browser allows six connections per server across all tabs.
document.addEventListener("visibilitychange", () => {
  clearTimeout(hideTimer);
  tabHidden = false;
  if (document.hidden)
    hideTimer = setTimeout(() => shown?.reader.hold((tabHidden = true)), HIDDEN_MS);
  else redraw();
});

addEventListener("pagehide", () => shown?.reader.hold((tabHidden = true)));

function close() {
  shown?.reader.close();
  shown = undefined;
}

/** @param {boolean} on */
function follow(on) {
  following = on;
  redraw();
}

/** @param {import("../router.js").Query} query @param {string} service */
function opened({ task = "", since, at }, service) {
  const key = JSON.stringify([service, task, since, at]);
  if (shown?.key !== key) {
    const names = shown?.reader.wanted.service === service ? shown.reader.names : undefined;
    const until = Date.parse(at ?? "") || 0;
    const range = RANGES_MS[since || (until ? "5m" : "")];
    const from = range ? (until || Date.now()) - range : 0;
    const wanted = { service, tasks: task.split(",").filter(Boolean), since: from, until };
    close();
    shown = { key, reader: new LogReader(wanted, redraw, names), lines: [] };
    following = true;
  }
  const { reader } = shown;
  reader.hold(tabHidden || !!connection.lostAt);
  if (!connection.paused || !shown.lines.length || reader.state === "opening")
    shown.lines = [...reader.lines.all];
  return shown;
}

/** @param {LogReader} reader */
function chips({ names, wanted: { tasks } }) {
  const toggle = (/** @type {string} */ name) => () => {
    const chosen = tasks.includes(name)
      ? tasks.filter((other) => other !== name)
      : [...tasks, name];
    setQuery({ task: chosen.join(",") });
  };
  return html`<div class="chips log-tasks" role="group" aria-label="Tasks">
    ${[...new Set([...names.all, ...tasks])].map(
      (name) =>
        html`<button
          type="button"
          class="chip"
          aria-pressed=${tasks.includes(name)}
          @click=${toggle(name)}
        >
          <i class=${taskInk(names.hue(name))}></i
          ><bdi class="clip" title=${visible(name)}>${visible(name)}</bdi>
        </button>`,
    )}
  </div>`;
}

/** @param {Kept[]} lines */
const asText = (lines) =>
  lines
    .map(
      ({ time, name, plain, warning, cut }) =>
        `${time} ${warning ? "warning" : name} | ${plain}${cut ? " …" : ""}\n`,
    )
    .join("");

/** @param {Kept[]} lines */
async function copy(lines) {
  try {
    await navigator.clipboard.writeText(asText(lines));
    toast(`Copied ${count(lines.length, "line")}`);
  } catch {
    toast("The browser does not allow copying. Save the log instead.", "warn");
  }
}

/** @param {LogReader} reader @param {number} matching @param {number} all */
function status({ state, error, lines }, matching, all) {
  const amount =
    matching < all ? `${number(matching)} of ${count(all, "line")}` : count(all, "line");
  if (error) return `${amount}. ${visible(error.message)}`;
  if (state === "retrying") return `${amount}. Reconnecting.`;
  if (state === "incomplete") return `${amount}. Some may be missing: too much was logged since.`;
  return lines.trimmed && all >= MAX_LINES ? `${amount}, the newest` : amount;
}

/** @param {LogReader} reader @param {number} all */
function nothingToShow({ state, error, wanted }, all) {
  if (all) {
    const action = button("Clear filter", () => setQuery({ q: undefined }));
    const text = `The search covers the ${count(all, "line")} on this page.`;
    return emptyState({ icon: "search", title: "Nothing matches", text, action });
  }
  if (error) return refused(error);
  if (state === "opening" || state === "retrying") return skeleton();
  const text = wanted.until
    ? "The nodes have no lines from that time. They keep only those of tasks that still exist."
    : "What the tasks write to stdout and stderr appears here.";
  return emptyState({
    icon: "scroll-text",
    title: wanted.until ? "No lines" : "No lines yet",
    text,
  });
}

/** @param {import("../router.js").Route} route @param {import("../types.js").Service} service */
export function logsTab({ query }, service) {
  const { reader, lines } = opened(query, service.ID);
  const literal = query.q?.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  const search = literal ? new RegExp(literal, "gi") : undefined;
  const matching = search
    ? lines.filter(({ plain, warning }) => warning || plain.search(search) >= 0)
    : lines;
  const { all } = reader.names;
  const look = { quiet: true, iconOnly: true, off: matching.length ? "" : "There are no lines." };
  return html`<div class="toolbar">
      ${filterBox("Search the log")} ${choice("Since", "since", query.at ? BEFORE : UNTIL_NOW)}
      ${all.length > MAX_CHIPS ? choice("Task", "task", [["", "All tasks"], ...all.slice(0, 500).map((name) => [name, name])]) : nothing}
      <div class="log-tools">
        <label
          ><input
            type="checkbox"
            .checked=${following}
            @change=${() => follow(!following)}
          />Follow</label
        >
        ${button("Copy log", () => copy(matching), { ...look, icon: "copy" })}
        ${button("Save log", () => save(`${service.Name}.log`, asText(matching)), { ...look, icon: "download" })}
      </div>
    </div>
    <div class="log-box">
      <div class="log-head">
        ${all.length > MAX_CHIPS ? nothing : chips(reader)}
        <p id="log-status" class="muted small">${status(reader, matching.length, lines.length)}</p>
      </div>
      <waggle-log
        id="log"
        class=${`name-${Math.min(4, Math.ceil((all.at(-1)?.length ?? 0) / 7))}`}
        role="region"
        aria-label="Log of ${visible(service.Name)}"
        tabindex="0"
        ?hidden=${!matching.length}
        .content=${{ lines: matching, search, following }}
        @follow=${(/** @type {CustomEvent<boolean>} */ event) => follow(event.detail)}
        @gone=${() => shown?.reader === reader && close()}
      ></waggle-log>
      ${matching.length ? nothing : nothingToShow(reader, lines.length)}
    </div>`;
}
