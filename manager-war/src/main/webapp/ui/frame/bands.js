// Banners for unusual states: disconnected, no leader, rehearsal, past view, session notices.
import { html, nothing } from "../lit.js";
import { connection } from "../live.js";
import { button } from "../parts/controls.js";
import { icon } from "../parts/icons.js";
import { text } from "../parts/text.js";
import { clockTime, dateTime } from "../parts/time.js";
import { hrefWith, route } from "../router.js";
import { onLoopback } from "../session.js";
import { notKnown } from "./clock.js";
import { askForLink } from "./sign-in.js";

const EXPIRY_NOTICE_MS = 600_000;

/** @param {string} name @param {string} tone @param {import("../parts/icons.js").IconName} shape @param {string} title @param {unknown} more @param {unknown} [action] */
function band(name, tone, shape, title, more, action) {
  return html`<div
    id="band-${name}"
    class="band ${tone}"
    role=${tone === "bad" ? "alert" : nothing}
  >
    ${icon(shape)}
    <p><strong>${title}</strong> ${more}</p>
    ${action}
  </div>`;
}

function trouble() {
  const { lostAt, frame } = connection;
  if (lostAt) {
    const more = html`Trying again. The page shows what ${text(frame?.Manager ?? "the manager")}
    said last.`;
    return band("disconnected", "bad", "unplug", `No answer since ${clockTime(lostAt)}.`, more);
  }
  if (!frame?.Leaderless) return nothing;
  const { Since, Text } = frame.Leaderless;
  return band("leader", "bad", "circle-x", `No leader since ${clockTime(Since)}.`, text(Text));
}

function rehearsal() {
  const notice = connection.frame?.Rehearsal;
  return notice ? band("rehearsal", "warn", "history", "Rehearsal.", text(notice)) : nothing;
}

function past() {
  const { at } = route().query;
  if (!at) return nothing;
  const back = html`<a class="button" href=${hrefWith({ at: undefined })}>Back to now</a>`;
  return band(
    "past",
    "past",
    "history",
    `The swarm as it was on ${dateTime(at)}.`,
    "Changes are off.",
    back,
  );
}

/** @param {import("../session.js").Session} who */
function expiry({ ExpiresAt }) {
  if (!(Date.parse(ExpiresAt) - Date.now() < EXPIRY_NOTICE_MS)) return nothing;
  const title = `Your session expires at ${clockTime(ExpiresAt)}.`;
  return band(
    "session",
    "warn",
    "clock",
    title,
    onLoopback ? "A new link opens a new page." : "Nothing that you typed is lost.",
    button("Use a new link", askForLink),
  );
}

/** @param {import("../session.js").Session} who */
function viewOnly({ lowered }) {
  if (!lowered) return nothing;
  return band(
    "view-only",
    "warn",
    "key-round",
    "This session is view-only now.",
    "Its manager has restarted or is another one, and other users could take the port meanwhile.",
    button("Use a new link", askForLink),
  );
}

/** @param {import("../session.js").Session} who */
export const bands = (who) =>
  html`${rehearsal()}${trouble()}${past()}${route().query.at ? notKnown() : nothing}${viewOnly(who)}${expiry(who)}`;
