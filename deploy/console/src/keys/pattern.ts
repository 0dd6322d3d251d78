import { encodeUtf8, escapeBytes, unescapeBytes } from "./binary";

const hexEscape = (character: string) => `\\x${character.charCodeAt(0).toString(16)}`;
const literal = (binary: string) => binary.replace(/[*?[\]\\]/g, "\\$&");

/**
 * Returns the glob pattern of a search, as a binary string. A search with * or ? is a pattern
 * already. Otherwise its words must occur in this order, with A to Z in any case.
 */
export function toPattern(search: string) {
  if (/[*?]/.test(search))
    return encodeUtf8(search).replace(/\\(x[0-9a-fA-F]{2}|.)/g, (escape) =>
      /^\\(x..|[nrt])$/.test(escape) ? literal(unescapeBytes(escape)) : escape,
    );
  const words = search
    .split(/\s+/)
    .filter(Boolean)
    .map((word) =>
      literal(unescapeBytes(word)).replace(
        /[a-z]/gi,
        (letter) => `[${letter.toLowerCase()}${letter.toUpperCase()}]`,
      ),
    );
  return ["", ...words, ""].join("*");
}

/** Returns the search for all keys that start with these bytes. */
export const prefixSearch = (prefix: string) =>
  `${escapeBytes(prefix).replace(/[*?[\]]/g, hexEscape)}*`;
