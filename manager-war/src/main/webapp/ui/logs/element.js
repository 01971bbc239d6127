// The log element. It updates the DOM directly, because diffing 5,000 templates on each render is
// slower than appending the new lines. All text goes into text nodes.
import { bytes, capital, visible } from "../parts/text.js";
import { clockTime, dateTime, day } from "../parts/time.js";
import { pieces } from "./ansi.js";
import { readable } from "./reader.js";

/** @typedef {import("./lines.js").Kept} Kept */

const TASK_INKS = ["blue", "magenta", "green", "yellow", "cyan", "violet"];
/** A scroll position this close to the end counts as the end. */
const NEAR_PX = 8;
/** A longer name widens only its own lines. */
const MAX_NAME = 28;

/** @param {number} hue */
export const taskInk = (hue) => `ink-${TASK_INKS[hue]}`;

/** @param {string} tag @param {string} classes @param {(Node | string)[]} content */
function element(tag, classes, ...content) {
  const made = document.createElement(tag);
  if (classes) made.className = classes;
  made.append(...content);
  return made;
}

/** @param {Kept} line @param {RegExp} [search] */
function coloured(line, search) {
  const found = search ? [...line.plain.matchAll(search)] : [];
  const edges = found.flatMap(({ index, 0: text }) => [index, index + text.length]);
  let [at, passed] = [0, 0];
  return pieces(line.text).map(({ text, classes }) => {
    const span = element("span", classes);
    for (const end = at + readable(text).length; at < end;) {
      while ((edges[passed] ?? Infinity) <= at) passed++;
      const part = line.plain.slice(at, (at = Math.min(end, edges[passed] ?? end)));
      span.append(passed % 2 ? element("mark", "", part) : part);
    }
    return span;
  });
}

/** @param {Kept} line @param {RegExp} [search] */
function draw(line, search) {
  const time = element("time", "", line.node ? `${day(line.time)} ` : "", clockTime(line.time));
  time.title = dateTime(line.time);
  if (line.warning) {
    const text = element("bdi", "log-text", capital(line.plain));
    return element(
      "div",
      "log-line log-warning",
      time,
      element("span", "log-from", "Warning"),
      text,
    );
  }
  const task = element("bdi", `log-task ${taskInk(line.hue)}`, visible(line.name));
  task.title = `${visible(line.name)}, task ${line.task}`;
  if (line.node) task.append(" ", element("bdi", "muted", visible(line.node)));
  const text = element("bdi", "log-text", ...coloured(line, search));
  if (line.cut) text.append(element("span", "muted", ` … ${bytes(line.cut)} more`));
  return element("div", `log-line ${line.context ? "log-context" : ""}`, time, task, text);
}

/** Fires "follow" when scrolling reaches or leaves the end, and "gone" when it leaves the page. */
export class LogElement extends HTMLElement {
  /** @type {Map<Kept, HTMLElement>} */ #drawn = new Map();
  #search = "";
  #following = true;
  #top = 0;
  /** Of the column of names. It only grows, so that the text does not jump back and forth. */
  #width = 0;

  constructor() {
    super();
    this.addEventListener("scroll", () => this.#scrolled());
    new ResizeObserver(() => this.#keepEnd()).observe(this);
  }

  disconnectedCallback() {
    this.dispatchEvent(new Event("gone"));
  }

  /** @param {{lines: Kept[], search?: RegExp, following: boolean}} content */
  set content({ lines, search, following }) {
    const kept = new Set(String(search) === this.#search ? lines : []);
    this.#search = String(search);
    for (const [line, drawn] of this.#drawn) {
      if (!kept.has(line) && this.#drawn.delete(line)) drawn.remove();
    }
    const widths = lines.map(
      ({ name, node }) => Math.min(MAX_NAME, name.length) + (node ? node.length + 1 : 0),
    );
    this.#width = Math.max("Warning".length, lines.length && this.#width, ...widths);
    this.style.setProperty("--name", `${this.#width}ch`);
    let next = this.firstElementChild;
    for (const line of lines) {
      if (this.#drawn.has(line)) next = next?.nextElementSibling ?? null;
      else this.#drawn.set(line, this.insertBefore(draw(line, search), next));
    }
    this.#following = following;
    queueMicrotask(() => this.#keepEnd());
  }

  #keepEnd() {
    if (!this.#following) return;
    this.scrollTop = this.scrollHeight;
    this.#top = this.scrollTop;
  }

  #scrolled() {
    const up = this.scrollTop < this.#top;
    const down = this.scrollTop > this.#top;
    const atEnd = this.scrollHeight - this.clientHeight - this.scrollTop < NEAR_PX;
    this.#top = this.scrollTop;
    if (this.#following ? up && !atEnd : down && atEnd) {
      this.#following = atEnd;
      this.dispatchEvent(new CustomEvent("follow", { detail: atEnd }));
    }
  }
}

customElements.define("waggle-log", LogElement);
