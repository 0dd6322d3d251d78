import { CopyIcon } from "lucide-react";
import { useRef } from "react";
import { copyText } from "./Copyable";

export function CodeBlock({ text }: { text: string }) {
  const block = useRef<HTMLPreElement>(null);
  return (
    <div className="code-block">
      <pre ref={block}>{text}</pre>
      <button type="button" onClick={() => void copyText(text, block.current)}>
        <CopyIcon /> Copy
      </button>
    </div>
  );
}
