import { EyeIcon } from "lucide-react";
import { type SyntheticEvent, useState } from "react";
import { useSearchParams } from "react-router";
import { queryClient } from "../api/queries";
import { useCluster } from "../clusters/cluster";
import { Input, Select } from "../forms/fields";
import { Boundary } from "../ui/Boundary";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";
import { AdministratorsOnly } from "./AdministratorsOnly";
import { DatabaseSelect, useDatabase } from "./database";
import { KeyDetails } from "./KeyDetails";
import { KeyList, type Search } from "./KeyList";
import { CreateKeyDialog, type KeyListener } from "./keyDialogs";
import { KEY_TYPES } from "./keyTypes";
import { prefixSearch } from "./pattern";
import { keyQuery } from "./requests";
import "./keys.css";

export function KeysTab() {
  return (
    <AdministratorsOnly task="Browsing data">
      <KeyBrowser />
    </AdministratorsOnly>
  );
}

function KeyBrowser() {
  const cluster = useCluster();
  const [parameters, setParameters] = useSearchParams();
  const database = useDatabase();
  const selected = keyIn(parameters);
  const [text, setText] = useState("");
  const [search, setSearch] = useState<Search>({
    id: 0,
    database,
    text: "",
    type: "",
    edits: new Map(),
  });
  if (search.database !== database)
    setSearch({ ...search, id: search.id + 1, database, edits: new Map() });

  function start(change: Partial<Search>) {
    queryClient.removeQueries({ queryKey: ["ScanKeys"] });
    setSearch({ ...search, id: search.id + 1, text, edits: new Map(), ...change });
  }
  const select = (name: string) => setParameters(keyQuery(btoa(name), database));
  const onChange: KeyListener = (name, type) => {
    setSearch((last) => ({ ...last, edits: new Map(last.edits).set(name, type) }));
    if (type) select(name);
  };
  function submit(event: SyntheticEvent) {
    event.preventDefault();
    start({});
  }
  return (
    <div className="key-browser">
      <Card
        title="Keys"
        actions={<CreateKeyDialog clusterName={cluster.Name} onChange={onChange} />}
      >
        <form role="search" className="key-search" onSubmit={submit}>
          <Input
            label="Find keys"
            type="search"
            placeholder="Words, or a pattern such as cart:*"
            value={text}
            onChange={(event) => setText(event.target.value)}
          />
          <DatabaseSelect />
          <Select
            label="Type"
            blank="All types"
            options={Object.entries(KEY_TYPES).map(([type, { label }]) => [type, label])}
            value={search.type}
            onChange={(event) => start({ type: event.target.value })}
          />
          <button>Search</button>
        </form>
        <Boundary key={search.id}>
          <KeyList
            clusterName={cluster.Name}
            search={search}
            selected={selected}
            onSelect={select}
            onNarrow={(prefix) => {
              setText(prefixSearch(prefix));
              start({ text: prefixSearch(prefix) });
            }}
          />
        </Boundary>
      </Card>
      {selected === undefined ? (
        <Card>
          <Empty icon={EyeIcon} title="Select a key">
            Its value and its history appear here.
          </Empty>
        </Card>
      ) : (
        <KeyDetails
          key={`${database} ${selected}`}
          clusterName={cluster.Name}
          name={selected}
          onChange={onChange}
        />
      )}
    </div>
  );
}

function keyIn(parameters: URLSearchParams) {
  const base64 = parameters.get("key");
  try {
    // A plus sign that was not URL-encoded arrives as a space.
    return base64 === null ? undefined : atob(base64.replaceAll(" ", "+"));
  } catch {
    return undefined;
  }
}
