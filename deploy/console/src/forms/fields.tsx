import { type ComponentProps, type ReactNode, use, useEffect, useId, useState } from "react";
import { FieldErrors } from "./fieldErrors";

interface Labelled {
  label: string;
  hint?: ReactNode;
  /** Replaces the hint, and keeps the form from being submitted. */
  error?: string | false;
  /** A small button beside the label. */
  action?: ReactNode;
}

type Control = (attributes: {
  id: string;
  "aria-describedby"?: string;
  "aria-invalid"?: boolean;
}) => ReactNode;

function Field({ label, hint, error, action, control }: Labelled & { control: Control }) {
  const id = useId();
  const found = use(FieldErrors)[id];
  const problem = error || found;
  const note = problem ?? hint;
  useEffect(() => {
    (document.getElementById(id) as HTMLInputElement | null)?.setCustomValidity(error || "");
  }, [id, error]);
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {control({
        id,
        "aria-describedby": note ? `${id}-hint` : undefined,
        "aria-invalid": problem ? true : undefined,
      })}
      {action && <span className="field-action">{action}</span>}
      {note && (
        <small id={`${id}-hint`} role={problem ? "alert" : undefined}>
          {note}
        </small>
      )}
    </div>
  );
}

export function Input({ label, hint, error, action, ...rest }: Labelled & ComponentProps<"input">) {
  return (
    <Field
      {...{ label, hint, error, action }}
      control={(ids) => <input autoComplete="off" spellCheck={false} {...ids} {...rest} />}
    />
  );
}

export function TextArea({
  label,
  hint,
  error,
  action,
  ...rest
}: Labelled & ComponentProps<"textarea">) {
  return (
    <Field
      {...{ label, hint, error, action }}
      control={(ids) => <textarea rows={3} spellCheck={false} {...ids} {...rest} />}
    />
  );
}

export type Option = string | [value: string, text: string, disabled?: boolean];

type SelectProps = Labelled & ComponentProps<"select"> & { options: Option[]; blank?: string };

export function Select({ label, hint, error, action, options, blank, ...rest }: SelectProps) {
  const rows = options.map((option): Exclude<Option, string> =>
    typeof option === "string" ? [option, option] : option,
  );
  return (
    <Field
      {...{ label, hint, error, action }}
      control={(ids) => (
        <select {...ids} {...rest}>
          {blank && <option value="">{blank}</option>}
          {rows.map(([value, text, disabled]) => (
            <option key={value} value={value} disabled={disabled}>
              {text}
            </option>
          ))}
        </select>
      )}
    />
  );
}

export function Checkbox({ label, ...rest }: { label: string } & ComponentProps<"input">) {
  return (
    <label className="checkbox">
      <input type="checkbox" {...rest} />
      {label}
    </label>
  );
}

type CheckListProps = Labelled & { name: string; options: string[]; selected?: string[] };

export function CheckList({ label, hint, name, options, selected = [] }: CheckListProps) {
  return (
    <fieldset className="field">
      <legend>{label}</legend>
      {[...new Set([...options, ...selected])].map((option) => (
        <Checkbox
          key={option}
          label={option}
          name={name}
          value={option}
          defaultChecked={selected.includes(option)}
        />
      ))}
      <small>{hint}</small>
    </fieldset>
  );
}

type NameProps = Partial<Labelled> & ComponentProps<"input"> & { taken?: string[] };

export function NameInput({ taken = [], onChange, ...rest }: NameProps) {
  // The list is kept as it was, because polling adds the new name before the form closes.
  const [existing] = useState(taken);
  const [name, setName] = useState("");
  return (
    <Input
      label="Name"
      hint="A letter, then letters, digits and hyphens."
      title="Start with a letter, and use only letters, digits and hyphens."
      required
      pattern="[A-Za-z][A-Za-z0-9\-]*"
      error={existing.some((each) => each.toLowerCase() === name) && "This name is taken."}
      onChange={(event) => {
        setName(event.target.value.toLowerCase());
        onChange?.(event);
      }}
      {...rest}
    />
  );
}

export function DescriptionInput({ value }: { value?: string }) {
  return (
    <TextArea
      label="Description"
      name="Description"
      rows={1}
      placeholder="Optional"
      defaultValue={value}
    />
  );
}
