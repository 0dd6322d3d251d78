// Shows a form's errors beside their fields, in place of the browser's bubbles.
import { type SyntheticEvent, createContext, useState } from "react";

type Control = HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement;

/** The message for each invalid control, by its id. */
export const FieldErrors = createContext<Partial<Record<string, string>>>({});

const isField = (target: EventTarget): target is Control =>
  target instanceof Element && target.matches(".field > :is(input, select, textarea)");

/** The field itself shows a custom error, for as long as it holds. */
function messageOf({ validity, validationMessage, title }: Control) {
  if (validity.valid || validity.customError) return undefined;
  return (validity.patternMismatch && title) || validationMessage;
}

function reveal(control: Control) {
  const section = control.closest("details");
  if (section) section.open = true;
  control.focus({ preventScroll: true });
  control.scrollIntoView({ block: "center" });
}

export function useFieldErrors() {
  const [errors, setErrors] = useState<Partial<Record<string, string>>>({});
  const recheck = (control: Control) =>
    setErrors((old) => ({ ...old, [control.id]: messageOf(control) }));
  return {
    errors,

    /** A field is checked when it is left with a value, and on each edit while it has an error. */
    listeners: {
      onBlur: ({ target }: SyntheticEvent) => {
        if (isField(target) && target.value && !target.validity.valid) recheck(target);
      },
      onChange: ({ target }: SyntheticEvent) => {
        if (isField(target) && errors[target.id]) recheck(target);
      },
    },

    validate: (form: HTMLFormElement) => {
      const invalid = [...form.elements].filter(isField).filter((each) => !each.checkValidity());
      setErrors(Object.fromEntries(invalid.map((each) => [each.id, messageOf(each)])));
      if (invalid[0]) reveal(invalid[0]);
      return invalid.length === 0 && form.reportValidity();
    },

    /** The API starts a refusal with the member's name. Returns whether a field has that name. */
    showRefusal: (form: HTMLFormElement, message: string) => {
      const control = [...form.elements]
        .filter(isField)
        .find(({ name }) => name === message.split(/[ :]/, 1)[0]);
      if (!control) return false;
      const label = control.labels?.[0]?.textContent ?? control.name;
      setErrors({ [control.id]: label + message.slice(control.name.length) });
      reveal(control);
      return true;
    },
  };
}
