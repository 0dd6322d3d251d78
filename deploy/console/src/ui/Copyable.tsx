import { CopyIcon } from "lucide-react";
import { toast } from "./Toaster";

/** Browsers offer the clipboard only on loopback and over HTTPS. Elsewhere this selects `shown`. */
export async function copyText(text: string, shown: Element | null) {
  try {
    await navigator.clipboard.writeText(text);
    toast("Copied");
  } catch {
    if (shown) getSelection()?.selectAllChildren(shown);
    toast(
      shown ? "Press Ctrl+C or ⌘C to copy the selection" : "This browser allows no copying here",
    );
  }
}

interface Props {
  /** What the text is, such as "endpoint". */
  label: string;
  text: string;
}

export function CopyButton({ label, text }: Props) {
  return (
    <button
      type="button"
      className="copy"
      aria-label={`Copy ${label}`}
      title={`Copy ${label}`}
      onClick={({ currentTarget: { previousElementSibling: shown } }) =>
        void copyText(text, shown?.textContent === text ? shown : null)
      }
    >
      <CopyIcon />
    </button>
  );
}

export function Copyable({ label, text }: Props) {
  return (
    <span>
      <code>{text}</code> <CopyButton label={label} text={text} />
    </span>
  );
}
