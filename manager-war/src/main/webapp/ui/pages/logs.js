// The log of a service or stack, over all nodes.
import { html, nothing } from "../lit.js";
import { connection } from "../live.js";
import { check, notes, rangeControls, searchOptions } from "../logs/controls.js";
import { taskInk } from "../logs/element.js";
import { MAX_LINES } from "../logs/lines.js";
import { NewestLog } from "../logs/newest.js";
import { chooser, wantedBy } from "../logs/range.js";
import { LogSearch } from "../logs/search.js";
import { button, choice, filterBox } from "../parts/controls.js";
import { save } from "../parts/files.js";
import { emptyState, refused, skeleton } from "../parts/states.js";
import { capital, count, visible } from "../parts/text.js";
import { dateTime } from "../parts/time.js";
import { toast } from "../parts/toast.js";
import { redraw } from "../redraw.js";
import { route, setQuery } from "../router.js";

/** @typedef {import("../logs/lines.js").Kept} Kept */
/** @typedef {import("../logs/reader.js").LogReader} LogReader */

/** With more tasks than this, a drop-down replaces the chips. */
const MAX_CHIPS = 12;
const HIDDEN_MS = 10_000;
/** Each search makes the nodes read their files, so it waits for a pause in the typing. */
const TYPING_MS = 600;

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

/** @param {import("../router.js").Query} query @param {import("../logs/range.js").Subject} subject */
function opened(query, subject) {
  // A preset begins when it is opened, so the key is made at a fixed time.
  const key = JSON.stringify(wantedBy(query, subject, 0));
  if (shown?.key !== key) {
    const wanted = wantedBy(query, subject);
    const Reader = wanted.range ? LogSearch : NewestLog;
    const last = shown?.reader;
    const same =
      last instanceof Reader && last.wanted.name === subject.name && last.wanted.id === subject.id;
    close();
    shown = { key, reader: new Reader(wanted, redraw, same ? last.names : undefined), lines: [] };
    shown.reader.run();
    following = true;
  }
  const { reader } = shown;
  reader.hold(tabHidden || !!connection.lostAt);
  if (!connection.paused || !shown.lines.length || reader.state === "opening")
    shown.lines = [...reader.lines.all];
  return shown;
}

/** @param {LogReader} reader */
function chips({ names, wanted }) {
  const { chosen, task } = wanted;
  const key = chooser(wanted);
  const toggle = (/** @type {string} */ name) => () => {
    const next = chosen.includes(name)
      ? chosen.filter((other) => other !== name)
      : [...chosen, name];
    setQuery({ [key]: next.join(",") });
  };
  const chip = (/** @type {string} */ name, on = chosen.includes(name), press = toggle(name)) =>
    html`<button type="button" class="chip" aria-pressed=${on} @click=${press}>
      ${task ? nothing : html`<i class=${taskInk(names.hue(name))}></i>`}<bdi
        class="clip"
        title=${visible(name)}
        >${visible(name)}</bdi
      >
    </button>`;
  const all = names.all.length > MAX_CHIPS ? [] : [...new Set([...names.all, ...chosen])];
  return html`<div class="chips log-tasks" role="group" aria-label="${capital(key)}s">
    ${task ? chip(`Task ${task.slice(0, 12)}`, true, () => setQuery({ id: undefined })) : all.map((name) => chip(name))}
  </div>`;
}

/** @param {Kept[]} lines */
const asText = (lines) =>
  lines
    .map(
      ({ time, name, node, plain, warning, cut }) =>
        `${time} ${warning ? "warning" : name}${node ? ` ${node}` : ""} | ${plain}${cut ? " …" : ""}\n`,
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

/** @param {LogReader} reader @param {number} all */
function status({ state, error, lines, wanted, received }, all) {
  const { range, since, until, grep } = wanted;
  const amount = count(all, "line");
  if (error) return `${amount}. ${visible(error.message)}`;
  if (state === "retrying") return `${amount}. Reconnecting.`;
  if (!range) return lines.trimmed && all >= MAX_LINES ? `${amount}, the newest` : amount;
  if (state === "opening")
    return received ? `Read ${count(received, "line")}…` : grep ? "Searching…" : "Reading…";
  return `${amount}${since && ` from ${dateTime(since)}`}${until && ` until ${dateTime(until)}`}`;
}

/** @param {LogReader} reader */
function nothingToShow({ state, error, wanted: { range, since, grep, chosen } }) {
  if (error) return refused(error);
  if (state === "opening" || state === "retrying") return skeleton();
  const everything = { since: "all", until: undefined, task: undefined, service: undefined };
  const narrow = !range || since || route().query.until || chosen.length;
  return emptyState({
    icon: grep ? "search" : "scroll-text",
    title: grep ? "Nothing matches" : range ? "No lines" : "No lines yet",
    text: range
      ? "Nodes keep the lines of removed tasks only as long as the settings say."
      : "What the tasks write to stdout and stderr appears here.",
    action: narrow
      ? button(`${grep ? "Search" : "Show"} all kept lines`, () => setQuery(everything))
      : nothing,
  });
}

/** @param {import("../router.js").Route} route @param {import("../logs/range.js").Subject} subject */
export function logsTab({ query }, subject) {
  const { reader, lines } = opened(query, subject);
  const { wanted, names } = reader;
  const literal = wanted.grep.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  const search = literal ? new RegExp(literal, wanted.matchCase ? "g" : "gi") : undefined;
  const key = chooser(subject);
  const look = { quiet: true, iconOnly: true, off: lines.length ? "" : "There are no lines." };
  return html`<div class="toolbar">
      ${filterBox("Search the log", "q", TYPING_MS)} ${rangeControls(wanted, query)}
      ${searchOptions(wanted)}
      ${names.all.length > MAX_CHIPS ? choice(capital(key), key, [["", `All ${key}s`], ...names.all.slice(0, 500).map((name) => [name, name])]) : nothing}
      <div class="log-tools">
        ${reader.state === "complete" ? nothing : check("Follow", following, follow)}
        ${button("Copy log", () => copy(lines), { ...look, icon: "copy" })}
        ${button("Save log", () => save(`${subject.name}.log`, asText(lines)), { ...look, icon: "download" })}
      </div>
    </div>
    ${reader instanceof LogSearch ? notes(reader, () => (close(), redraw())) : nothing}
    <div class="log-box">
      <div class="log-head">
        ${chips(reader)}
        <p id="log-status" class="muted small">${status(reader, lines.length)}</p>
      </div>
      <waggle-log
        id="log"
        class=${wanted.range ? "dated" : ""}
        role="region"
        aria-label="Log of ${visible(subject.name)}"
        tabindex="0"
        ?hidden=${!lines.length}
        .content=${{ lines, search, following }}
        @follow=${(/** @type {CustomEvent<boolean>} */ event) => follow(event.detail)}
        @gone=${() => shown?.reader === reader && close()}
      ></waggle-log>
      ${lines.length ? nothing : nothingToShow(reader)}
    </div>`;
}
