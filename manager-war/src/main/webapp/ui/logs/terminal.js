// Cleans up TTY output, which moves the cursor and overwrites lines, as progress bars do.

const [BELL, ESC] = [7, 27].map((code) => String.fromCharCode(code));
/** Titles and links, character sets and modes, and all control sequences but colours. */
const COMMAND = new RegExp(
  `${ESC}(?:\\][^${BELL}${ESC}]*(?:${BELL}|${ESC}\\\\)|[()]\\w|[78=>]|\\[[0-?]*[@-ln-~])`,
  "g",
);
const TO_LINE_START = new RegExp(`\r|${ESC}\\[[01]?G`);
const COLOUR = new RegExp(`${ESC}\\[[\\d;]*m`, "g");

/** @param {string} line */
export function lastDrawn(line) {
  const drawings = line.split(TO_LINE_START).map((drawing) => drawing.replace(COMMAND, ""));
  const kept = [];
  for (const character of drawings.findLast((one) => one.replace(COLOUR, "").trim()) ?? "") {
    if (character === "\b") kept.pop();
    else kept.push(character);
  }
  return kept.join("");
}
