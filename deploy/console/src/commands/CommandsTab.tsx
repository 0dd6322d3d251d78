import { useMutation } from "@tanstack/react-query";
import { LoaderCircleIcon } from "lucide-react";
import { type KeyboardEvent, useEffect, useRef, useState } from "react";
import { perform } from "../api/client";
import { useCluster } from "../clusters/cluster";
import { shardName } from "../clusters/shardNames";
import { Select, TextArea } from "../forms/fields";
import { AdministratorsOnly } from "../keys/AdministratorsOnly";
import { DatabaseSelect, useDatabase } from "../keys/database";
import { formatMicros, plural } from "../text/format";
import { Card } from "../ui/Card";
import { formatReply, type Reply } from "./reply";
import "./commands.css";

interface Transcript {
  Results: { Reply?: Reply; Note?: string }[];
  Shard?: string;
  NotRun: number;
  Micros: number;
}

interface Entry {
  id: number;
  commands: string;
  output: { text: string; tone?: "bad" | "warning" }[];
  summary?: string;
}

const MAX_ENTRIES = 50;

export function CommandsTab() {
  return (
    <AdministratorsOnly task="The command line">
      <CommandLine />
    </AdministratorsOnly>
  );
}

async function run(ClusterName: string, Database: number, commands: string, shard: string) {
  try {
    const input = { ClusterName, Database, Commands: commands, Shard: shard || undefined };
    const { Results, Shard, NotRun, Micros } = await perform<Transcript>("RunCommands", input);
    const output: Entry["output"] = [];
    for (const { Reply, Note } of Results) {
      if (Reply)
        output.push({ text: formatReply(Reply), tone: Reply.Kind === "error" ? "bad" : undefined });
      if (Note) output.push({ text: Note, tone: "warning" });
    }
    if (NotRun > 0)
      output.push({ text: `Not run: the last ${plural(NotRun, "command")}.`, tone: "bad" });
    const facts = [
      formatMicros(Micros),
      Database > 0 && `database ${Database}`,
      Shard && shardName(Shard),
    ];
    return { output, summary: facts.filter(Boolean).join(" · ") };
  } catch (error) {
    return { output: [{ text: (error as Error).message, tone: "bad" as const }] };
  }
}

/** Enter adds a line to a transaction, because its commands must be sent together. */
const isOpenTransaction = (text: string) =>
  /multi/i.test(text.match(/^\s*(multi|exec|discard)\s*$/gim)?.at(-1) ?? "");

function CommandLine() {
  const cluster = useCluster();
  const database = useDatabase();
  const [text, setText] = useState("");
  const [shard, setShard] = useState("");
  const [entries, setEntries] = useState<Entry[]>([]);
  const log = useRef<HTMLDivElement>(null);
  const recalled = useRef(0);
  const { mutate, isPending } = useMutation({
    mutationFn: (commands: string) => run(cluster.Name, database, commands, shard),
    onSuccess: (result, commands) =>
      setEntries((last) => [
        ...last.slice(1 - MAX_ENTRIES),
        { id: (last.at(-1)?.id ?? 0) + 1, commands, ...result },
      ]),
  });
  useEffect(() => {
    log.current?.scrollTo(0, log.current.scrollHeight);
  }, [entries]);

  function submit() {
    if (isPending || !text.trim()) return;
    mutate(text.trim());
    setText("");
    recalled.current = 0;
  }
  function onKeyDown(event: KeyboardEvent<HTMLTextAreaElement>) {
    const { selectionStart, selectionEnd } = event.currentTarget;
    if (event.nativeEvent.isComposing || event.shiftKey) return;
    if (event.key === "Enter" && !isOpenTransaction(text)) {
      event.preventDefault();
      submit();
    } else if (event.key === "ArrowUp" && !text.slice(0, selectionStart).includes("\n")) {
      recall(Math.min(entries.length, recalled.current + 1));
    } else if (event.key === "ArrowDown" && !text.slice(selectionEnd).includes("\n")) {
      recall(Math.max(0, recalled.current - 1));
    }
  }
  function recall(age: number) {
    if (age === recalled.current) return;
    recalled.current = age;
    setText(entries[entries.length - age]?.commands ?? "");
  }
  return (
    <Card
      title="Command line"
      description="Commands have an application’s rights. The audit log records their names and keys."
      actions={
        <button type="button" onClick={() => setEntries([])}>
          Clear
        </button>
      }
    >
      <div ref={log} className="transcript" role="log" aria-label="Replies" tabIndex={0}>
        {entries.length === 0 && <p className="muted">Try DBSIZE, INFO memory or GET and a key.</p>}
        {entries.map((entry) => (
          <div key={entry.id}>
            <header>
              <pre className="subject">{entry.commands.replace(/^/gm, "> ")}</pre>
              <small>{entry.summary}</small>
            </header>
            {entry.output.map(({ text, tone }, index) => (
              <pre key={index} className={tone}>
                {text}
              </pre>
            ))}
          </div>
        ))}
      </div>
      <form
        className="command-form"
        onSubmit={(event) => {
          event.preventDefault();
          submit();
        }}
      >
        <TextArea
          label="Command"
          rows={1}
          autoCapitalize="off"
          autoCorrect="off"
          value={text}
          onChange={(event) => setText(event.target.value)}
          onKeyDown={onKeyDown}
        />
        <DatabaseSelect />
        {cluster.NumberOfShards > 1 && (
          <Select
            label="Without a key, ask"
            blank="Whole cluster"
            options={Array.from({ length: cluster.NumberOfShards }, (_, index) => {
              const name = String(index + 1).padStart(4, "0");
              return [name, shardName(name)];
            })}
            value={shard}
            onChange={(event) => setShard(event.target.value)}
          />
        )}
        <button className="primary" aria-disabled={isPending}>
          {isPending && <LoaderCircleIcon className="spin" />}
          Run
        </button>
      </form>
      <small>
        Shift+Enter adds a line, and ↑ recalls a command. Lines that are sent together share a
        connection. Blocking commands wait at most 5 seconds.
      </small>
    </Card>
  );
}
