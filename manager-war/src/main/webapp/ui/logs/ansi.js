// Turns ANSI colours into CSS classes, choosing the nearest colour that is readable on the page's
// background. Other escape sequences stay in the text, where they are made visible.

const SGR = new RegExp(`${String.fromCharCode(27)}\\[([\\d;]*)m`);
/** Black and white depend on the terminal's background, so both get the default colour. */
const HUES = ["", "red", "green", "yellow", "blue", "magenta", "cyan", ""];

/** @typedef {{ink?: string, background?: string, weight?: string, italic?: string, underline?: string}} Look */
/** @typedef {{text: string, classes: string}} Piece */

/** @type {Record<number, Look>} */
const SWITCHES = {
  1: { weight: "bold" },
  2: { weight: "dim" },
  3: { italic: "italic" },
  4: { underline: "underline" },
  22: { weight: "" },
  23: { italic: "" },
  24: { underline: "" },
  39: { ink: "" },
  49: { background: "" },
};

/** @param {number[]} channels red, green, blue */
function hueOf(channels) {
  const [min, max] = [Math.min(...channels), Math.max(...channels)];
  if (max - min <= max / 4) return "";
  const strong = channels.map((value, index) => (value >= (min + max) / 2 ? 2 ** index : 0));
  return HUES[strong.reduce((sum, bit) => sum + bit, 0)] ?? "";
}

/** Takes the colour that follows 38 or 48 out of `codes`. @param {number[]} codes */
function extended(codes) {
  if (codes.shift() === 2) return hueOf(codes.splice(0, 3));
  const index = codes.shift() ?? 0;
  if (index < 16) return HUES[index % 8] ?? "";
  return index > 231 ? "" : hueOf([36, 6, 1].map((step) => Math.floor((index - 16) / step) % 6));
}

/** @param {Look} before @param {string} sequence */
function changed(before, sequence) {
  let look = { ...before };
  const codes = sequence.split(";").map(Number);
  for (let code; (code = codes.shift()) !== undefined;) {
    const decade = Math.floor(code / 10);
    if (code === 0) look = {};
    else if (code in SWITCHES) Object.assign(look, SWITCHES[code]);
    else if ([3, 4, 9, 10].includes(decade)) {
      const hue = code % 10 === 8 ? extended(codes) : HUES[code % 10];
      if (decade % 3 === 0) look.ink = hue && `ink-${hue}`;
      else look.background = hue && `on-${hue}`;
    }
  }
  return look;
}

/** Splits a line into styled pieces. Styles reset at each line, because tasks' lines interleave. @param {string} line */
export function pieces(line) {
  /** @type {Piece[]} */
  const found = [];
  /** @type {Look} */
  let look = {};
  line.split(SGR).forEach((part, index) => {
    if (index % 2) look = changed(look, part);
    else if (part)
      found.push({ text: part, classes: Object.values(look).filter(Boolean).join(" ") });
  });
  return found;
}
