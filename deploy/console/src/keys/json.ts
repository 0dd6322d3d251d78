const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;

/** Keeps the output of a deeply nested text proportional to its size. */
const MAX_INDENT = 24;

/**
 * Indents a JSON object or array, and returns undefined for any other text. It only changes white
 * space, because parsing would round large numbers and merge repeated members.
 */
export function formatJson(text: string) {
  if (!/^\s*[{[]/.test(text)) return undefined;
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, MAX_INDENT))}`;
  return (text.match(TOKEN) ?? [])
    .map((token) => {
      if (token === "{" || token === "[") {
        depth++;
        return token + newLine();
      }
      if (token === "}" || token === "]") {
        depth--;
        return newLine() + token;
      }
      return token === "," ? token + newLine() : token === ":" ? ": " : token;
    })
    .join("");
}
