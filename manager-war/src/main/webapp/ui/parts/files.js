// Base64 conversion for the API, and file downloads.

/** @param {Uint8Array} bytes */
export const base64Of = (bytes) =>
  btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));

/** @param {string} typed */
export const encoded = (typed = "") => base64Of(new TextEncoder().encode(typed));

/** The bytes as text, or undefined if they are not in that encoding. @param {string} base64 */
export function decoded(base64 = "", encoding = "utf-8") {
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  try {
    return new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** @param {string} name @param {string} content */
export function save(name, content) {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
