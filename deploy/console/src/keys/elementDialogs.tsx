import { useState } from "react";
import type { Excerpt } from "../api/types";
import { ActionDialog } from "../forms/ActionDialog";
import type { FormValues } from "../forms/FormValues";
import { Dialog } from "../ui/Dialog";
import { isComplete } from "./binary";
import { BytesField, bytesOf } from "./BytesField";
import { ChangeDialog, ValueField } from "./ChangeDialog";
import { KEY_TYPES } from "./keyTypes";
import { LongValue } from "./LongValue";
import { editKey } from "./requests";
import type { KeyAddress } from "./types";
import { ValueText } from "./ValueText";

export interface Subject {
  address: KeyAddress;
  type: string;
}

export function ElementFields({ type }: { type: string }) {
  const inputs = KEY_TYPES[type]?.inputs;
  return (
    <>
      {inputs?.Field && <BytesField label={inputs.Field} name="Field" />}
      {inputs?.Value && <ValueField type={type} />}
    </>
  );
}

export const elementOf = (values: FormValues) => ({
  Field: bytesOf(values, "Field"),
  Value: bytesOf(values, "Value"),
});

export function AddElementDialog({ address, type }: Subject) {
  return (
    <ActionDialog
      label="Add"
      title={type === "list" ? "Append an element" : "Add an element"}
      done="Added"
      onSubmit={(values) => editKey(address, type, "add", elementOf(values))}
    >
      <ElementFields type={type} />
    </ActionDialog>
  );
}

/** A row's first cell addresses its element, and its last cell is the value. */
export function ElementActions({ address, type, row }: Subject & { row: Excerpt[] }) {
  const [field, value] = [row[0], row.at(-1)];
  if (!field || !value || !isComplete(field)) return null;
  const element = { address, type, field: field.Base64 };
  const complete = isComplete(value);
  return (
    <>
      {type !== "stream" &&
        (complete ? <ChangeDialog {...element} value={value} /> : <OpenElement {...element} />)}
      <ActionDialog
        label="Remove"
        variant="danger"
        title={type === "stream" ? "Remove the whole entry" : "Remove the element"}
        unavailable={
          type === "list" && !complete && "This element is too long to be removed from here."
        }
        done="Removed"
        onSubmit={() =>
          editKey(address, type, "remove", { Field: field.Base64, Expected: value.Base64 })
        }
      >
        <ValueText value={type === "list" ? value : field} />
      </ActionDialog>
    </>
  );
}

function OpenElement(props: Subject & { field: string }) {
  const [open, setOpen] = useState(false);
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        Open
      </button>
      {open && (
        <Dialog title="Element" onClose={() => setOpen(false)}>
          <LongValue {...props} />
        </Dialog>
      )}
    </>
  );
}
