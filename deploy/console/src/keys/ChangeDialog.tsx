import type { Excerpt } from "../api/types";
import { ActionDialog } from "../forms/ActionDialog";
import { Input } from "../forms/fields";
import { encodeUtf8 } from "./binary";
import { BytesField, bytesOf } from "./BytesField";
import { JSON_TYPE, KEY_TYPES } from "./keyTypes";
import { editKey } from "./requests";
import type { KeyAddress } from "./types";
import { indented } from "./ValueText";

interface Props {
  address: KeyAddress;
  type: string;
  /** Addresses an element, in Base64. */
  field?: string;
  value: Excerpt;
}

/** Replaces a value or an element, if the cluster still has exactly these bytes. */
export function ChangeDialog({ address, type, field, value }: Props) {
  return (
    <ActionDialog
      label="Edit"
      submit="Save"
      done="Saved"
      onSubmit={(values) =>
        editKey(address, type, "change", {
          Field: field,
          Expected: value.Base64,
          Value: bytesOf(values, "Value"),
        })
      }
    >
      <ValueField type={type} value={value} />
    </ActionDialog>
  );
}

export function ValueField({ type, value }: { type: string; value?: Excerpt }) {
  const inputs = KEY_TYPES[type]?.inputs;
  const label = inputs?.Value ?? inputs?.Field ?? "Value";
  // White space is a part of a string's value, but not of a JSON document's.
  const json = value && type === JSON_TYPE && indented(value);
  const initial = json ? encodeUtf8(json) : atob(value?.Base64 ?? "");
  return type === "zset" ? (
    <Input label={label} name="Value" required defaultValue={initial} />
  ) : (
    <BytesField label={label} name="Value" rows={value ? 12 : 5} initial={initial} />
  );
}
