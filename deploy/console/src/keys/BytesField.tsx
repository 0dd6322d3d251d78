import { Checkbox, Input, TextArea } from "../forms/fields";
import type { FormValues } from "../forms/FormValues";
import { decodeUtf8, encodeUtf8, escapeBytes, unescapeBytes } from "./binary";

interface Props {
  label: string;
  name: string;
  /** A binary string. */
  initial?: string;
  /** More than one allows line breaks. */
  rows?: number;
  required?: boolean;
}

/** Edits any bytes. Those that a browser's field would alter appear as escapes. */
export function BytesField({ label, name, initial = "", rows = 1, required }: Props) {
  const text = decodeUtf8(initial);
  const plain = text !== undefined && !(rows > 1 ? /(?![\n\t])\p{Cc}/u : /\p{Cc}/u).test(text);
  const field = { label, name, required, defaultValue: plain ? text : escapeBytes(initial) };
  return (
    <div className="bytes-field">
      {rows > 1 ? <TextArea rows={rows} {...field} /> : <Input {...field} />}
      <Checkbox
        label={`${label} has escapes, such as \\xff and \\n`}
        name={`${name}Escaped`}
        defaultChecked={!plain}
      />
    </div>
  );
}

/** Returns the content of a BytesField in Base64. */
export const bytesOf = (values: FormValues, name: string) =>
  btoa((values.checked(`${name}Escaped`) ? unescapeBytes : encodeUtf8)(values.text(name)));
