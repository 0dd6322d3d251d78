import { ChevronDownIcon, ChevronRightIcon, SearchIcon } from "lucide-react";
import { type KeyboardEvent, useMemo, useState } from "react";
import { displayBytes } from "../text/bytes";
import { formatNumber } from "../text/format";
import { Badge } from "../ui/Badge";
import { excerptOf } from "./binary";
import { typeLabel } from "./keyTypes";
import { contentOf, type Folder, type ListedKey } from "./tree";

export interface TreeActions {
  selected?: string;
  onSelect: (name: string) => void;
  /** Searches the whole cluster for a prefix. Absent if the folders are complete. */
  onNarrow?: (prefix: string) => void;
}

const PAGE_ROWS = 100;

/** Up to so many keys, all folders start open. */
const FEW_KEYS = 20;

export function KeyTree({ keys, ...actions }: TreeActions & { keys: ListedKey[] }) {
  const root = useMemo(() => ({ prefix: "", keys }), [keys]);
  return (
    <ul className="key-list" onKeyDown={moveFocus}>
      <Content folder={root} expand={keys.length <= FEW_KEYS} {...actions} />
    </ul>
  );
}

type FolderProps = TreeActions & { folder: Folder; expand: boolean };

function Content({ folder, expand, ...actions }: FolderProps) {
  const content = useMemo(() => contentOf(folder), [folder]);
  const [shown, setShown] = useState(PAGE_ROWS);
  const label = (name: string) => displayBytes(excerptOf(name.slice(folder.prefix.length)));
  return (
    <>
      {content.slice(0, shown).map((item) =>
        "keys" in item ? (
          <Branch
            key={`folder ${item.prefix}`}
            label={label(item.prefix)}
            folder={item}
            expand={expand}
            alone={content.length === 1}
            {...actions}
          />
        ) : (
          <li key={`key ${item.name}`}>
            <button
              type="button"
              disabled={!item.type}
              aria-current={item.name === actions.selected}
              onClick={() => actions.onSelect(item.name)}
            >
              <code>{label(item.name) || "(empty)"}</code>
              <Badge>{item.type ? typeLabel(item.type) : "name too long"}</Badge>
            </button>
          </li>
        ),
      )}
      {content.length > shown && (
        <li>
          <button type="button" className="more" onClick={() => setShown(shown + PAGE_ROWS)}>
            Show more ({formatNumber(content.length - shown)} left)
          </button>
        </li>
      )}
    </>
  );
}

function Branch({ label, alone, ...props }: FolderProps & { label: string; alone: boolean }) {
  const { folder, expand, selected, onNarrow } = props;
  const [toggled, setToggled] = useState<boolean>();
  const open = toggled ?? (expand || alone || !!selected?.startsWith(folder.prefix));
  return (
    <li>
      <div className="folder">
        <button type="button" aria-expanded={open} onClick={() => setToggled(!open)}>
          {open ? <ChevronDownIcon /> : <ChevronRightIcon />}
          <code>{label}</code>
          <span className="muted">
            {formatNumber(folder.keys.length)}
            {onNarrow && "+"}
          </span>
        </button>
        {onNarrow && (
          <button
            type="button"
            aria-label={`Search only in ${label}`}
            title="Search only this prefix"
            onClick={() => onNarrow(folder.prefix)}
          >
            <SearchIcon />
          </button>
        )}
      </div>
      {open && (
        <ul>
          <Content {...props} />
        </ul>
      )}
    </li>
  );
}

function moveFocus(event: KeyboardEvent) {
  const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (!step) return;
  event.preventDefault();
  const rows = [...event.currentTarget.querySelectorAll<HTMLElement>("button:first-child:enabled")];
  rows[
    rows.findIndex((row) => row.parentElement === document.activeElement?.parentElement) + step
  ]?.focus();
}
