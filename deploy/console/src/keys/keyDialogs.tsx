import { useState } from "react";
import { perform } from "../api/client";
import { ActionDialog } from "../forms/ActionDialog";
import { Input, Select } from "../forms/fields";
import { displayBytes } from "../text/bytes";
import { excerptOf } from "./binary";
import { BytesField, bytesOf } from "./BytesField";
import { useDatabase } from "./database";
import { ElementFields, elementOf, type Subject } from "./elementDialogs";
import { KEY_TYPES } from "./keyTypes";
import { editKey } from "./requests";

/** Receives the binary name of a key that now has this type, or without one no longer exists. */
export type KeyListener = (name: string, type?: string) => void;

export function CreateKeyDialog(props: { clusterName: string; onChange: KeyListener }) {
  const Database = useDatabase();
  return (
    <ActionDialog
      label="Create key"
      done="Created the key"
      onSubmit={async (values) => {
        const address = { ClusterName: props.clusterName, Database, Key: bytesOf(values, "Key") };
        await editKey(address, values.text("Type"), "create", {
          ...elementOf(values),
          TtlSeconds: values.number("TtlSeconds"),
        });
        props.onChange(atob(address.Key), values.text("Type"));
      }}
    >
      <NewKeyFields />
    </ActionDialog>
  );
}

function NewKeyFields() {
  const [type, setType] = useState("string");
  return (
    <>
      <BytesField label="Name" name="Key" required />
      <div className="fields">
        <Select
          label="Type"
          name="Type"
          options={Object.entries(KEY_TYPES)
            .filter(([, { inputs }]) => inputs)
            .map(([value, { label }]) => [value, label])}
          value={type}
          onChange={(event) => setType(event.target.value)}
        />
        <TtlInput />
      </div>
      <ElementFields type={type} />
    </>
  );
}

function TtlInput({ seconds }: { seconds?: number }) {
  return (
    <Input
      label="Expires in seconds"
      name="TtlSeconds"
      type="number"
      min={1}
      placeholder="Never"
      defaultValue={seconds}
    />
  );
}

export function ExpiryDialog({ address, type, ttlMillis }: Subject & { ttlMillis: number }) {
  return (
    <ActionDialog
      label="Set expiry"
      done="Changed the expiry"
      onSubmit={(values) =>
        editKey(address, type, "expire", { TtlSeconds: values.number("TtlSeconds") })
      }
    >
      <TtlInput seconds={ttlMillis < 0 ? undefined : Math.ceil(ttlMillis / 1000)} />
    </ActionDialog>
  );
}

export function RenameKeyDialog({ address, type, onChange }: Subject & { onChange: KeyListener }) {
  return (
    <ActionDialog
      label="Rename"
      done="Renamed the key"
      onSubmit={async (values) => {
        const NewKey = bytesOf(values, "NewKey");
        await perform("RenameKey", { ...address, NewKey });
        onChange(atob(address.Key));
        onChange(atob(NewKey), type);
      }}
    >
      <BytesField label="New name" name="NewKey" initial={atob(address.Key)} required />
      <p className="muted">
        An existing key is never replaced. If the new name is in another slot, clients can see both
        names for a moment.
      </p>
    </ActionDialog>
  );
}

export function DeleteKeyDialog({ address, type, onChange }: Subject & { onChange: KeyListener }) {
  const name = atob(address.Key);
  return (
    <ActionDialog
      label="Delete key"
      variant="danger"
      done="Deleted the key"
      onSubmit={async () => {
        await editKey(address, type, "delete");
        onChange(name);
      }}
    >
      <p>
        This deletes <code>{displayBytes(excerptOf(name))}</code>. Only a backup or the log archive
        can bring it back.
      </p>
    </ActionDialog>
  );
}
