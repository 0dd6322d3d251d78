// A binary string has one character per byte, as atob returns it.
import type { Excerpt } from "../api/types";

export const excerptOf = (binary: string): Excerpt => ({
  Base64: btoa(binary),
  Length: binary.length,
});

export const isComplete = (excerpt: Excerpt) => atob(excerpt.Base64).length === excerpt.Length;

export const encodeUtf8 = (text: string) =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");

/** Returns undefined for bytes that are not UTF-8. */
export function decodeUtf8(binary: string) {
  try {
    const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

const NAMED: Record<string, string> = { n: "\n", r: "\r", t: "\t", "\\": "\\" };

function escapeByte(byte: string) {
  const name = Object.keys(NAMED).find((letter) => NAMED[letter] === byte);
  return `\\${name ?? `x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`}`;
}

/** Returns a text that any input field keeps unchanged, and from which `unescapeBytes` returns. */
export function escapeBytes(binary: string) {
  const escapeAll = (bytes: string) => bytes.replace(/[^ -~]|\\/g, escapeByte);
  const text = decodeUtf8(binary);
  return text?.replace(/[\p{Cc}\\]/gu, (each) => escapeAll(encodeUtf8(each))) ?? escapeAll(binary);
}

/** Returns a binary string. A backslash that starts no escape stands for itself. */
export const unescapeBytes = (text: string) =>
  encodeUtf8(text).replace(
    /\\(x[0-9a-fA-F]{2}|[nrt\\])/g,
    (_, code: string) => NAMED[code] ?? String.fromCharCode(parseInt(code.slice(1), 16)),
  );

/** Moves a position forward, by up to three bytes, to the start of a UTF-8 character. */
export const characterStart = (binary: string, position: number) =>
  position + (/^[\x80-\xbf]{0,3}/.exec(binary.slice(position, position + 3))?.[0].length ?? 0);
