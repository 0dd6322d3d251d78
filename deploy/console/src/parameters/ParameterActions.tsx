import { perform } from "../api/client";
import { ActionDialog } from "../forms/ActionDialog";
import type { FormValues } from "../forms/FormValues";
import { Input, Select } from "../forms/fields";
import type { Parameter } from "./parameter";

export const Value = ({ text }: { text: string }) =>
  text ? <code className="whole">{text}</code> : <span className="muted">empty</span>;

export function ParameterActions({ group, parameter }: { group: string; parameter: Parameter }) {
  const save = (values: FormValues) =>
    perform("UpdateParameterGroup", {
      ParameterGroupName: group,
      ParameterNameValues: [
        { ParameterName: parameter.Name, ParameterValue: values.text("Value") },
      ],
    });
  const reset = () =>
    perform("ResetParameterGroup", { ParameterGroupName: group, ParameterNames: [parameter.Name] });
  return (
    <>
      {parameter.Modified && (
        <ActionDialog
          label="Reset"
          title={`Reset ${parameter.Name}`}
          done="Parameter reset"
          onSubmit={reset}
        >
          <p>
            The parameter returns to its default: <Value text={parameter.DefaultValue} />
          </p>
        </ActionDialog>
      )}
      <ActionDialog
        label="Edit"
        title={parameter.Name}
        submit="Save"
        done="Parameter saved"
        onSubmit={save}
      >
        <p>{parameter.Description}</p>
        <ValueField parameter={parameter} />
      </ActionDialog>
    </>
  );
}

/** AllowedValues is a range such as "0-9" or "0-", choices such as "a,b", or a description. */
function ValueField({ parameter }: { parameter: Parameter }) {
  const { Value: value, AllowedValues: allowed, DefaultValue } = parameter;
  const field = { label: "Value", name: "Value" };
  const initial = `The default is ${DefaultValue || "empty"}.`;
  if (/^\S+,\S+$/.test(allowed)) {
    const options = allowed.split(",");
    return (
      <Select {...field} options={options} defaultValue={value.toLowerCase()} hint={initial} />
    );
  }
  const [, min, max] = /^(-?\d+)-(\d*)$/.exec(allowed) ?? [];
  const rule = min ? (max ? `${min} to ${max}` : `${min} or more`) : allowed;
  // The API also accepts sizes with a unit, which a number field could not show.
  const numeric = min && /^-?\d+$/.test(value) && { type: "number", required: true, min, max };
  return (
    <Input {...field} {...numeric} defaultValue={value} hint={`Allowed: ${rule}. ${initial}`} />
  );
}
